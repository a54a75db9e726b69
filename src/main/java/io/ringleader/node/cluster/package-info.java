/**
 * How a node finds its cluster: a new cluster begins, a node joins or returns, and a ring comes into force.
 *
 * <p>Read {@code Cluster} first, which is the identity of a cluster. {@code OwnCluster} has what this node knows about its
 * cluster, with one class for each job:
 *
 * <pre>
 *   ClusterEntry     founds or joins the cluster, as ClusterBootstrap decides
 *   RingKeeper       adopts each new ring and its settings, and passes them on
 *   VersionKeeper    raises the version of the peer protocol
 *   RecoveryKeeper   records reverts and recoveries
 *   StoredCluster    holds the values of these four classes, and writes them to the file "cluster"
 * </pre>
 *
 * <p>Read {@code Healing} last: it starts a node whose files are damaged.
 *
 * <p>Only the raft loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.cluster;
