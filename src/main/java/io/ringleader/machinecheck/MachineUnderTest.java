package io.ringleader.machinecheck;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** What the search does with a user's {@code StateMachine}. */
public interface MachineUnderTest {
    void beforeApply(long index);

    byte[] apply(byte[] command);

    byte[] query(byte[] question);

    void save(OutputStream out) throws IOException;

    void load(InputStream in) throws IOException;

    /** Returns the user's own object. */
    Object original();
}
