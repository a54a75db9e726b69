/**
 * An executable specification of Raft, and a validator that compares every step of real servers with it.
 *
 * <p>Read it beside Figure 2 of the paper. {@link io.ringleader.lab.spec.Server} is the upper left box.
 * {@link io.ringleader.lab.spec.Elections}, {@link io.ringleader.lab.spec.Replicating} and
 * {@link io.ringleader.lab.spec.Snapshots} are the rules, as small actions with guards.
 * {@link io.ringleader.lab.spec.Disk} shows what "updated on stable storage before responding" means.
 * {@link io.ringleader.lab.spec.Properties} checks the safety properties of Figure 3.
 *
 * <p>The specification has no clock. The implementation takes some actions only when a timer expires. The specification
 * allows these actions at any time. So it allows more than the implementation does, and its properties hold for every
 * choice of timeouts.
 */
package io.ringleader.lab.spec;
