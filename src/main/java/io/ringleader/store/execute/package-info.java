/**
 * Executes one command on the items, by the rules of memcached. Begin with {@link io.ringleader.store.execute.CommandExecutor}.
 * This package knows neither locks nor the log.
 */
package io.ringleader.store.execute;
