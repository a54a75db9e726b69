package io.ringleader.budget;

/**
 * Notices that the other end of a connection holds memory without making progress, because it does not read its replies
 * or does not finish its request. A trickle does not count as progress.
 */
public final class Pace {
    private static final long PROGRESS_BYTES = 16 << 10;

    private boolean isWatching;
    private long sinceNanos;
    private long sinceBytes;

    /** Called when the other end has finished, or when it is not the other end that has to act. */
    public void reset() {
        isWatching = false;
    }

    /**
     * Returns whether the other end has made no progress for two fifths of the budget's maximum wait. So a waiter of the
     * budget can still be served in time after this connection was closed.
     *
     * @param movedBytes how many bytes the other end has read or sent since the connection was opened
     */
    public boolean checkStalled(long movedBytes, long nowNanos, Budget budget) {
        if (!isWatching || movedBytes - sinceBytes >= PROGRESS_BYTES) {
            isWatching = true;
            sinceNanos = nowNanos;
            sinceBytes = movedBytes;
        }
        return nowNanos - sinceNanos >= budget.maxWaitNanos() * 2 / 5;
    }
}
