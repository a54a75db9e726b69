package io.ringleader.node.replica;

import io.ringleader.loop.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when the raft loop does not run, for example because the node gets too little processor time. A pause is the
 * time by which a tick is late, beyond one heartbeat interval. So each late tick counts at least this interval as
 * running time, and no series of pauses stops the timers.
 */
final class PauseDetector {
    private static final Logger log = LoggerFactory.getLogger(PauseDetector.class);

    private static final long PERIOD_NANOS = 10_000 * Clock.NANOS_PER_MILLI;
    private static final long WARNING_NANOS = 60_000 * Clock.NANOS_PER_MILLI;
    /** Fewer pauses in a period have other causes, such as SIGSTOP or a garbage collection. */
    private static final int STARVED_PAUSES = 3;

    private final long heartbeatNanos;
    private final long longPauseNanos;
    /** A pause begins at this time, unless the next tick comes first. */
    private long beginNanos = Long.MAX_VALUE;

    private long totalNanos;
    /** The running time until which requests may be older than a long pause. */
    private long oldRequestsEndNanos = Long.MIN_VALUE;

    // A period begins with a pause, or at the end of a period in which the node was starved.
    private long periodBeginNanos;
    private long periodPausedNanos;
    private int periodPauses;
    private long nextWarningNanos = Long.MIN_VALUE;
    private volatile boolean isStarved;

    /** @param longPauseNanos for how long a write may be on its way to the leader */
    PauseDetector(long heartbeatNanos, long longPauseNanos) {
        this.heartbeatNanos = heartbeatNanos;
        this.longPauseNanos = longPauseNanos;
    }

    void expectTick(long dueNanos) {
        beginNanos = dueNanos + heartbeatNanos;
    }

    /** Returns the length of the pause that this tick ends; 0 if the tick is on time. */
    long onTick(long nowNanos) {
        long pausedNanos = currentNanos(nowNanos);
        totalNanos += pausedNanos;
        beginNanos = Long.MAX_VALUE;
        if (isLong(pausedNanos)) {
            oldRequestsEndNanos = runningNanos(nowNanos) + heartbeatNanos;
        }
        checkStarvation(pausedNanos, nowNanos);
        return pausedNanos;
    }

    /** Returns the time on a clock that stands still during pauses. */
    long runningNanos(long nowNanos) {
        return nowNanos - totalNanos - currentNanos(nowNanos);
    }

    /** Returns whether a long pause has just ended, so that the node still reads what has arrived during the pause. */
    boolean mayHaveOldRequests(long nowNanos) {
        return isLong(currentNanos(nowNanos)) || runningNanos(nowNanos) < oldRequestsEndNanos;
    }

    /** Returns whether repeated pauses have taken a quarter of the last period. Any thread may call this. */
    boolean isStarved() {
        return isStarved;
    }

    /** The loop may have stopped up to two heartbeat intervals before the pause begins to count. */
    private boolean isLong(long pausedNanos) {
        return pausedNanos > 0 && pausedNanos + 2 * heartbeatNanos >= longPauseNanos;
    }

    private long currentNanos(long nowNanos) {
        return nowNanos > beginNanos ? nowNanos - beginNanos : 0;
    }

    /** Decides at the end of a period whether the node is starved, and warns at most once a minute. */
    private void checkStarvation(long pausedNanos, long nowNanos) {
        if (pausedNanos > 0) {
            periodBeginNanos = periodPauses == 0 && !isStarved ? nowNanos - pausedNanos : periodBeginNanos;
            periodPausedNanos += pausedNanos;
            periodPauses++;
        }
        long periodNanos = nowNanos - periodBeginNanos;
        if ((periodPauses == 0 && !isStarved) || periodNanos < PERIOD_NANOS) {
            return;
        }
        isStarved = periodPauses >= STARVED_PAUSES && 4 * periodPausedNanos >= periodNanos;
        if (isStarved && nowNanos >= nextWarningNanos) {
            nextWarningNanos = nowNanos + WARNING_NANOS;
            log.warn(
                    "This node gets too little processor time: it did not run for {} of the last {} ms, so commands are"
                            + " slow. Check its processor limit, and the load and the swapping of its machine",
                    periodPausedNanos / Clock.NANOS_PER_MILLI,
                    periodNanos / Clock.NANOS_PER_MILLI);
        }
        periodBeginNanos = nowNanos;
        periodPausedNanos = 0;
        periodPauses = 0;
    }
}
