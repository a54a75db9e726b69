/**
 * How a node finds its cluster: a new cluster begins, a node joins or returns, and a ring comes into force.
 *
 * <p>Read {@code Cluster} first, which is the identity of a cluster. {@code ClusterBootstrap} decides whether a new
 * node founds or joins a cluster, and {@code ClusterEntry} carries out the decision. {@code SettingsInForce} has the
 * settings that the node follows now. Read {@code Healing} last: it starts a node whose files are damaged.
 *
 * <p>Only the raft loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.cluster;
