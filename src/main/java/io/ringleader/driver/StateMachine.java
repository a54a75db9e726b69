package io.ringleader.driver;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The state of which each replica has a copy. One thread of the {@link Replica} calls all methods, so they need no
 * locks. They may take their time, because another thread sends the heartbeats. But if a method hangs at the leader, the
 * group stops all writes after about 16 MiB of commands, and elects no other leader.
 *
 * <p>Test your machine with {@link StateMachineCheck}.
 */
public interface StateMachine {
    /**
     * Carries out a committed command, and returns the result. All replicas must get the same state, so use no clock
     * and no random numbers. Never throw: the command is in the log, and would stop each replica after each restart.
     */
    byte[] apply(byte[] command);

    /**
     * Announces the log index of the command that {@link #apply} gets next. The index of a command is the same at all
     * replicas and after a restart. Indexes grow, with gaps, so they can serve as fencing tokens.
     */
    default void beforeApply(long index) {}

    /** Answers a question, and changes nothing. An exception fails only this read. */
    byte[] query(byte[] question);

    /**
     * Writes the whole state, for a snapshot. If you wrap {@code out} in another stream, close that stream. A flush does
     * not finish a gzip stream.
     */
    void save(OutputStream out) throws IOException;

    /**
     * Replaces the whole state by what {@link #save} has written. The machine may be used: a replica that has fallen
     * behind loads the leader's snapshot. So first clear the old state.
     */
    void load(InputStream in) throws IOException;
}
