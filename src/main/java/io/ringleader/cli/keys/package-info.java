/**
 * The commands {@code keys} and {@code delete}, which show and delete the keys of a running cluster by prefix.
 *
 * <p>Read {@code KeyList} first, from which both commands get the keys. Then read {@code KeysCommand} with
 * {@code Prefixes} and {@code Totals}, which add up the memory, and {@code DeleteCommand} with {@code Deletion}.
 */
package io.ringleader.cli.keys;
