/**
 * Simulates a world in one thread: time, threads, a network and disks. Everything that happens follows from a seed.
 * Whole clusters run in this world. Their nodes are real {@link io.ringleader.node.Node}s, with all their code.
 *
 * <p>Begin with {@code Simulation}. docs/verification.md names what the simulator cannot see. It also misses:
 *
 * <ul>
 *   <li>A slower failover. Only {@code AvailabilityTest} and {@code SlowClusterTest} require one within about two
 *       election timeouts. The stalls of a slow cluster do not grow with its load.
 *   <li>A transaction or a get of several keys that key locks on unrelated keys delay, if it still ends in time.
 *   <li>Invalid steps of Raft after {@code recover}.
 *   <li>The undoing of a {@code flush_all} after a repartition, and whether the new partitions fit into the heap.
 *       Simulated nodes keep their old limits.
 *   <li>A directory that another program removes, because the simulated disk can delete only files.
 *   <li>The loss of a {@code noreply} write while a partition cannot evict, because it looks like a rightful refusal.
 *   <li>What happens if the cluster accepts a second process with a node's id, and gives that process replicas.
 *   <li>Memory leaks slower than 2 KiB in 15 s, leaks that grow only in rare jumps, and leaks that grow only while the
 *       client loop or the raft loop hangs.
 *   <li>A node that stores more items than its limit allows, unless they overflow its heap.
 * </ul>
 */
package io.ringleader.lab.sim;
