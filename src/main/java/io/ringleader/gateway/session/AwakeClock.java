package io.ringleader.gateway.session;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.Ticker;

/**
 * Measures short times without the pauses of the client loop. Suppose a script sends a set and closes its side at once,
 * but the garbage collector stops the node between the two reads. By the usual clock, the script would seem to have waited.
 */
public final class AwakeClock {
    private static final long TICK_NANOS = 50 * Clock.NANOS_PER_MILLI;

    private final Clock clock;
    private final long rangeNanos;
    private final Ticker ticker;

    private long monotonicNanos;
    private long awakeNanos;
    private long lastReadNanos;

    /** @param rangeNanos the longest time to measure. The clock stops this long after its last use, so an idle node sleeps */
    AwakeClock(Loop loop, Clock clock, long rangeNanos) {
        this.clock = clock;
        this.rangeNanos = rangeNanos;
        monotonicNanos = clock.monotonicNanos();
        ticker = new Ticker(loop, TICK_NANOS, this::tick);
    }

    /** Returns the time of this clock, which is never negative. {@code nowNanos} is the monotonic time. */
    public long read(long nowNanos) {
        advance(nowNanos);
        lastReadNanos = awakeNanos;
        ticker.start();
        return awakeNanos;
    }

    private boolean tick() {
        advance(clock.monotonicNanos());
        return awakeNanos - lastReadNanos < rangeNanos;
    }

    private void advance(long nowNanos) {
        awakeNanos += Math.min(nowNanos - monotonicNanos, 2 * TICK_NANOS);
        monotonicNanos = nowNanos;
    }
}
