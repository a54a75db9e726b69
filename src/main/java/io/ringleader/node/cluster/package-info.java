/**
 * How a node finds its cluster: a new cluster begins, a node joins or returns, and a ring comes into force.
 *
 * <p>Only the raft loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.cluster;
