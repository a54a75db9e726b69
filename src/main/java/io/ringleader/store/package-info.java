/**
 * The state machine of a partition: items, expiry, the detection of repeated batches, transactions and snapshots.
 *
 * <p>This package uses no clock, thread, randomness or file. The leader stamps the time on each entry. So replicas that
 * have applied the same entries hold the same state, except for the {@code AccessHints}.
 *
 * <p>The folders are layers. Each uses only the folders before it in this list:
 *
 * <pre>
 *   command       commands and results as bytes
 *   item          the items in memory
 *   execute       executes one command
 *   transaction   locks keys and votes
 * </pre>
 *
 * <p>The classes beside the folders are the top layer. {@code PartitionStore}
 * applies an entry once ({@code DuplicateTable}), and {@code SnapshotCapture} and {@code StoreSnapshot} save and load the
 * state. {@code PartitionStore} leaves its special cases to {@code Expiry}, {@code LockConflicts},
 * {@code TransactionBatches} and {@code ControlCommands}.
 */
package io.ringleader.store;
