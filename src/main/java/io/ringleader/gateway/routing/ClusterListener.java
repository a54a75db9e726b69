package io.ringleader.gateway.routing;

/**
 * The router notifies this listener when this gateway learns something about the nodes. Called on the client loop.
 */
public interface ClusterListener {
    /**
     * Called when the partition has a new leader. {@code leader} is {@code ServerIds.NO_NODE} if the partition has no
     * leader now.
     */
    default void onLeader(int partition, int leader) {}

    /**
     * Called when this gateway has connected to a node, or has learned of a higher incarnation of a node. The incarnation
     * grows with each start of that node, and sometimes while the node runs.
     */
    default void onIncarnation(int node, long incarnation) {}
}
