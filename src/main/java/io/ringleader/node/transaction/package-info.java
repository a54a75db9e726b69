/**
 * Transactions over several partitions. {@link io.ringleader.node.transaction.Coordinator} coordinates the transactions
 * of this node's clients, and {@link io.ringleader.node.transaction.TransactionResolver} ends the transactions of
 * failed nodes.
 *
 * <p>Read {@code TransactionPlan} first, which has what the client has requested, then {@code Coordinator} and
 * {@code TransactionAttempt}, which carry out the plan. {@code KeyQueues} lets the transactions of this node take turns
 * at a key. Then read {@code TransactionResolver}, and last {@code TransactionHolds}, which prevents new transactions
 * for a short time.
 *
 * <p>Only the client loop uses the classes of this package.
 */
package io.ringleader.node.transaction;
