/**
 * The state machine of a partition: items, commands, results, expiry, exactly-once sessions, and its snapshots.
 *
 * <p>This package uses no clock, thread, randomness or file. The leader stamps the time on each entry. So replicas that
 * have applied the same entries hold the same state, except for the {@link io.ringleader.store.AccessHints}.
 */
package io.ringleader.store;
