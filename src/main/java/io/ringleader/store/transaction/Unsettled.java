package io.ringleader.store.transaction;

import io.ringleader.store.command.TransactionId;

/**
 * A partition's record of a transaction that may not have ended in all its partitions.
 *
 * @param holdsKeys whether the transaction has locked keys in this partition, or waits for them. Otherwise it has committed here
 * @param participants the partitions of the transaction; must not be changed
 */
public record Unsettled(TransactionId id, boolean holdsKeys, int[] participants) {}
