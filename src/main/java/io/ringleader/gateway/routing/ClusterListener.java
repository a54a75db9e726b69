package io.ringleader.gateway.routing;

/**
 * The router notifies this listener when this gateway learns something about the nodes. Called on the client loop.
 */
public interface ClusterListener {
    /**
     * Called when the partition has a new leader. {@code leader} is {@code Servers.NO_NODE} if the partition has no
     * leader now.
     */
    default void onLeader(int partition, int leader) {}

    /**
     * Called when this gateway has connected to a node. The incarnation identifies the process of that node, because
     * it grows with each start of the node.
     */
    default void onPeerUp(int node, long incarnation) {}
}
