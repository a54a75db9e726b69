/**
 * Reads and writes backup files, and reads the items of a stopped node for a backup. A backup is a stream of blocks,
 * and each block has a checksum.
 *
 * <p>Read {@code BackupWriter} first, which implements {@code PartitionWriter}, then {@code BackupReader}.
 * {@code ItemRestorer} stores the items in a node again. For a backup without a running cluster, {@code StoppedNode}
 * reads a data directory and {@code TrashedReplica} reads a replica in the trash. Both apply log entries with
 * {@code StateReplay}.
 */
package io.ringleader.backup;
