package io.ringleader.node.replica;

/**
 * The pause between two desertions in one partition. Suppose each leader is slow only because it leads: without a pause, the
 * leadership would circle. So the pause grows quickly while leaders keep limping, and ends when no leader has limped for a while.
 */
final class DesertionBackoff {
    private static final int FIRST_TIMEOUTS = 6;
    private static final int GROWTH = 8;
    /** An hour with the default timeouts. A leader that is really sick is deserted after this time at the latest. */
    private static final int MAX_TIMEOUTS = 7_200;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final long timeoutNanos;
    private final int memoryTimeouts;
    private long pauseTimeouts;
    private long desertedNanos = NEVER;
    private long limpedNanos = NEVER;

    /** @param memoryTimeouts the pause ends if no leader has limped for this many election timeouts */
    DesertionBackoff(long timeoutNanos, int memoryTimeouts) {
        this.timeoutNanos = timeoutNanos;
        this.memoryTimeouts = memoryTimeouts;
    }

    void endPause() {
        pauseTimeouts = 0;
    }

    /** Called repeatedly while the leader limps. Returns whether the pause is over, and then begins the next pause. */
    boolean tryToDesert(long nowNanos) {
        pauseTimeouts = nowNanos - limpedNanos < memoryTimeouts * timeoutNanos ? pauseTimeouts : 0;
        limpedNanos = nowNanos;
        if (nowNanos - desertedNanos < pauseTimeouts * timeoutNanos) {
            return false;
        }
        desertedNanos = nowNanos;
        pauseTimeouts = Math.clamp(GROWTH * pauseTimeouts, FIRST_TIMEOUTS, MAX_TIMEOUTS);
        return true;
    }
}
