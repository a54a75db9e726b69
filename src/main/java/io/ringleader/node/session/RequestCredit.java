package io.ringleader.node.session;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.Limits;

/**
 * How much of the items' heap the unfinished requests of clients may borrow. Suppose an application server freezes while
 * fifty of its connections send large values: with the credit, other clients need not wait until the node has closed these
 * connections.
 *
 * @param mostBytes by how much the heap has lowered the configured budget for requests
 */
public record RequestCredit(long itemHeapBytes, long mostBytes) {
    public static RequestCredit of(ClusterConfig config) {
        long configuredBytes = Limits.of(config.settings()).budgets().requests().commonBytes();
        Limits inForce = config.limits();
        return new RequestCredit(
                inForce.itemHeapBytes(),
                configuredBytes - inForce.budgets().requests().commonBytes());
    }

    /** The credit ends well before the node is full, so that the requests can return it before the items need it. */
    public long bytes(long usedHeapBytes) {
        return Math.max(0, Math.min(mostBytes, (itemHeapBytes / 8 * 7 - usedHeapBytes) / 2));
    }
}
