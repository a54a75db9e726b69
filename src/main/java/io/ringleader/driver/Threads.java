package io.ringleader.driver;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/** Starts all threads of a replica. If a thread fails, the whole replica stops, and reports the failure. */
final class Threads {
    private static final System.Logger LOG = System.getLogger(Threads.class.getName());

    interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final long replica;
    private final AtomicReference<Throwable> firstFailure = new AtomicReference<>();
    private volatile boolean isStopping;

    Threads(long replica) {
        this.replica = replica;
    }

    Thread start(String job, Work work) {
        Thread thread = create(job, work);
        thread.start();
        return thread;
    }

    Thread startDaemon(String job, Work work) {
        Thread thread = create(job, work);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private Thread create(String job, Work work) {
        return new Thread(() -> runOrStop(work), "replica-" + replica + "-" + job);
    }

    void runOrStop(Work work) {
        try {
            work.run();
        } catch (Throwable e) {
            firstFailure.compareAndSet(null, e); // before logging, which may fail if the heap is full
            stop();
            LOG.log(System.Logger.Level.ERROR, "Replica " + replica + " stops.", e);
        }
    }

    void stop() {
        isStopping = true;
    }

    boolean isStopping() {
        return isStopping;
    }

    /** Returns null if no thread has failed. */
    Throwable failure() {
        return firstFailure.get();
    }
}
