/**
 * The data directory of a node, and how the node loads it, even after a crash.
 *
 * <p>Read from the bottom up: {@code storage.disk}, {@code storage.snapshot} and {@code storage.wal}. Then
 * {@code DataDirectory} locks the directory, {@code ClusterFile} names its cluster, {@code NodeLoader} puts log and
 * snapshots together, and {@code DamagedFiles} quarantines files. {@code storage.trash} comes last.
 */
package io.ringleader.storage;
