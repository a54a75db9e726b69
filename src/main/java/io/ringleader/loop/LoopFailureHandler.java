package io.ringleader.loop;

/**
 * Is notified when a loop has stopped because a task threw an exception. The whole node then stops, because its state
 * may be half changed.
 */
@FunctionalInterface
public interface LoopFailureHandler {
    /**
     * Called once, on the thread of the loop that failed, after its last task. The loop logs nothing, because logging may
     * fail, too. So the handler must log the cause, and must stop the node even if logging fails.
     */
    void onLoopFailure(String loopName, Throwable cause);
}
