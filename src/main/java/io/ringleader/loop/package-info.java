/**
 * Loops, which own state and run tasks one at a time. They communicate only by tasks that they submit to a {@link
 * io.ringleader.loop.Loop}. This package does not know the content of the tasks.
 *
 * <p>Read {@code Loop}, {@code LoopRef} and {@code Clock} first. Then read {@code ThreadLoop}, which runs a loop on a
 * thread, and its {@code TaskQueue}. {@code Ticker} repeats a task at intervals. A task throws {@code LoopFailure} to
 * end its loop, and the loop then notifies its {@code LoopFailureHandler}.
 */
package io.ringleader.loop;
