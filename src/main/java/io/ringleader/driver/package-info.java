/**
 * Runs a {@link io.ringleader.raft.Raft} with threads, files and sockets, so that a program needs only a
 * {@link io.ringleader.driver.StateMachine}. Begin with {@link io.ringleader.driver.Replica}, and test your machine with
 * {@link io.ringleader.driver.StateMachineCheck}. The package needs only {@code java.base}.
 * A node of Ringleader does not use it, because a node hosts many groups with one log.
 */
package io.ringleader.driver;
