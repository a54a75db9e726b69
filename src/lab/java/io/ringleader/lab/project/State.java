package io.ringleader.lab.project;

import io.ringleader.lab.project.Rules.Entry;
import io.ringleader.raft.Role;
import java.util.List;

/**
 * What the judge sees of a server between two calls.
 *
 * @param commitIndex the highest commit index since the server has started. The rule for followers in Figure 2 can
 *     lower the index, which does no harm
 */
record State(Role role, Persistent memory, Persistent disk, int commitIndex) {
    static final State EMPTY = restarted(new Persistent(0, Server.NOBODY, List.of(), Snapshot.NONE));

    /** The persistent state of Figure 2. The log includes the entries of the snapshot. */
    record Persistent(int term, int votedFor, List<Entry> log, Snapshot snapshot) {}

    static State restarted(Persistent disk) {
        return new State(Role.FOLLOWER, disk, disk, 0);
    }

    int term() {
        return memory.term();
    }

    List<Entry> log() {
        return memory.log();
    }

    Snapshot snapshot() {
        return memory.snapshot();
    }

    boolean isLeader() {
        return role == Role.LEADER;
    }

    /** Returns the index up to which both logs are equal. */
    int commonIndex(List<Entry> other) {
        int index = 0;
        while (index < Math.min(log().size(), other.size()) && log().get(index).equals(other.get(index))) {
            index++;
        }
        return index;
    }
}
