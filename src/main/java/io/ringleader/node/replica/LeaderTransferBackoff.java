package io.ringleader.node.replica;

import io.ringleader.loop.Clock;

/** The pause between two attempts to transfer a leadership. Each attempt doubles it, until ten quiet minutes pass. */
final class LeaderTransferBackoff {
    static final long MAX_NANOS = 300_000 * Clock.NANOS_PER_MILLI;
    static final long MEMORY_NANOS = 2 * MAX_NANOS;

    private final long minNanos;
    private long nanos;
    private long attemptNanos = Long.MIN_VALUE / 2;

    LeaderTransferBackoff(long minNanos) {
        this.minNanos = minNanos;
    }

    void onAttempt(long nowNanos) {
        nanos = Math.min(2 * pauseNanos(nowNanos), MAX_NANOS);
        attemptNanos = nowNanos;
    }

    long sinceAttemptNanos(long nowNanos) {
        return nowNanos - attemptNanos;
    }

    long pauseNanos(long nowNanos) {
        return sinceAttemptNanos(nowNanos) < MEMORY_NANOS ? nanos : minNanos;
    }
}
