package io.ringleader.lab.spec;

import io.ringleader.raft.Entry;
import io.ringleader.raft.Message;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.AppendReply;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.SnapshotPoint;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The messages that were sent. A message stays in the set after it has arrived, because the network may deliver it
 * again at any time.
 *
 * <p>To limit its memory, the set remembers only the latest messages. After it has forgotten a message, it accepts
 * every message, because it no longer knows which messages were sent.
 */
final class MessageSet {
    private static final int REMEMBERED = 1 << 13;

    /**
     * An AppendEntries with only the terms of its entries. {@link Properties#logMatching} checks the contents of the
     * entries.
     */
    private record Append(
            long from, long to, long term, long prevIndex, long prevTerm, long commit, List<Long> terms) {}

    private record Refusal(long from, long to, long term, long rejectedIndex) {}

    private record Snapshot(long from, long to, long term, SnapshotPoint point) {}

    private final Set<Object> sent = new LinkedHashSet<>();
    private boolean forgotten;

    void add(Message message) {
        add(key(message));
    }

    void addSnapshot(long from, long to, long term, SnapshotPoint point) {
        add(new Snapshot(from, to, term, point));
    }

    private void add(Object key) {
        if (sent.add(key) && sent.size() > REMEMBERED) {
            sent.remove(sent.iterator().next());
            forgotten = true;
        }
    }

    boolean mayArrive(Message message) {
        return forgotten || sent.contains(key(message));
    }

    /**
     * Returns whether two messages are equal. Ignores one field: if a follower refuses entries, it suggests an index
     * from which the leader should try again. This index does not matter for safety.
     */
    static boolean same(Message a, Message b) {
        return a.getClass() == b.getClass() && key(a).equals(key(b));
    }

    private static Object key(Message message) {
        if (message instanceof AppendEntries m) {
            Long[] terms = new Long[m.entries().size()];
            int i = 0;
            for (Entry entry : m.entries()) {
                terms[i++] = entry.term();
            }
            return new Append(
                    m.from(),
                    m.to(),
                    m.term(),
                    m.prevLogIndex(),
                    m.prevLogTerm(),
                    m.leaderCommit(),
                    Arrays.asList(terms));
        } else if (message instanceof AppendReply m && !m.success()) {
            return new Refusal(m.from(), m.to(), m.term(), m.rejectedIndex());
        } else if (message instanceof InstallSnapshot m) {
            return new Snapshot(m.from(), m.to(), m.term(), m.snapshot());
        }
        return message;
    }
}
