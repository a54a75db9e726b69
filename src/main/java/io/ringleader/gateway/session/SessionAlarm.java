package io.ringleader.gateway.session;

import io.ringleader.loop.Loop;

/** Wakes a session after a delay. A loop cannot cancel its tasks, so an alarm keeps at most one task in the loop. */
final class SessionAlarm {
    private final Loop loop;
    private final Runnable wakeSession;
    private boolean isSet;

    SessionAlarm(Loop loop, Runnable wakeSession) {
        this.loop = loop;
        this.wakeSession = wakeSession;
    }

    /** If the alarm is set already, it wakes the session earlier, and the session must set the alarm again. */
    void setUnlessSet(long delayNanos) {
        if (!isSet) {
            isSet = true;
            loop.schedule(delayNanos, () -> {
                isSet = false;
                wakeSession.run();
            });
        }
    }
}
