/**
 * One node: a {@linkplain io.ringleader.gateway gateway} and replicas. These are its loops, and the classes that run on each.
 *
 * <pre>
 *   ClientSession - Router          client loop     bytes to batches, batches to the leader, results to bytes
 *   RaftHost - PartitionGroup       raft loop       all groups of the node
 *   Inbox, Outbox, Relay            raft loop       messages from and to the other nodes
 *   LogWriter                       log loop        the write-ahead log: append, sync
 *   StoreHost                       store loop      the state machines: apply, read
 *   SnapshotKeeper, -Writing        snapshot loop   snapshot files: write, read, receive
 * </pre>
 *
 * <p>Each object is owned by one loop. If another loop needs the object, it submits a task to the owner, usually
 * through {@link io.ringleader.loop.LoopRef}. Another loop may call a method of the object directly only if the comment
 * of the method allows this for any thread. {@link io.ringleader.node.Node} connects all objects.
 * Simulations look into a node through its {@link io.ringleader.node.NodeProbe}.
 *
 * <p>Other loops may also read a capture, which is the state of a partition at one moment. While a capture is in use,
 * the store loop does not overwrite the captured items, but writes to copies. A loop that no longer needs its capture
 * sets a flag in the capture. If the store loop sees this flag late, it only copies a little more than necessary.
 *
 * <p>Read {@code Environment} first, which has all that a node uses from outside, then {@code Node}. Then read
 * the classes of the table from top to bottom. docs/architecture.md lists their packages.
 */
package io.ringleader.node;
