package io.ringleader.driver;

/** Decides when a {@link Sender} warns that it cannot reach its replica: once for each outage that lasts. */
final class Outage {
    /**
     * With the timeout of 10 s, the warning comes after 4 s. The replicas of a group usually start within 4 s, and a
     * request fails only after 5 s by default.
     */
    private static final double WARNING_SHARE_OF_TIMEOUT = 0.4;

    private final long timeoutNanos;
    private boolean hasBegun;
    private boolean hasWarned;
    private long beganNanos;
    private long lastFailureNanos;

    /** @param timeoutMillis after which the sender closes a silent connection */
    Outage(int timeoutMillis) {
        timeoutNanos = timeoutMillis * 1_000_000L;
    }

    /** Records a failed attempt to reach the replica. Returns true if the sender must warn now. */
    boolean recordFailure(long attemptBeganNanos, long nowNanos) {
        // Followers send each other nothing between elections, so the replica may have been up since the last failure.
        if (!hasBegun || attemptBeganNanos - lastFailureNanos > timeoutNanos) {
            hasBegun = true;
            beganNanos = attemptBeganNanos;
        }
        lastFailureNanos = nowNanos;
        boolean mustWarn = !hasWarned && nowNanos - beganNanos >= timeoutNanos * WARNING_SHARE_OF_TIMEOUT;
        hasWarned |= mustWarn;
        return mustWarn;
    }

    void end() {
        hasBegun = false;
        hasWarned = false;
    }
}
