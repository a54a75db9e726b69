/**
 * Simulates a world in one thread: time, threads, a network and disks. Everything that happens follows from a seed.
 * Whole clusters run in this world. Their nodes are real {@link io.ringleader.node.Node}s, with all their code.
 */
package io.ringleader.lab.sim;
