package io.ringleader.store;

import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import io.ringleader.store.transaction.Ballot;
import io.ringleader.store.transaction.Ballot.Outcome;
import io.ringleader.store.transaction.Unsettled;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ends the transactions that were still prepared when all nodes stopped. This class collects the votes from the last
 * states of all partitions, and decides with a {@link Ballot}.
 *
 * <p>A partition without a record of the transaction counts as a NO. This is safe. Suppose partition 1 has prepared a
 * transaction, and partition 2 has no record of it. If the transaction had been committed, partition 2 would still have
 * a record, because it keeps the record until partition 1 has committed the transaction, too. So the transaction was
 * not committed.
 *
 * <p>If all replicas of a partition are lost, this partition counts as a NO, too. So this class may abort a transaction
 * that was committed.
 *
 * <p>This class is not thread-safe.
 */
public final class LastVotes {
    /** A faulty proxy may use one id with different participants. */
    private record Key(TransactionId id, List<Integer> participants) {
        Key(Unsettled each) {
            this(each.id(), Arrays.stream(each.participants()).boxed().toList());
        }
    }

    private final Map<Key, Ballot> ballots = new HashMap<>();

    /**
     * Adds the votes of a partition. Returns true if {@link #decide} must be called for this partition, because a
     * transaction still holds keys there.
     */
    public boolean add(PartitionStore store) {
        boolean waits = false;
        for (Unsettled each : store.unsettled()) {
            waits |= each.holdsKeys();
            ballots.computeIfAbsent(new Key(each), key -> new Ballot(each.participants().length))
                    .vote(
                            Arrays.binarySearch(each.participants(), store.partition()),
                            each.holdsKeys() ? Vote.YES : Vote.COMMITTED);
        }
        return waits;
    }

    /** Ends all transactions that hold keys in the partition. Before this, call {@link #add} for every partition. */
    public void decide(PartitionStore store) {
        for (Unsettled each : store.unsettled()) {
            if (each.holdsKeys()) {
                store.end(each.id(), ballots.get(new Key(each)).outcome() == Outcome.COMMITTED);
            }
        }
    }
}
