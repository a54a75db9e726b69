/**
 * This node's replicas. {@link io.ringleader.node.replica.RaftHost} runs one Raft for each partition, and passes their
 * work to the log, store and snapshot loops. It lists its parts in the order in which you can read them.
 *
 * <p>Only the raft loop uses the classes of this package, unless a comment names another loop.
 */
package io.ringleader.node.replica;
