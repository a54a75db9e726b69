package io.ringleader.net;

import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopFailureHandler;
import io.ringleader.loop.TaskQueue;
import io.ringleader.loop.ThreadLoop;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * A {@link Loop} whose tasks wait for a disk. While the disk is fast, this loop shares a thread with a
 * {@link SelectorLoop}, its host: the thread runs a turn of the host, then a turn of this loop, and so on. So a sync of
 * the disk needs no switch to another thread. If messages arrive during the sync, the host handles all of them together
 * after the sync.
 *
 * <p><b>A slow disk does not stop the host</b>, because there is a second thread. If one turn of this loop takes too
 * long, the second thread continues to run the host, while the first thread still waits for the disk. If the turns of
 * this loop take long on average, the second thread runs this loop and the first thread runs only the host. The second
 * thread also runs the tasks that are passed to {@link #aside(Runnable)}.
 *
 * <p>At any time, only one thread uses the state of each loop. {@link #holder} says which thread may use the state of
 * this loop.
 */
public final class DiskLoop implements Loop, AutoCloseable {
    /**
     * If a turn of this loop keeps the host (the {@link SelectorLoop} on the same thread) waiting for longer than this,
     * the second thread takes over the host. The second thread checks this every {@link #WATCH_NANOS}.
     */
    private static final long STUCK_NANOS = 10_000_000L;

    private static final long WATCH_NANOS = 10_000_000L;
    /**
     * If this loop has had no turn for this long, the second thread sleeps until the next turn. Otherwise it would wake
     * up again and again in an idle process.
     */
    private static final long IDLE_NANOS = 1_000_000_000L;

    /** The average time of a turn is computed over about this many turns. */
    private static final int AVERAGED_TURNS = 32;

    private static final Runnable NOTHING = () -> {};

    /** The thread that may use the state of this loop. */
    private enum Holder {
        /** No thread uses the state at this moment. The thread of the host may use it in its next turn. */
        NOBODY,
        /** The thread of the host. */
        HOST,
        /** The thread that does not run the host. */
        OTHER,
        /** A task has failed, so no thread may use the state any more. */
        DEAD
    }

    private final String name;
    private final LoopFailureHandler failureHandler;
    private final SelectorLoop host;
    private final long slowNanos;
    private final TaskQueue tasks = new TaskQueue(this::wakeUp);
    private final AtomicReference<Holder> holder = new AtomicReference<>(Holder.NOBODY);
    /** The thread that does not run the host. */
    private volatile Thread other;

    private volatile boolean watching;
    /** The time at which this loop last began a turn on the thread of the host. */
    private volatile long beganNanos = System.nanoTime();

    // used only by the holder
    private final ArrayDeque<Runnable> aside = new ArrayDeque<>();
    private long averageNanos;
    private boolean slow;
    private volatile boolean stopping;

    /**
     * @param name the name of the loop and of its thread, for messages
     * @param slowNanos if the turns of this loop take longer on average, the loop moves to the second thread, so that
     *     the host does not wait for the disk. It moves back when they take half of this time
     */
    public DiskLoop(String name, SelectorLoop host, long slowNanos, LoopFailureHandler failureHandler) {
        this.slowNanos = slowNanos;
        this.name = Objects.requireNonNull(name, "name");
        this.host = Objects.requireNonNull(host, "host");
        this.failureHandler = Objects.requireNonNull(failureHandler, "failureHandler");
        other = new Thread(this::standBy, name);
        tasks.beginWait();
        host.share(this);
    }

    /** Starts the second thread. May be called once, before the host is started. */
    public DiskLoop start() {
        other.start();
        return this;
    }

    @Override
    public void execute(Runnable task) {
        tasks.execute(task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        host.schedule(delayNanos, () -> execute(task));
    }

    @Override
    public void atEndOfBurst(Runnable hook) {
        tasks.atEndOfBurst(hook);
    }

    @Override
    public void aside(Runnable task) {
        aside.add(task);
    }

    private void wakeUp() {
        if (holder.get() == Holder.OTHER) {
            LockSupport.unpark(other);
        } else if (!host.isLoopThread()) {
            host.execute(NOTHING);
        }
    }

    /** Runs the submitted tasks and ends the second thread. Called when the host has ended. */
    @Override
    public void close() {
        if (other.getState() == Thread.State.NEW) {
            return;
        }
        execute(() -> stopping = true);
        holder.compareAndSet(Holder.NOBODY, Holder.OTHER);
        LockSupport.unpark(other);
        ThreadLoop.join(other);
    }

    // ---- on the thread of the host

    /** Whether {@link #visit} would run a turn now. */
    boolean isDue() {
        return holder.get() == Holder.NOBODY && tasks.isPending();
    }

    /**
     * Runs a turn of this loop. Does nothing if this loop has no tasks, or if the second thread runs this loop. The
     * host calls this method after each of its own turns.
     *
     * @return whether the calling thread must continue to run the host. If false, another thread runs the host now, and
     *     the calling thread must call {@link #standBy}
     */
    boolean visit() {
        if (holder.get() != Holder.NOBODY || tasks.beginWait() != 0) {
            return true;
        }
        beganNanos = System.nanoTime();
        holder.set(Holder.HOST);
        if (!watching) {
            LockSupport.unpark(other);
        }
        if (!turn()) {
            return holder.getAndSet(Holder.DEAD) == Holder.HOST;
        }
        boolean leaves = slow || !aside.isEmpty();
        if (!holder.compareAndSet(Holder.HOST, leaves ? Holder.OTHER : Holder.NOBODY)) {
            return false;
        }
        if (leaves) {
            LockSupport.unpark(other);
        } else if (tasks.beginWait() == 0) {
            host.execute(NOTHING);
        }
        return true;
    }

    // ---- on the other thread

    /**
     * Runs on the thread that does not run the host. This thread takes over the host if a turn of this loop blocks the
     * host, and runs this loop while the disk is slow. Returns when one of the two loops has ended.
     */
    void standBy() {
        Thread.currentThread().setName(name);
        while (!stopping && holder.get() != Holder.DEAD) {
            if (holder.get() == Holder.OTHER) {
                serve();
            } else if (watch()) {
                other = host.thread();
                if (host.run()) {
                    return;
                }
                Thread.currentThread().setName(name);
            }
        }
    }

    /**
     * Waits for a moment, and then checks whether a turn of this loop blocks the host.
     *
     * @return whether the calling thread must run the host now
     */
    private boolean watch() {
        watching = true;
        LockSupport.parkNanos(this, WATCH_NANOS);
        Thread.interrupted(); // clears the interrupt flag, because a thread with this flag cannot park
        if (holder.get() == Holder.HOST) {
            return System.nanoTime() - beganNanos > STUCK_NANOS && holder.compareAndSet(Holder.HOST, Holder.OTHER);
        }
        if (System.nanoTime() - beganNanos > IDLE_NANOS) {
            watching = false;
            if (holder.get() == Holder.NOBODY) {
                LockSupport.park(this);
            }
        }
        return false;
    }

    /** Runs this loop on the second thread until the disk is fast again. */
    private void serve() {
        other = Thread.currentThread();
        while (turn()) {
            if (stopping) {
                return;
            }
            if (!slow && aside.isEmpty()) {
                holder.set(Holder.NOBODY);
                host.execute(NOTHING);
                return;
            }
            if (aside.isEmpty() && tasks.beginWait() != 0) {
                LockSupport.park(this);
            }
            tasks.endWait();
            Thread.interrupted();
        }
        holder.set(Holder.DEAD);
    }

    // ---- on either thread

    /** Runs one turn of this loop. Returns false if a task has failed. */
    private boolean turn() {
        try {
            while (!aside.isEmpty()) {
                aside.poll().run();
            }
            long startNanos = System.nanoTime();
            tasks.runBurst();
            tasks.runHooks();
            averageNanos += (System.nanoTime() - startNanos - averageNanos) / AVERAGED_TURNS;
            slow = averageNanos > (slow ? slowNanos / 2 : slowNanos);
            return true;
        } catch (Throwable cause) { // after any failure, the state of this loop cannot be trusted
            ThreadLoop.report(name, cause, failureHandler);
            return false;
        }
    }
}
