/**
 * The files of snapshots. This package does not interpret their content.
 *
 * <p>Read {@code SnapshotFormat} first, then {@code SnapshotWriter} and {@code SnapshotReader}.
 * {@code SnapshotReceiver} stores the snapshot of a leader, and {@code SnapshotFiles} names and deletes the files.
 */
package io.ringleader.storage.snapshot;
