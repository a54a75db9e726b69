package io.ringleader.lab.spec;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Checks the {@link Properties} on any implementation of Raft with fixed voters and without snapshots. Unlike {@link
 * TraceValidator}, this class sees only the states of the servers, and does not prescribe their actions.
 */
public final class PropertyChecker {
    /** The persistent state of Figure 2, in memory or on disk. */
    public record Persistent(HardState hardState, List<Entry> log) {}

    private final Map<Long, Server> servers = new TreeMap<>();
    private final History history = new History();
    private final Configuration voters;

    /** Begins with empty servers, whose ids are 1 to {@code size}. */
    public PropertyChecker(int size) {
        voters = new Configuration(0, LongStream.rangeClosed(1, size).boxed().toList());
        Disk empty = new Disk(HardState.INITIAL, log(List.of()), List.of());
        voters.voters().forEach(id -> servers.put(id, Server.restarted(id, empty)));
        history.trust(empty.log());
    }

    /** The server loses everything that is not on its disk. */
    public void crash(long id) {
        servers.put(id, Server.restarted(id, servers.get(id).disk()));
    }

    /**
     * Checks the state of a server after a step.
     *
     * @throws SpecViolation if a property does not hold
     */
    public void step(long id, Role role, Persistent memory, Persistent disk, long commitIndex) {
        Server before = servers.get(id).with(new Disk(disk.hardState(), log(disk.log()), List.of()));
        Server after = before.inTerm(
                        memory.hardState().term(), memory.hardState().votedFor())
                .as(role, HardState.NOBODY)
                .with(log(memory.log()))
                .committedTo(commitIndex);
        Properties.oneVotePerTerm(after, history);
        if (before.isLeader() && !after.isLeader() && before.log().sameAs(after.log())) {
            // A leader may commit entries and then step down within one step.
            check(before.committedTo(commitIndex));
        }
        check(after);
    }

    private void check(Server after) {
        boolean isFirstToCommit = after.commitIndex() > history.committedIndex();
        Server before = servers.put(after.id(), after);
        Properties.checkExceptOwnTerm(before, after, servers.values(), history);
        // §5.4.2 also allows a leader to commit an older entry "if that entry is stored on every server".
        if (isFirstToCommit && !isOnEveryDisk(after.log().entry(after.commitIndex()))) {
            Properties.commitmentByOwnTerm(after);
        }
    }

    private boolean isOnEveryDisk(Entry entry) {
        return servers.values().stream().allMatch(server -> server.disk().holds(entry));
    }

    private Log log(List<Entry> entries) {
        return Log.of(SnapshotPoint.NONE, voters, entries);
    }
}
