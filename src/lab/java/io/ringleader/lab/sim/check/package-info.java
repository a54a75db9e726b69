/**
 * Checks the properties that Raft promises. The checks see all replicas of a cluster, and run after every step of each
 * replica. In the comments, "§" and "Figure" cite the Raft paper, see {@code io.ringleader.raft}.
 *
 * <p>{@code SafetyChecks} uses the classes below it. Each line says how many objects there are, and what they check:
 *
 * <pre>
 *   SafetyChecks        one for the whole cluster
 *     GroupChecks       one per partition: election safety, leader completeness, durable majorities
 *       Ledger          one per partition: log matching, state machine safety
 *       Promises        one per replica: what is durable on its disk, and what it told others, through all restarts
 *       ReplicaChecks   one per start of a replica: what has changed in a step
 * </pre>
 */
package io.ringleader.lab.sim.check;
