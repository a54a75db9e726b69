package io.ringleader.store.transaction;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.mark.Marks;
import io.ringleader.store.command.BatchRules;
import io.ringleader.store.item.Items;

/**
 * Decides how much memory the transactions of a partition may take. The prepared transactions have one limit, for their
 * parts and the old versions of items that runs save. The waiters in the {@link LockQueue} have a second limit. All
 * replicas must decide alike, so the limits depend only on the entries of the log. For this reason, they are rules of the
 * state machine, and not budgets of a node.
 */
public final class PreparedLimit {
    /** See {@link BatchRules#hasFixedPreparedLimit}. */
    private static final long FIXED_BYTES = 32L << 20;
    /**
     * Prepared transactions may take 1 / SHARE as much memory as the items of the partition, and at
     * least {@link #LEAST_BYTES}. Suppose a node has 16 partitions and a heap of 300 MiB: with 32 MiB for each
     * partition, the old versions that runs save could take more than the whole heap.
     */
    public static final int SHARE = 16;

    public static final int LEAST_BYTES = 256 << 10;

    private final Items items;
    private byte rules = BatchRules.NEWEST;
    private long bytes;

    PreparedLimit(Items items) {
        this.items = items;
    }

    /** Called before the first entry of a batch. */
    void begin(byte newRules) {
        rules = newRules;
    }

    /** Adds {@code byBytes}, which may be negative, to the size of the prepared transactions. */
    void add(long byBytes) {
        bytes += byBytes;
        expect(bytes >= 0, "a transaction releases its memory only once");
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the limit of prepared and waiting transactions together. One transaction of each kind may exceed it. */
    public long totalLimitBytes() {
        return limitBytes() + queueLimitBytes();
    }

    long queueLimitBytes() {
        return limitBytes();
    }

    long limitBytes() {
        long leastBytes = Marks.size("bytes of prepared transactions", 2 << 10, LEAST_BYTES);
        return BatchRules.hasFixedPreparedLimit(rules) ? FIXED_BYTES : Math.max(leastBytes, items.usedBytes() / SHARE);
    }

    /**
     * Returns whether a transaction with parts of this size may be prepared. Even a very large
     * transaction may be prepared as soon as the other transactions leave any room. Otherwise small transactions could
     * keep it waiting again and again.
     */
    boolean admits(int partsBytes) {
        return BatchRules.hasFixedPreparedLimit(rules)
                ? bytes + partsBytes <= Math.max(FIXED_BYTES, partsBytes)
                : bytes < limitBytes();
    }

    /** Returns whether another run may begin. */
    boolean admitsRun() {
        return bytes <= limitBytes();
    }

    /**
     * Returns how many bytes of old versions the next run may save.
     *
     * @param isAlone whether the run ends at once, so that its old versions do not stay in memory
     */
    long ofNextRun(boolean isAlone) {
        return BatchRules.hasFixedPreparedLimit(rules) || isAlone ? Long.MAX_VALUE : limitBytes() - bytes;
    }
}
