/**
 * Transactions over several partitions. {@link io.ringleader.node.transaction.Coordinator} coordinates the transactions
 * of this node's clients, and {@link io.ringleader.node.transaction.TransactionRecovery} ends the transactions of
 * failed nodes.
 *
 * <p>Only the client loop uses the classes of this package.
 */
package io.ringleader.node.transaction;
