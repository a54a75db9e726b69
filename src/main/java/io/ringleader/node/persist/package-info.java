/**
 * Writes to the disk. The log loop owns {@link io.ringleader.node.persist.LogWriter}, and the snapshot loop owns {@link
 * io.ringleader.node.persist.SnapshotKeeper} and {@link io.ringleader.node.persist.SnapshotWriting}. Only these two
 * loops may wait for the disk. {@link io.ringleader.node.persist.NodesFile} reads and writes the file {@code nodes}.
 */
package io.ringleader.node.persist;
