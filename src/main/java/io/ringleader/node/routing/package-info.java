/**
 * Sends commands to the leaders of their partitions and returns the results. {@link io.ringleader.node.routing.Router}
 * gathers commands into batches, and repeats a batch until its outcome is known or the time is up.
 *
 * <p>Only the client loop uses the classes of this package.
 */
package io.ringleader.node.routing;
