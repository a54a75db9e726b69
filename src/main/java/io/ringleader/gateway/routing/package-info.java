/**
 * Sends commands to the leaders of their partitions and returns the results. {@link io.ringleader.gateway.routing.Router}
 * gathers commands into batches, and repeats a batch until its outcome is known or the time is up.
 *
 * <p>Read {@code ResultHandler} and {@code Router} first. Then follow a command: a {@code PartitionQueue} gathers it
 * into a {@code Batch}, {@code Requests} remembers the request, and {@code ResultDispatcher} gives the result to the
 * handler. The special cases are in {@code LeaderSearch}, {@code Routes}, {@code Incarnation}, {@code BatchFailures} and
 * {@code PartitionStatus}. {@code Readiness} uses the router to send commands of its own.
 *
 * <p>Only the client loop uses the classes of this package.
 */
package io.ringleader.gateway.routing;
