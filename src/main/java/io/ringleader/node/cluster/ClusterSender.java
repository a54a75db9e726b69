package io.ringleader.node.cluster;

/** Sends messages about clusters to the other nodes. */
public interface ClusterSender {
    /** Sends the message to all other nodes. */
    void announce(ClusterBootstrap.NewNode greeting);

    /** Sends the description to all other nodes. */
    void announce(Cluster cluster);

    void send(int node, Cluster cluster);
}
