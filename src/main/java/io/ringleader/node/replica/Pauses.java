package io.ringleader.node.replica;

/**
 * Notices when the raft loop does not run, for example because the node gets too little processor time. A pause is the
 * time by which a tick is late, beyond one heartbeat interval. So each tick counts at least this interval as running
 * time, and no series of pauses stops the timers.
 */
final class Pauses {
    private final long toleratedNanos;
    /** A pause begins at this time, unless the next tick comes first. */
    private long beginNanos = Long.MAX_VALUE;

    private long totalNanos;

    Pauses(RaftTimes times) {
        toleratedNanos = times.heartbeatNanos();
    }

    void expectTick(long dueNanos) {
        beginNanos = dueNanos + toleratedNanos;
    }

    /** Returns the length of the pause that this tick ends; 0 if the tick is on time. */
    long onTick(long nowNanos) {
        long pausedNanos = currentNanos(nowNanos);
        totalNanos += pausedNanos;
        beginNanos = Long.MAX_VALUE;
        return pausedNanos;
    }

    /** Returns the time on a clock that stands still during pauses. */
    long runningNanos(long nowNanos) {
        return nowNanos - totalNanos - currentNanos(nowNanos);
    }

    private long currentNanos(long nowNanos) {
        return nowNanos > beginNanos ? nowNanos - beginNanos : 0;
    }
}
