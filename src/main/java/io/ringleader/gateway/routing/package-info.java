/**
 * Sends commands to the leaders of their partitions and returns the results. {@link io.ringleader.gateway.routing.Router}
 * gathers commands into batches, and repeats a batch until its outcome is known or the time is up.
 *
 * <p>To follow a {@code set} or a {@code get}, read these classes:
 *
 * <pre>
 *   ResultHandler                     what the caller implements
 *   Router                            gathers, sends, answers and repeats
 *   PartitionQueue                    fills the next batch, and decides when it leaves
 *   Batch                             the commands that travel together
 *   BatchAttempts, InFlightRequests   where a batch was sent, and which results may still come
 *   ResultDispatcher                  gives each result to its handler
 * </pre>
 *
 * <p>Each special case has its own classes:
 *
 * <pre>
 *   the leader is unknown            LeaderSearch
 *   a node is unreachable or slow    DetourTable, AvoidedReplicas, RoundTripTimes
 *   a key is locked                  DeferredCommands, BatchSplitter, ContendedKeys, OldLockPolicy
 *   a command fails                  BatchFailures
 *   this process has restarted       Incarnation
 *   other parts watch the cluster    PartitionStatus, Readiness, LostNodeTimes, ClusterListener
 * </pre>
 *
 * <p>Only the client loop uses the classes of this package.
 */
package io.ringleader.gateway.routing;
