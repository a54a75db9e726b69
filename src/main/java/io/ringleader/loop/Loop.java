package io.ringleader.loop;

/**
 * Owns some state, and runs the tasks of a queue one after the other. The parts of a node reach each other only through
 * such queues.
 *
 * <p>If a thread submits several tasks, they run in the order of submission. Only the loop uses the state that it owns,
 * so a node needs no locks. In production, most loops have a thread of their own ({@code ThreadLoop}, and the selector
 * loop of the {@code net} package). Only the disk loop of the {@code net} package may share the thread of another loop.
 * In a simulation, all loops share one thread and one queue of events.
 *
 * <p>A task must not block. If a task throws an exception, the loop stops, because the state may be half changed.
 */
public interface Loop {
    /** Runs the task on this loop after all tasks that were submitted before it. Any thread may call it. */
    void execute(Runnable task);

    /** Runs the task on this loop after the delay. Any thread may call it. The task cannot be cancelled. */
    void schedule(long delayNanos, Runnable task);

    /**
     * Registers a hook that runs on this loop after each burst of tasks. A burst ends when the queue is empty, or after
     * a limited number of tasks. Hooks combine the work of many tasks. For example, each task appends a record to a
     * log, and then the hook syncs the log once.
     */
    void atEndOfBurst(Runnable hook);
}
