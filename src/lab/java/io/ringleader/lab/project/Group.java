package io.ringleader.lab.project;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Three servers that agree on a log, in simulated time. At first, all servers are down. */
public interface Group {
    List<Integer> IDS = List.of(1, 2, 3);

    /** Starts a server that is down. */
    void start(int id);

    /** Crashes a server that is up. */
    void crash(int id);

    /** Cuts one server off from the other two, and mends all other links. The id 0 cuts no server off. */
    void isolate(int id);

    /** Decides whether the servers' messages are lost, duplicated and reordered. */
    void setFaults(boolean on);

    void passMillisecond();

    /** A leader that is cut off may not know that it has been replaced. */
    boolean isLeader(int id);

    /** Returns whether a leader has so many uncommitted entries that it should get no more commands. */
    boolean isBusy(int id);

    int term(int id);

    /** Gives a command to a leader. The command may never be committed. */
    void propose(int id, String command);

    /** Is at least the index of the snapshot. */
    int commitIndex(int id);

    /** Returns the command of an entry up to the commit index. A no-op has the empty command. */
    String command(int id, int index);

    int snapshotIndex(int id);

    String snapshot(int id);

    /** Replaces the entries up to a committed index by a snapshot. */
    void compact(int id, int index, String state);

    /** Writes the picture of the run so far, and returns whether this kind of group has pictures. */
    boolean draw(String title, Optional<String> mistake, Path file) throws IOException;
}
