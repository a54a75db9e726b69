package io.ringleader.lab.example;

/** The state of which each replica has a copy. Only the thread of the {@link Replica} calls these methods. */
interface StateMachine {
    /**
     * Carries out a committed command, and returns the result. All replicas must get the same state, so use no clock
     * and no random numbers. Never throw: the command is in the log, and would stop each replica after each restart.
     */
    String apply(String command);

    /** Answers a question, and changes nothing. */
    String query(String question);

    /** Returns the whole state, for a snapshot. */
    byte[] save();

    /** Replaces the whole state by a result of {@link #save}. */
    void load(byte[] saved);
}
