/**
 * This node's replicas: the classes that run Raft, write the log, apply committed entries and handle snapshots.
 * {@link io.ringleader.node.replica.RaftHost} runs one Raft for each partition, and
 * {@link io.ringleader.node.apply.StoreHost} owns the items.
 *
 * <p>Only the raft loop uses the objects of this package that hold state, unless their comment says otherwise.
 */
package io.ringleader.node.replica;
