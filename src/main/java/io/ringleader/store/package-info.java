/**
 * The state machine of a partition: items, expiry, the detection of repeated batches, transactions and snapshots.
 *
 * <p>This package uses no clock, thread, randomness or file. The leader stamps the time on each entry. So replicas that
 * have applied the same entries hold the same state, except for the {@code AccessHints}.
 *
 * <p>Read {@code store.command} first, and then four layers from the bottom up. {@code Items} keeps each {@code Item}
 * in {@code ItemPages}, finds it by the {@code ItemTable}, and lets it expire by the {@code ExpiryIndex}.
 * {@code CommandExecutor} executes one command. {@code Transactions} locks keys and votes. {@code PartitionStore}
 * applies an entry once ({@code DuplicateTable}), and {@code SnapshotCapture} and {@code StoreSnapshot} save and load the
 * state. {@code PartitionStore} leaves its special cases to {@code Expiry}, {@code LockConflicts},
 * {@code TransactionBatches} and {@code ControlCommands}.
 */
package io.ringleader.store;
