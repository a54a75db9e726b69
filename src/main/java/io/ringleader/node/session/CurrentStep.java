package io.ringleader.node.session;

/** The present step of a connection, as a run or an interactive transaction sees it. Commands are named by their numbers. */
interface CurrentStep {
    /** Lets the session continue. Called after each event that may have made a reply or a command ready. */
    void proceed();

    /** Ends this step before the command, so that the step no longer grows. Forgets the results from this command on. */
    void endAt(long number);

    /** Sets the result of a command that the router has not executed. Does nothing if the command is gone. */
    void setResult(long number, byte[] result);

    /** Answers the command with an error. */
    void fail(long number, boolean write, String reason, boolean uncertain);

    /**
     * Claims room for the result of a command between {@code begin} and {@code commit}.
     *
     * @param valueBytes the largest size that a value in this result can have
     */
    boolean hasRoomInTransaction(long number, long valueBytes);

    /** Returns whether the command must be neither begun nor repeated. */
    boolean hasGivenUp(long number);

    /** Returns whether other clients wait for memory for their commands. */
    boolean doOthersWaitForCommands();
}
