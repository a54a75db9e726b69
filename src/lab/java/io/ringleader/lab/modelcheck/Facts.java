package io.ringleader.lab.modelcheck;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.raft.Role;
import io.ringleader.raft.SnapshotPoint;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What the model checker knows about the state of a node.
 *
 * @param status the status that the node reports; null if it is not up
 * @param log entries in memory, after {@code base}
 * @param configurations the configurations in this log. The key is the index from which a configuration is in use, and
 *     the first key is the index of the base
 * @param batchesWaiting whether writes wait for the disk
 * @param writesWaiting the number of writes that a crash may lose
 */
record Facts(
        Life life,
        long term,
        Role role,
        ReplicaStatus status,
        long commitIndex,
        SnapshotPoint base,
        SnapshotPoint snapshot,
        List<Entry> log,
        NavigableMap<Long, Configuration> configurations,
        StableStorage disk,
        boolean batchesWaiting,
        int writesWaiting) {
    enum Life {
        UP,
        DOWN,
        /** Its disk was lost. */
        LOST,
        /** The server was notified of its removal, and has deleted itself. */
        REMOVED
    }

    /** @param voting the voters at the base */
    static NavigableMap<Long, Configuration> configurations(SnapshotPoint base, Configuration voting, List<Entry> log) {
        NavigableMap<Long, Configuration> found = new TreeMap<>();
        found.put(base.index(), voting);
        for (Entry entry : log) {
            if (entry.type() == EntryType.CONFIGURATION) {
                found.put(entry.index(), Configuration.decode(entry.bytes(), entry.offset(), entry.length()));
            }
        }
        return found;
    }

    boolean up() {
        return life == Life.UP;
    }

    /** Whether the server never comes back. */
    boolean gone() {
        return life == Life.LOST || life == Life.REMOVED;
    }

    boolean isLeader() {
        return up() && role == Role.LEADER;
    }

    /** The newest configuration that the node knows. */
    Configuration configuration() {
        return configurations.lastEntry().getValue();
    }

    /** Returns the configuration at the index, and all later configurations in this log. */
    List<Configuration> configurationsFrom(long index) {
        return List.copyOf(
                configurations.tailMap(configurations.floorKey(index), true).values());
    }

    long lastIndex() {
        return base.index() + log.size();
    }

    /** Returns the term of the entry at this index. The index may also be the index of the base. */
    long termAt(long index) {
        return index == base.index()
                ? base.term()
                : log.get((int) (index - base.index() - 1)).term();
    }

    @Override
    public String toString() {
        return switch (life) {
            case UP ->
                role + " of term " + term + ", log " + (base.index() > 0 ? base + " |" : "|") + words(log)
                        + ", commit " + commitIndex
                        + (writesWaiting > 0 ? ", " + writesWaiting + " writes waiting" : "");
            case DOWN -> "down; on disk: " + disk;
            case LOST -> "lost";
            case REMOVED -> "deleted";
        };
    }

    /** The terms of the entries, and the configurations among them. */
    private String words(List<Entry> entries) {
        StringBuilder text = new StringBuilder();
        for (Entry entry : entries) {
            text.append(' ').append(entry.term());
            if (entry.type() == EntryType.CONFIGURATION) {
                text.append(':').append(configurations.get(entry.index()));
            }
        }
        return text.toString();
    }
}
