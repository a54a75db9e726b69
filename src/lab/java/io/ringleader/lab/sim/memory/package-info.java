/** Runs in which the memory of the nodes is nearly full, see {@code FullMemoryRun}. */
package io.ringleader.lab.sim.memory;
