package io.ringleader.lab.movejudge;

/** What a student's applier sees of one server of a Raft group. */
public interface Raft {
    /** A leader that is cut off may not know that it has been replaced. */
    boolean isLeader();

    int term();

    /** Only at a leader. The command must not be empty. It is committed once, or never. */
    void propose(String command);

    /** Is at least the index of the snapshot. */
    int commitIndex();

    /** Takes an index after the snapshot, up to the commit index. A no-op has the empty command. */
    String command(int index);

    /** Returns the index of the last entry that the snapshot replaces, or 0. */
    int snapshotIndex();

    /** Returns the state that some server of the group has passed to {@link #compact}. */
    String snapshot();

    /** Replaces the entries up to a committed index by the state after them. */
    void compact(int index, String state);
}
