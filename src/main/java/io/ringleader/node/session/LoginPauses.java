package io.ringleader.node.session;

/**
 * Decides how long the reply to a wrong password is delayed. On each connection, each delay is twice as long as the
 * previous one, up to a limit.
 */
final class LoginPauses {
    private static final long FIRST_PAUSE_NANOS = 200_000_000L;
    private static final int DOUBLINGS_MAX = 5;

    private boolean paused;
    private int failures;

    boolean isPaused() {
        return paused;
    }

    /** Called when a login has failed. Returns how many nanoseconds to wait before the reply. */
    long begin() {
        paused = true;
        return FIRST_PAUSE_NANOS << Math.min(failures++, DOUBLINGS_MAX);
    }

    void end() {
        paused = false;
    }
}
