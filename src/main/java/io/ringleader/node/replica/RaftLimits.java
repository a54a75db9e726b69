package io.ringleader.node.replica;

import io.ringleader.budget.Budget;
import io.ringleader.config.BudgetSizes;
import io.ringleader.config.Limits;

/**
 * Limits of the raft loop, in bytes.
 *
 * @param memoryBytes room for the items of all partitions together
 * @param itemHeapBytes how much heap the items may take, including the holes that removed items leave; 0 if unknown
 * @param readMaxBytes how many bytes of log entries are read from the disk at once. A larger entry is read alone
 * @param chunkBytes the size of a small chunk of a snapshot, see {@link ChunkSizes}
 * @param messageBytes how many bytes of entries or of a snapshot fit into one message
 * @param uncommitted this budget and the next three are explained in {@link BudgetSizes}
 */
public record RaftLimits(
        long memoryBytes,
        long itemHeapBytes,
        int itemMaxBytes,
        long snapshotLogBytes,
        long readMaxBytes,
        long chunkBytes,
        long messageBytes,
        Budget.Size uncommitted,
        Budget.Size unsynced,
        Budget.Size unapplied,
        Budget.Size catchUp) {
    private static final long READ_MAX_BYTES = 4 << 20;

    public static RaftLimits of(Limits limits) {
        BudgetSizes budgets = limits.budgets();
        return new RaftLimits(
                limits.memoryBytes(),
                limits.itemHeapBytes(),
                (int) limits.itemMaxBytes(),
                limits.snapshotLogBytes(),
                Math.min(limits.snapshotLogBytes(), READ_MAX_BYTES),
                limits.snapshotChunkBytes(),
                limits.maxAppendBytes(),
                budgets.uncommitted(),
                budgets.unsynced(),
                budgets.unapplied(),
                budgets.catchUp());
    }
}
