package io.ringleader.budget;

import static io.ringleader.invariant.Invariant.expect;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides who gets the heap that items and connections leave unused. Items and connections come first. All budgets share
 * the rest as one limit, and the first budget that asks gets the bytes. If the limit falls, holders keep what they have,
 * and no budget gets more until enough is released.
 *
 * <p>Sharing cannot cause a deadlock, because a {@link Budget} needs only its reserve to serve each waiter. The reserves
 * are not shared: a largest request holds one reserve while it waits for the next.
 *
 * <p>Any thread may use this class.
 */
public final class SpareHeap {
    /** How much heap a connection takes without its commands and results. This includes short input and output. */
    public static final long CONNECTION_BYTES = 4 << 10;

    private final long itemHeapBytes;
    private final long maxConnections;
    private final long leastBytes;
    private final long allowanceMaxBytes;

    private final AtomicLong takenBytes = new AtomicLong();
    private volatile long limitBytes;
    /** Null until {@link #setAsideFor}. */
    private SpareHeap aside;

    /**
     * @param leastBytes the heap that is spare even if items and connections have reached their limits
     * @param allowanceMaxBytes the largest {@link #allowanceOfRequests}
     */
    public SpareHeap(long itemHeapBytes, long maxConnections, long leastBytes, long allowanceMaxBytes) {
        this.itemHeapBytes = itemHeapBytes;
        this.maxConnections = maxConnections;
        this.leastBytes = leastBytes;
        this.allowanceMaxBytes = allowanceMaxBytes;
        onUsed(0, 0);
    }

    static SpareHeap unlimited() {
        return new SpareHeap(0, 0, Long.MAX_VALUE / 2, 0);
    }

    /**
     * Keeps the first spare bytes for this budget alone. Suppose the clients of a full cache read their answers slowly: if
     * the answers took all spare heap, the node would refuse transactions. Called once, before the loops start.
     */
    public void setAsideFor(Budget budget) {
        aside = new SpareHeap(0, 0, budget.size().spareHeapBytes(), 0);
        budget.share(aside);
        onUsed(0, 0);
    }

    /** Called at least once a second, with the heap that the items take. */
    public void onUsed(long itemBytes, long connections) {
        long unusedBytes = itemHeapBytes - itemBytes + (maxConnections - connections) * CONNECTION_BYTES;
        long spareBytes = leastBytes + Math.max(0, unusedBytes);
        if (aside != null) {
            aside.limitBytes = Math.min(aside.leastBytes, spareBytes);
            spareBytes -= aside.limitBytes;
        }
        limitBytes = spareBytes;
    }

    /**
     * Returns by how much the budget for unfinished requests may exceed its size. Suppose an application server freezes
     * while fifty of its connections send large values: with the allowance, other clients need not wait until the node has
     * closed these connections. The allowance ends well before the node is full, so that it is back when the items need it.
     */
    public long allowanceOfRequests(long itemBytes) {
        return Math.max(0, Math.min(allowanceMaxBytes, (itemHeapBytes / 8 * 7 - itemBytes) / 2));
    }

    public long freeBytes() {
        return Math.max(0, limitBytes - takenBytes.get());
    }

    /** Returns false if the bytes are not free. Another loop may have taken them since the call of {@link #freeBytes}. */
    boolean take(long bytes) {
        if (bytes == 0 || takenBytes.addAndGet(bytes) <= limitBytes) {
            return true;
        }
        release(bytes);
        return false;
    }

    void release(long bytes) {
        if (bytes > 0) {
            long restBytes = takenBytes.addAndGet(-bytes);
            expect(restBytes >= 0, "budgets release only the spare heap that they have taken");
        }
    }
}
