package io.ringleader.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The threads of one cluster. A new thread inherits the group of the thread that creates it, so this class knows all
 * threads of the nodes. They also inherit that they are daemons, so a cluster that is never closed keeps no process
 * alive. An interrupt ends no wait of this class.
 */
final class OwnThreads {
    /** All nodes of a process share one thread that deletes large files. Another cluster may keep it busy. */
    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(10);

    interface Task {
        void run() throws IOException;
    }

    private final ThreadGroup group = new ThreadGroup("ringleader");

    /** Runs the task on a new thread of the group. */
    CompletableFuture<Void> start(Task task) {
        Runnable unchecked = () -> {
            try {
                task.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        return CompletableFuture.runAsync(
                unchecked, Thread.ofPlatform().group(group).daemon().name("embedded")::start);
    }

    /** Runs the task on a new thread of the group, and waits for its end. */
    void run(Task task) throws IOException {
        try {
            start(task).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof UncheckedIOException unchecked
                    ? unchecked.getCause()
                    : new IOException(e.getCause());
        }
    }

    /** Waits until the group has no threads. */
    void awaitEnd() {
        long deadlineNanos = System.nanoTime() + END_NANOS;
        boolean wasInterrupted = false;
        Thread[] next = new Thread[1];
        while (group.enumerate(next) > 0 && System.nanoTime() - deadlineNanos < 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(next[0], deadlineNanos - System.nanoTime());
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
