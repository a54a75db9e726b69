package io.ringleader.gateway.transaction;

import io.ringleader.gateway.LockTimes;
import io.ringleader.loop.Clock;

/**
 * Gives each transaction its <em>start time</em>, in microseconds. The queues for locks serve the earliest start time first. So
 * a wrong start time changes the order of transactions, but never a result.
 *
 * <p>This clock follows the wall clock, but never goes back. Like a Lamport clock, it also moves forward to each later time that
 * it hears of. So rivals soon agree about their ages, even if their wall clocks differ by hours.
 */
public final class StartTimes {
    /** No clock can move the start times beyond this year, about 38,000, so they are far from an overflow. */
    private static final long FAR_MICROS = 1L << 60;

    private static final long MICROS_PER_MILLI = 1_000;
    private static final long NANOS_PER_MICRO = 1_000;

    private final Clock clock;
    private final long timeoutMicros;

    /** By how much the start times are ahead of the monotonic clock. */
    private long aheadMicros = Long.MIN_VALUE;

    public StartTimes(Clock clock, long timeoutNanos) {
        this.clock = clock;
        timeoutMicros = timeoutNanos / NANOS_PER_MICRO;
    }

    /** Returns the start time of a transaction that began at this time of the monotonic clock. */
    long startedAt(long beganNanos) {
        advanceTo(Math.min(Math.max(0, clock.wallMillis()), FAR_MICROS / MICROS_PER_MILLI) * MICROS_PER_MILLI);
        return Math.max(1, beganNanos / NANOS_PER_MICRO + aheadMicros);
    }

    void advanceTo(long startTime) {
        aheadMicros = Math.max(aheadMicros, startTime - clock.monotonicNanos() / NANOS_PER_MICRO);
    }

    /**
     * Returns the start time that a node uses for a transaction of a proxy. An impossible claim counts as now. Otherwise a faulty
     * proxy could always be first, or could make all start times overflow.
     */
    public long admit(long claimed) {
        long now = startedAt(clock.monotonicNanos());
        if (claimed < Math.max(1, now - timeoutMicros) || claimed > Math.max(FAR_MICROS, now + timeoutMicros)) {
            return now;
        }
        advanceTo(claimed);
        return Math.max(claimed, now - LockTimes.oldestClaim(timeoutMicros));
    }
}
