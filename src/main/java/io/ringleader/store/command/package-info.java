/**
 * The commands of a partition and their results, as bytes. Clients, routers and replicas share this package, which
 * knows nothing of stored items.
 *
 * <p>Read {@code Op} and {@code Result} first, then {@code CommandBatch}, which is the content of a log entry, with
 * {@code CommandWriter}, {@code CommandReader} and {@code ResultReader}. {@code TransactionCommands} and {@code Part}
 * encode transactions.
 */
package io.ringleader.store.command;
