package io.ringleader.driver;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts all threads of a replica. If a thread fails, the whole replica stops, and reports the failure. The threads ignore their
 * interrupt flag, because they run callbacks of the program, which may set it.
 */
final class Threads {
    private static final System.Logger LOG = System.getLogger(Threads.class.getName());

    private static final ThreadLocal<Threads> OWNER = new ThreadLocal<>();
    private static final long PAUSE_NANOS = 10_000_000;

    /** Ends a thread that waits while its replica stops. This is no failure. */
    private static final class Stopping extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final long replica;
    private final AtomicReference<Throwable> firstFailure = new AtomicReference<>();
    private volatile boolean isStopping;

    Threads(long replica) {
        this.replica = replica;
    }

    long replica() {
        return replica;
    }

    Thread start(String job, Task work) {
        return named(job).start(() -> runOrStop(work));
    }

    Thread startDaemon(String job, Task work) {
        return named(job).daemon().start(() -> runOrStop(work));
    }

    private Thread.Builder.OfPlatform named(String job) {
        return Thread.ofPlatform().name("replica-" + replica + "-" + job);
    }

    void runOrStop(Task work) {
        OWNER.set(this);
        try {
            work.run();
        } catch (Stopping _) {
            // The files are as after a crash, so the next start can read them.
        } catch (Throwable e) {
            firstFailure.compareAndSet(null, e); // before logging, which may fail if the heap is full
            stop();
            LOG.log(System.Logger.Level.ERROR, "Replica " + replica + " stops.", e);
        } finally {
            OWNER.remove(); // a callback of Replica.stopped may start the next replica on this thread
        }
    }

    /** Returns whether the present thread works for a replica. */
    static boolean isOfReplica() {
        return OWNER.get() != null;
    }

    /** Returns the id of the replica for which the present thread works. */
    static long presentReplica() {
        return OWNER.get().replica;
    }

    /** Lets a thread of a replica wait before its next attempt. Ends the thread if the replica stops. */
    static void pause() {
        if (OWNER.get().isStopping) {
            throw new Stopping();
        }
        Thread.interrupted();
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    /** Waits for the end of the thread, even if the interrupt flag is set. */
    static void join(Thread thread) {
        boolean wasInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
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
