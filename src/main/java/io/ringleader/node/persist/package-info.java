/**
 * Writes to the disk. The log loop owns {@link io.ringleader.node.persist.LogWriter}, and the snapshot loop owns {@link
 * io.ringleader.node.persist.SnapshotKeeper} and {@link io.ringleader.node.persist.SnapshotWriting}. Only these two
 * loops may wait for the disk. {@link io.ringleader.node.persist.NodesFile} reads and writes the file {@code nodes}.
 *
 * <p>Read {@code LogWriter} first, with the {@code DiskSpace} that it reports. Then read {@code SnapshotKeeper} and
 * {@code SnapshotWriting} for the snapshots, and {@code NodesFile} last.
 */
package io.ringleader.node.persist;
