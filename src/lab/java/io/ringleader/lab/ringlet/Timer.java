package io.ringleader.lab.ringlet;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Runs a task later. A test can pass its own timer, and so decide when time passes. */
interface Timer {
    /** Measures only durations, so a wrong wall clock does no harm. */
    Timer REAL = (delay, task) -> {
        CompletableFuture<Void> due = new CompletableFuture<>();
        due.thenRun(task);
        return due.completeOnTimeout(null, delay.toNanos(), NANOSECONDS);
    };

    /** Returns at once. {@code cancel(false)} on the result drops the task, unless the task is already due. */
    Future<?> after(Duration delay, Runnable task);
}
