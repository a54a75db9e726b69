package io.ringleader.lab.bench;

/**
 * Decides when each request of one thread is due, which means that a connection should send it. The latency of a
 * request counts from this time, even if the connection can send the request only later. Suppose a server does not
 * answer for a second. Real clients would send more requests during this second, and all these requests would wait. A
 * generator that ignored their waiting time would hide the worst moments of the server ("coordinated omission", G.
 * Tene: How NOT to Measure Latency, 2013). All times are from {@link System#nanoTime}.
 */
class Pace {
    /** No request is due. */
    static final long NONE = Long.MIN_VALUE;

    private final long endNanos;
    private long left;

    private Pace(long limit, long endNanos) {
        left = limit;
        this.endNanos = endNanos;
    }

    /**
     * Returns a pace without a fixed rate: a connection sends its next request as soon as an earlier request is
     * answered.
     *
     * @param limit how many requests the thread sends in all
     */
    static Pace closed(long limit, long endNanos) {
        return new Pace(limit, endNanos);
    }

    /**
     * Returns a pace with a fixed rate: requests are due at equal intervals, and the connections take turns.
     *
     * @param intervalNanos the time between two requests of this thread
     */
    static Pace open(int connections, long startNanos, long endNanos, double intervalNanos) {
        return new Open(connections, startNanos, endNanos, intervalNanos);
    }

    /**
     * Returns the time at which the next request of the connection was due, and counts this request as sent. Returns
     * {@link #NONE} if no request is due, or after the end.
     */
    long take(int connection, long nowNanos) {
        if (left == 0 || nowNanos >= endNanos) {
            return NONE;
        }
        left--;
        return nowNanos;
    }

    /**
     * Returns the connection that should send the next due request, or -1 if no request is due. Reports each request
     * only once. Without a fixed rate, always returns -1, because a connection then sends its next request when it
     * receives an answer.
     */
    int nextDue(long nowNanos) {
        return -1;
    }

    /**
     * Returns the time at which {@link #nextDue} will report the next request. Until then, the thread need only wait
     * for answers. Without a fixed rate, this time never comes.
     */
    long quietUntilNanos(long nowNanos) {
        return Long.MAX_VALUE;
    }

    /** Returns when the request with this number is due; never, without a fixed rate. Any thread may call this method. */
    long dueNanos(long number) {
        return Long.MAX_VALUE;
    }

    /**
     * Called after the end, to count the requests that were due but never sent. Each call returns the time at which
     * another of these requests was due, or {@link #NONE} if there are no more.
     */
    long takeUnsent(int connection) {
        return NONE;
    }

    private static final class Open extends Pace {
        private final int connections;
        private final long startNanos;
        private final long endNanos;
        private final double intervalNanos;
        /** How many requests each connection has taken. */
        private final long[] taken;
        /**
         * The number of the next request that {@link #nextDue} reports. Requests are numbered from 0 across all
         * connections.
         */
        private long next;

        Open(int connections, long startNanos, long endNanos, double intervalNanos) {
            super(Long.MAX_VALUE, endNanos);
            this.connections = connections;
            this.startNanos = startNanos;
            this.endNanos = endNanos;
            this.intervalNanos = intervalNanos;
            taken = new long[connections];
        }

        @Override
        long dueNanos(long number) {
            return startNanos + (long) (number * intervalNanos);
        }

        @Override
        long take(int connection, long nowNanos) {
            return nowNanos < endNanos ? takeDue(connection, nowNanos) : NONE;
        }

        private long takeDue(int connection, long nowNanos) {
            long due = dueNanos(taken[connection] * connections + connection);
            if (due > nowNanos) {
                return NONE;
            }
            taken[connection]++;
            return due;
        }

        @Override
        int nextDue(long nowNanos) {
            return dueNanos(next) <= nowNanos ? (int) (next++ % connections) : -1;
        }

        @Override
        long quietUntilNanos(long nowNanos) {
            return dueNanos(next);
        }

        @Override
        long takeUnsent(int connection) {
            return takeDue(connection, endNanos - 1);
        }
    }
}
