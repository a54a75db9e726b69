/**
 * The ordinary clients of a simulated cluster. They use all commands of memcached, in all its protocols, and record the
 * answers. At the end of the run, {@link io.ringleader.lab.linearizability.Checker} judges the history of all
 * commands and answers.
 *
 * <p>Everything runs on the one thread of the simulated world. All random choices depend only on the seed of the world,
 * so the same seed gives the same run again.
 */
package io.ringleader.lab.sim.workload;
