package io.ringleader.lab.project;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Runs each run of a judge in a thread of its own, because the code of a student may never return. */
public final class Watchdog {
    /** The first words of the sentence about an endless loop. */
    public static final String ENDLESS = "Your code does not return";

    private static final long POLL_NANOS = 50_000_000;

    private Watchdog() {}

    static Schedule.Outcome run(Schedule schedule, Duration limit) throws InterruptedException {
        return run(schedule::run, limit, schedule::fail);
    }

    /**
     * After an endless loop, the thread may keep running until the process ends.
     *
     * @param limit how long the run may compute or sleep. The time that it waits for a processor does not count, so a
     *     busy machine fails no solution
     * @param onEndless gets the sentence for the student, and returns the outcome of a run that has not ended
     */
    public static <T> T run(Callable<T> run, Duration limit, Function<String, T> onEndless)
            throws InterruptedException {
        FutureTask<T> task = new FutureTask<>(run);
        Thread thread = Thread.ofPlatform().daemon().name("run").start(task);
        long sleptNanos = 0;
        while (true) {
            try {
                return task.get(POLL_NANOS, TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof OutOfMemoryError) {
                    throw new Mistake(
                            "Your code has used all memory. Look for an endless loop that fills a collection.");
                }
                throw new IllegalStateException("The judge has a bug.", e.getCause());
            } catch (TimeoutException _) {
                sleptNanos += thread.getState() == Thread.State.RUNNABLE ? 0 : POLL_NANOS;
                long usedNanos =
                        sleptNanos + ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
                String place = usedNanos > limit.toNanos() ? StudentCode.place(thread.getStackTrace()) : "";
                if (!place.isEmpty()) {
                    T outcome = onEndless.apply(ENDLESS + " in time" + place
                            + ". Look for an endless loop, and never wait:"
                            + " the clock and the network stand still during a call.");
                    thread.interrupt();
                    return outcome;
                }
            }
        }
    }
}
