package io.ringleader.lab.movejudge;

/** The replicated state of one group, at one server. */
public interface Machine {
    /** Executes the command of a committed entry, which may also be a read. Returns the reply. */
    String apply(long index, String command);

    /** Answers a read from the state as it is now, however old that is. Changes nothing. */
    String read(String command);

    /** Returns the whole state. Changes nothing. */
    String save();

    /** Replaces the whole state by a saved state. */
    void load(String state);
}
