package io.ringleader.store.execute;

import java.util.Arrays;

/**
 * Counts what a partition has done, for statistics. The counts belong to one replica: they are neither replicated nor
 * in snapshots. So they begin at 0 again when the replica loads a snapshot. This class is not thread-safe.
 */
public final class StoreCounters {
    public enum Counter {
        /** Values stored by any command. */
        ITEMS_STORED,
        /** Items removed because their time had passed. */
        ITEMS_EXPIRED,
        /** Items removed to make room for other items. */
        ITEMS_EVICTED,
        /**
         * Commands and transactions refused because the partition had no room for an item, or the results had no room
         * for a value.
         */
        OUT_OF_MEMORY,
        /** Commands and transactions refused because a value was longer than an item may be. */
        TOO_LARGE,
        /**
         * Transactions that took effect in this partition. A transaction on three partitions is counted in each of
         * them.
         */
        TRANSACTIONS_COMMITTED,
        /** Transactions refused because a condition did not hold, a value was too long or there was no room. */
        TRANSACTIONS_REFUSED,
        /** Transactions that could neither lock their keys nor wait, so the coordinator had to send them again. */
        TRANSACTIONS_BUSY,
        /** Transactions that have entered the {@code LockQueue}. */
        TRANSACTIONS_WAITED,
        /** Transactions that were prepared and then aborted. */
        TRANSACTIONS_ABORTED,
        /**
         * Transactions that the coordinator could not withdraw, because another node had been told that they were
         * prepared.
         */
        TRANSACTIONS_PINNED,
        /** Transactions that took effect after a node other than the coordinator had asked for the outcome. */
        TRANSACTIONS_COMMITTED_BY_OTHERS,
        /** Transactions that were aborted after a node other than the coordinator had asked for the outcome. */
        TRANSACTIONS_ABORTED_BY_OTHERS,
        /**
         * Transactions refused because another node had asked for the outcome before they arrived in this partition.
         */
        TRANSACTIONS_LATE,
        /** Transactions that held keys in the snapshot from which this partition was loaded. */
        TRANSACTIONS_RESTORED,
        /** For how long transactions held their keys, summed over all transactions. */
        LOCKED_MILLIS,
        /** How often plain commands had to wait for a key. */
        WAITS_FOR_LOCKS,
        /** Runs that took effect in this partition, see {@code RunExecutor}. */
        RUNS,
        /** Runs that this partition refused, because it could not execute all their commands at that time. */
        RUNS_CUT
    }

    private final long[] counts = new long[Counter.values().length];

    public void count(Counter counter) {
        add(counter, 1);
    }

    public void countIf(boolean happened, Counter counter) {
        add(counter, happened ? 1 : 0);
    }

    public void add(Counter counter, long number) {
        counts[counter.ordinal()] += number;
    }

    /** Adds another partition's counts to these. */
    public void add(StoreCounters other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
    }

    /** Clears all counts that entries have caused. */
    public void forgetEntries() {
        long restored = get(Counter.TRANSACTIONS_RESTORED);
        clear();
        add(Counter.TRANSACTIONS_RESTORED, restored);
    }

    public void clear() {
        Arrays.fill(counts, 0);
    }

    public long get(Counter counter) {
        return counts[counter.ordinal()];
    }
}
