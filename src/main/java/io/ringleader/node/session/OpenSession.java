package io.ringleader.node.session;

import io.ringleader.budget.Budget;

/** What the classes that manage all connections of a node can do with a {@link ClientSession}. */
public interface OpenSession extends StopDetector.Client {
    SessionState state();

    /**
     * Closes the connection once all commands are answered, for example because the node stops or the client is idle.
     *
     * @param atOnce whether to stop reading now. Otherwise commands that arrive before the last reply are still served
     */
    void end(boolean atOnce);

    /** Reads no more commands, and closes the connection after this last reply. */
    void dismiss(byte[] reply);

    /** Called while other clients wait for this budget. */
    void yieldMemory(long nowNanos, Budget budget);
}
