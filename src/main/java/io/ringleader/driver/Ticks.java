package io.ringleader.driver;

import io.ringleader.raft.Raft;
import io.ringleader.raft.RaftConfig;

/**
 * Lets time pass in a {@link Raft}, and reports the pauses of the Raft thread. A pause is the time by which a tick is
 * late, beyond one heartbeat interval. A long wait for the disk is a pause, too: the thread sends no heartbeats
 * meanwhile, so it can expect no replies.
 */
final class Ticks {
    /** An idle Raft thread ticks at this interval. A busy thread ticks after each burst. */
    static final int INTERVAL_MILLIS = 10;

    private final Raft raft;
    private final long gapMaxNanos;
    private long lastNanos;

    Ticks(Raft raft, RaftConfig config, long nowNanos) {
        this.raft = raft;
        gapMaxNanos = INTERVAL_MILLIS * 1_000_000L + config.heartbeatNanos();
        lastNanos = nowNanos;
    }

    void tick(long nowNanos) {
        long pausedNanos = nowNanos - lastNanos - gapMaxNanos;
        if (pausedNanos > 0) {
            raft.paused(pausedNanos, nowNanos);
        }
        lastNanos = nowNanos;
        raft.tick(nowNanos);
    }
}
