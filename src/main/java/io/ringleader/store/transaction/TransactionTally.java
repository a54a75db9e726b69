package io.ringleader.store.transaction;

import io.ringleader.store.command.TransactionId;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds up the heap that the transactions of proxies take in the partitions of one node, or may still take there. The sum has
 * locks, records and holds. It lacks the keys and values of the parts, because {@link PreparedLimit} counts these.
 */
public final class TransactionTally {
    /** A lock takes about this much heap, even if its key has only one byte. */
    private static final int LOCK_BYTES = 100;

    /** Without the list of participants. */
    private static final int RECORD_BYTES = 256;

    private static final int HOLD_BYTES = 128;

    /** The participants belong to the key, because a faulty proxy may name other participants in each PREPARE. */
    private record Transaction(TransactionId id, IntBuffer participants) {}

    private record Participant(int partition, TransactionId id) {}

    private final Map<Participant, List<Long>> changedKeys = new HashMap<>();
    private final Set<Transaction> prepared = new HashSet<>();
    private final Map<Integer, Long> preparedBytes = new HashMap<>();
    private final Map<Integer, Integer> holds = new HashMap<>();
    private long bytes;
    private long refusedBytes;

    /**
     * Counts the locks of a transaction in one partition. The first call for a transaction also counts a record for each
     * participant. Suppose a proxy names 64 participants, but sends a PREPARE to only one of them. Then a leader asks the 63
     * other participants for their votes, and each of them stores a record that refuses the transaction.
     */
    public void addPrepared(int partition, TransactionId id, int[] participants, LockedKeys keys) {
        long ownBytes = (long) LOCK_BYTES * keys.count() + (long) Integer.BYTES * participants.length;
        boolean isFirst = prepared.add(new Transaction(id, IntBuffer.wrap(participants)));
        bytes += ownBytes + (isFirst ? (long) RECORD_BYTES * participants.length : 0);
        preparedBytes.merge(partition, ownBytes + RECORD_BYTES, Long::sum);
        changedKeys
                .computeIfAbsent(new Participant(partition, id), _ -> new ArrayList<>())
                .addAll(keys.changed());
    }

    public void addHolds(int partition, int count) {
        bytes += (long) HOLD_BYTES * count;
        holds.merge(partition, count, Integer::sum);
    }

    public int holds(int partition) {
        return holds.getOrDefault(partition, 0);
    }

    public void add(int partition, TransactionRecord record) {
        if (record.isOpen()) {
            addPrepared(
                    partition,
                    record.id,
                    record.participants,
                    LockedKeys.ofParts(record.parts, 0, record.parts.length));
            return;
        }
        long recordBytes = RECORD_BYTES + (long) Integer.BYTES * record.participants.length;
        bytes += recordBytes;
        refusedBytes += record.state == TransactionRecord.State.REFUSED ? recordBytes : 0;
    }

    /** Returns the {@linkplain LockedKeys#changed changed keys} of a prepared transaction; empty for any other id. */
    public List<Long> changedKeys(int partition, TransactionId id) {
        return changedKeys.getOrDefault(new Participant(partition, id), List.of());
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the part of {@link #bytes} that the prepared transactions take in this partition. */
    public long preparedBytes(int partition) {
        return preparedBytes.getOrDefault(partition, 0L);
    }

    /** Returns the part of {@link #bytes} that the records of refused transactions take. */
    public long refusedBytes() {
        return refusedBytes;
    }
}
