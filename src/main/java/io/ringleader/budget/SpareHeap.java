package io.ringleader.budget;

import java.util.List;

/** Decides who gets the heap that items and connections leave unused, by giving each budget an allowance. */
public final class SpareHeap {
    /** How much heap a connection takes without its commands and results. This includes short input and output. */
    public static final long CONNECTION_BYTES = 4 << 10;

    /**
     * @param loanBytes the part of {@code itemHeapBytes} that the budgets lend
     * @param allowanceMaxBytes by how much the heap has lowered the configured budget for requests
     */
    public record Sizes(long itemHeapBytes, long maxConnections, long loanBytes, long allowanceMaxBytes) {
        /** Returns whether items and connections take more heap than they have without the loan. */
        public boolean needsLoan(long itemBytes, long connections) {
            long unusedBytes = (maxConnections - connections) * CONNECTION_BYTES;
            return loanBytes > 0 && itemBytes > itemHeapBytes - loanBytes + unusedBytes;
        }

        /** The allowance ends well before the node is full, so that the requests can return it before the items need it. */
        long allowanceBytes(long itemBytes) {
            return Math.max(0, Math.min(allowanceMaxBytes, (itemHeapBytes / 8 * 7 - itemBytes) / 2));
        }
    }

    private final Sizes sizes;
    private final List<Budget> budgets;
    private final Budget requests;

    /** @param requests the budget among {@code budgets} that has the unfinished requests of clients; null in a simulation */
    public SpareHeap(Sizes sizes, List<Budget> budgets, Budget requests) {
        this.sizes = sizes;
        this.budgets = budgets;
        this.requests = requests;
    }

    /** Called on the loop of the requests, with the heap that the items take. Returns whether the budgets lend. */
    public boolean onUsed(long itemBytes, long connections) {
        boolean lends = sizes.needsLoan(itemBytes, connections);
        for (Budget budget : budgets) {
            if (lends) {
                budget.allow(-budget.size().loanBytes());
            } else if (budget == requests) {
                budget.allow(sizes.allowanceBytes(itemBytes));
            } else {
                budget.allow(0);
            }
        }
        return lends;
    }
}
