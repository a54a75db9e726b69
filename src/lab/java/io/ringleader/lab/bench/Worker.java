package io.ringleader.lab.bench;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** One thread of the generator: sends the requests that are due on its connections, and reads the answers. */
final class Worker implements Runnable {
    /** After the end of the load, the thread waits at most this long for missing answers. */
    static final long DRAIN_NANOS = 5_000_000_000L;

    private static final long MAINTAIN_NANOS = 50_000_000L;
    /**
     * A selector cannot wait less than a millisecond. If the next request is due sooner, the thread sleeps for at most
     * this long, and then looks for answers again.
     */
    private static final long REST_NANOS = 30_000L;
    /**
     * If requests are at least this far apart, a timer thread wakes the selector instead. Suppose a request is due each
     * millisecond: short sleeps would wake this thread a dozen times for it.
     */
    private static final long TIMER_INTERVAL_MIN_NANOS = 250_000L;

    private final List<Connection> connections;
    private final Pace pace;
    private final Selector selector;
    private final long endNanos;
    private final boolean endsWhenIdle;
    private final boolean hasTimer;
    private final Consumer<SelectionKey> ready = this::ready;

    private volatile long cpuNanos;
    private volatile Throwable failure;

    /**
     * @param endNanos no request is sent after this time
     * @param endsWhenIdle whether the thread ends as soon as all requests are answered
     */
    Worker(List<Connection> connections, Pace pace, Selector selector, long endNanos, boolean endsWhenIdle) {
        this.connections = connections;
        this.pace = pace;
        this.selector = selector;
        this.endNanos = endNanos;
        this.endsWhenIdle = endsWhenIdle;
        hasTimer = pace.dueNanos(1) - pace.dueNanos(0) >= TIMER_INTERVAL_MIN_NANOS;
    }

    @Override
    public void run() {
        Thread timer = Thread.ofPlatform().daemon().name("bench-timer").unstarted(this::wakeWhenDue);
        try {
            if (hasTimer) {
                timer.start();
            }
            work();
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
        } finally {
            timer.interrupt();
            connections.forEach(Connection::close);
            cpuNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        }
    }

    /** Returns the processor time that the thread has used; 0 until the thread has ended. */
    long cpuNanos() {
        return cpuNanos;
    }

    /** Returns the exception that ended the thread, or null. */
    Throwable failure() {
        return failure;
    }

    private void work() throws IOException {
        long now = System.nanoTime();
        long maintainAt = now;
        for (Connection connection : connections) {
            connection.start(pace, now);
        }
        while (now < endNanos && !(endsWhenIdle && isIdle())) {
            for (int due = pace.nextDue(now); due >= 0; due = pace.nextDue(now)) {
                connections.get(due).send(now);
            }
            if (now >= maintainAt) {
                maintainAt = now + MAINTAIN_NANOS;
                for (Connection connection : connections) {
                    connection.maintain(selector, now);
                }
            }
            await(Math.min(endNanos, pace.quietUntilNanos(now)), now);
            now = System.nanoTime();
        }
        while (now < endNanos + DRAIN_NANOS && !isIdle()) {
            selector.select(ready, 100);
            now = System.nanoTime();
        }
        for (Connection connection : connections) {
            connection.giveUp(endNanos, now);
        }
    }

    private void wakeWhenDue() {
        long number = 0;
        while (pace.dueNanos(number) < endNanos && !Thread.currentThread().isInterrupted()) {
            long leftNanos = pace.dueNanos(number) - System.nanoTime();
            if (leftNanos > 0) {
                LockSupport.parkNanos(leftNanos);
            } else {
                selector.wakeup();
                number++;
            }
        }
    }

    private void await(long untilNanos, long now) throws IOException {
        long millis = ((hasTimer ? endNanos : untilNanos) - now) / 1_000_000;
        if (millis > 0) {
            selector.select(ready, Math.min(millis, MAINTAIN_NANOS / 1_000_000));
        } else if (selector.selectNow(ready) == 0) {
            LockSupport.parkNanos(Math.min(untilNanos - now, REST_NANOS));
        }
    }

    private void ready(SelectionKey key) {
        ((Connection) key.attachment()).ready(System.nanoTime());
    }

    private boolean isIdle() {
        for (Connection connection : connections) {
            if (!connection.isIdle()) {
                return false;
            }
        }
        return true;
    }
}
