package io.ringleader.store.transaction;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.mark.Marks;
import io.ringleader.store.command.PartReader;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The transactions that wait for locks in one partition, the oldest first. A <em>waiter</em> gets its keys when they are free,
 * and no older waiter wants one of them. Waiters that only check a key can get it together.
 *
 * <p>Each transaction has the same age in all partitions. So a deadlock needs a transaction that waits for a younger one.
 * The younger transaction is therefore <em>wounded</em>: if it waits in another partition, its coordinator withdraws it, and
 * tries again with the same age. This is wound-wait (Rosenkrantz, Stearns and Lewis, 1978).
 *
 * <p>This class only keeps the order, and {@link Transactions} votes. This class is not thread-safe.
 */
public final class LockQueue {
    public static final int WAITERS_MAX = 1_024;

    // About how much heap a waiter takes in addition to its parts
    private static final int WAITER_BYTES = 256;
    private static final int KEY_BYTES = 160;

    private final TreeSet<TransactionRecord> waiters = new TreeSet<>(TransactionRecord.OLDEST_FIRST);

    /** By the hash of a key: its waiters, each with true if it changes the key. */
    private final Map<Long, TreeMap<TransactionRecord, Boolean>> byKey = new HashMap<>();

    /** The waiters for which a key has become free. Empty between two entries, so snapshots need not contain this set. */
    private final TreeSet<TransactionRecord> due = new TreeSet<>(TransactionRecord.OLDEST_FIRST);

    private long bytes;

    void add(TransactionRecord waiter) {
        waiters.add(waiter);
        bytes += bytesOf(waiter);
        for (PartReader part = waiter.readParts(); part.next(); ) {
            byKey.computeIfAbsent(part.hash(), _ -> new TreeMap<>(TransactionRecord.OLDEST_FIRST))
                    .merge(waiter, part.changes(), Boolean::logicalOr);
        }
    }

    void remove(TransactionRecord waiter) {
        waiters.remove(waiter);
        due.remove(waiter);
        bytes -= bytesOf(waiter);
        for (PartReader part = waiter.readParts(); part.next(); ) {
            byKey.computeIfPresent(part.hash(), (hash, rivals) -> {
                rivals.remove(waiter);
                return rivals.isEmpty() ? null : rivals;
            });
            onFreed(part.hash());
        }
    }

    /** Called when a lock, a ban or a waiter has left this key. Makes the first waiters for the key due. */
    void onFreed(long hash) {
        if (!wants(hash)) {
            return;
        }
        TreeMap<TransactionRecord, Boolean> rivals = byKey.get(hash);
        due.add(rivals.firstKey());
        rivals.entrySet().stream().takeWhile(rival -> !rival.getValue()).forEach(rival -> due.add(rival.getKey()));
    }

    /** Returns the oldest waiter that needs a new vote; null if there is none. The waiter stays in the queue. */
    TransactionRecord takeDue() {
        return due.pollFirst();
    }

    /** Returns whether an older waiter wants the key of this part, and one of the two transactions changes the key. */
    boolean hasOlderRival(PartReader part, TransactionRecord asking) {
        if (!wants(part.hash())) {
            return false;
        }
        Map<TransactionRecord, Boolean> older = byKey.get(part.hash()).headMap(asking);
        return part.changes() ? !older.isEmpty() : older.containsValue(true);
    }

    public boolean wants(long hash) {
        return !byKey.isEmpty() && byKey.containsKey(hash);
    }

    /** Returns whether the youngest waiter must leave. The oldest waiter may stay, however large it is. */
    boolean isOverfull(long limitBytes) {
        return size() > Marks.size("waiters for locks", 4, WAITERS_MAX) || (size() > 1 && bytes > limitBytes);
    }

    TransactionRecord youngest() {
        return waiters.last();
    }

    public List<TransactionRecord> oldestFirst() {
        return List.copyOf(waiters);
    }

    public boolean isEmpty() {
        return waiters.isEmpty();
    }

    int size() {
        return waiters.size();
    }

    public long bytes() {
        return bytes;
    }

    private static long bytesOf(TransactionRecord waiter) {
        long sum = WAITER_BYTES + (long) Integer.BYTES * waiter.participants.length + waiter.parts.length;
        for (PartReader part = waiter.readParts(); part.next(); ) {
            sum += KEY_BYTES;
        }
        return sum;
    }

    /** Checks the queue against the records that wait. See {@code StoreAudit}. */
    void recount(Collection<TransactionRecord> waiting) {
        require(waiting.size() == size() && waiters.containsAll(waiting), "the waiters equal a recount");
        require(
                bytes == waiting.stream().mapToLong(LockQueue::bytesOf).sum(),
                "the size of the queue equals a recount");
        require(due.isEmpty(), "each entry serves all waiters that are due");
        require(isEmpty() == byKey.isEmpty(), "only waiters want keys");
    }
}
