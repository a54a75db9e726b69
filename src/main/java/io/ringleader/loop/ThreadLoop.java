package io.ringleader.loop;

import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

/**
 * A {@link Loop} that is one thread and parks when there is nothing to do.
 *
 * <p>It starts with {@link #start} and ends in one of two ways. {@link #close} lets the loop run all tasks that were
 * submitted before this call, and then waits for the end. If a task, a timer or a hook throws an exception, the loop
 * ends at once and notifies the failure handler. Tasks that are submitted after the end are dropped.
 */
public final class ThreadLoop implements Loop, AutoCloseable {
    private final String name;
    private final LoopFailureHandler failureHandler;
    private final Thread thread;
    private final TaskQueue tasks;

    /** Only the thread of the loop uses this field. */
    private boolean stopping;

    /** @param name the name of the loop and of its thread, for messages */
    public ThreadLoop(String name, LoopFailureHandler failureHandler) {
        this.name = Objects.requireNonNull(name, "name");
        this.failureHandler = Objects.requireNonNull(failureHandler, "failureHandler");
        thread = new Thread(this::run, name);
        tasks = new TaskQueue(() -> LockSupport.unpark(thread));
    }

    /** See {@link TaskQueue#longestDelayNanos}. */
    public long longestDelayNanos() {
        return tasks.longestDelayNanos();
    }

    /** Starts the thread. May be called once. */
    public ThreadLoop start() {
        thread.start();
        return this;
    }

    @Override
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        tasks.schedule(delayNanos, task);
    }

    @Override
    public void atEndOfBurst(Runnable hook) {
        tasks.atEndOfBurst(hook);
    }

    /**
     * Runs the submitted tasks and the hooks, and then ends the thread and waits for its end. Timers that are not yet
     * due are dropped. If the loop itself calls this, it does not wait. If the caller is interrupted while it waits,
     * this returns early with the interrupt flag set.
     */
    @Override
    public void close() {
        execute(() -> stopping = true);
        join(thread);
    }

    /** Waits for the end of a loop's thread, unless the caller is that thread. */
    public static void join(Thread thread) {
        if (Thread.currentThread() == thread) {
            return;
        }
        try {
            thread.join();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!stopping) {
                tasks.endWait();
                tasks.runBurst();
                tasks.runHooks();
                tasks.endTurn();
                park();
            }
        } catch (Throwable cause) { // whatever it is, the state of this loop can no longer be trusted
            failureHandler.onLoopFailure(name, cause);
        }
    }

    private void park() {
        if (stopping) {
            return;
        }
        long waitNanos = tasks.beginWait();
        if (waitNanos == TaskQueue.WAIT_FOREVER) {
            LockSupport.park(this);
        } else if (waitNanos > 0) {
            LockSupport.parkNanos(this, waitNanos);
        }
        // Clears the interrupt flag, because a thread with this flag could never park again. No task uses interrupts.
        Thread.interrupted();
    }
}
