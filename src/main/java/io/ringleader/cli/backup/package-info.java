/**
 * The commands backup, verify and restore.
 *
 * <p>Read {@code BackupCommand} first, then its two sources, {@code RunningCluster} and {@code StoppedCluster}.
 * {@code StoppedCluster} chooses a {@code Moment} for each partition, and uses {@code FlushSearch} to find the state
 * before a {@code flush_all}. Then read {@code VerifyCommand} and {@code RestoreCommand}. {@code Restoration} stores
 * the items, and {@code Footprint} computes the memory that they need.
 */
package io.ringleader.cli.backup;
