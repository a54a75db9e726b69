/**
 * Transactions over several partitions. {@link io.ringleader.gateway.transaction.Coordinator} coordinates the transactions
 * of this gateway's clients. If a coordinator fails, the {@code TransactionResolver} of a node ends its transactions.
 *
 * <p>Read {@code TransactionPlan} first, which has what the client has requested, then {@code Coordinator} and
 * {@code TransactionAttempt}, which carry out the plan. {@code KeyQueues} lets the transactions of this gateway take turns
 * at a key. {@code Rivalry}, {@code Recheck} and {@code PrepareOrder} decide what a transaction does after it has met a lock.
 * Last, read {@code TransactionHolds}, which prevents new transactions for a short time.
 *
 * <p>Only the client loop uses the classes of this package.
 */
package io.ringleader.gateway.transaction;
