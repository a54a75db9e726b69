package io.ringleader.http;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * Gives each request a thread, and limits the threads that wait for the rest of a request. If there are too many, the
 * client that has taken longest is disconnected. So slow clients cannot keep a probe out. Any thread may use it.
 */
final class ArrivingRequests {
    private final int max;
    private final Consumer<Runnable> threads;
    /** The requests that are incomplete, oldest first. */
    private final SequencedSet<Future<?>> waiting = new LinkedHashSet<>();

    private final ThreadLocal<Future<?>> current = new ThreadLocal<>();

    ArrivingRequests(int max, Consumer<Runnable> threads) {
        this.max = max;
        this.threads = threads;
    }

    /** Called by the server when the first byte of a request has come. The task reads and answers the request. */
    synchronized void execute(Runnable exchange) {
        FutureTask<?> request = new FutureTask<>(exchange, null);
        waiting.add(request);
        if (waiting.size() > max) {
            Future<?> oldest = waiting.removeFirst();
            oldest.cancel(true); // the interrupt closes the socket from which the thread reads
        }
        threads.accept(() -> {
            current.set(request);
            request.run();
            complete();
        });
    }

    /** Returns the task of the calling thread. */
    Future<?> current() {
        return current.get();
    }

    /** Called by the thread of a request when the whole request has come. */
    synchronized void complete() {
        waiting.remove(current.get());
    }
}
