/**
 * The faults of a simulation. Each kind of fault is a {@link io.ringleader.lab.sim.fault.Fault}, and
 * {@link io.ringleader.lab.sim.fault.Faults} draws the faults of a run.
 */
package io.ringleader.lab.sim.fault;
