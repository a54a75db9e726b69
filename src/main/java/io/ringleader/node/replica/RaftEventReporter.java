package io.ringleader.node.replica;

import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Clock;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.Message;
import io.ringleader.raft.SnapshotPoint;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reports the events of this node's groups to watchers, one line per event. Commits are summed up in one line per
 * partition every {@value #COMMITS_MILLIS} ms. Without a watcher, an event costs one comparison.
 */
public final class RaftEventReporter {
    private static final int COMMITS_MILLIS = 500;

    /** Receives an event, on the raft loop. */
    public interface Listener {
        void onEvent(long wallMillis, String event);
    }

    private static final class Commits {
        long term;
        long index;
        long entries;
        long bytes;
    }

    private final Clock clock;
    private final Map<Integer, Commits> commits = new TreeMap<>();
    private long commitsDueNanos;
    /** Null if there is no watcher. */
    private Listener listener;

    RaftEventReporter(Clock clock) {
        this.clock = clock;
    }

    /** @param newListener null to stop watching */
    public void listen(Listener newListener) {
        listener = newListener;
        commits.clear();
        commitsDueNanos = clock.monotonicNanos();
    }

    void roleChanged(int partition, Effects.RoleChange change) {
        if (listener != null) {
            publish("type=role partition=" + partition + " term=" + change.term() + " role="
                    + change.role().name().toLowerCase(Locale.ROOT) + " leader=" + ServerIds.nodeOf(change.leader())
                    + " reason=\""
                    + change.reason().replace('"', '\'') + "\"");
        }
    }

    void refused(int partition, Effects.Refusal refusal) {
        if (listener != null) {
            Message request = refusal.request();
            publish("type=refusal partition=" + partition + " term=" + request.term() + " request="
                    + request.getClass().getSimpleName() + " from=" + ServerIds.nodeOf(request.from()) + " reason=\""
                    + refusal.reason() + "\"");
        }
    }

    /**
     * Reports a new snapshot of the partition.
     *
     * @param how {@code taken} if this node has made the snapshot, or {@code received} if the leader has sent it
     */
    void snapshot(int partition, SnapshotPoint point, String how) {
        if (listener != null) {
            publish("type=snapshot partition=" + partition + " term=" + point.term() + " index=" + point.index()
                    + " event=" + how);
        }
    }

    void committed(int partition, List<Entry> entries) {
        if (listener == null) {
            return;
        }
        Commits sum = commits.computeIfAbsent(partition, id -> new Commits());
        for (Entry entry : entries) {
            sum.entries++;
            sum.bytes += entry.length();
        }
        Entry last = entries.getLast();
        sum.term = last.term();
        sum.index = last.index();
    }

    /** Called at every tick of the raft loop. */
    void tick(long nowNanos) {
        if (commits.isEmpty() || nowNanos - commitsDueNanos < 0) {
            return;
        }
        commitsDueNanos = nowNanos + COMMITS_MILLIS * Clock.NANOS_PER_MILLI;
        commits.forEach((partition, sum) -> publish("type=commit partition=" + partition + " term=" + sum.term
                + " index=" + sum.index + " entries=" + sum.entries + " bytes=" + sum.bytes));
        commits.clear();
    }

    private void publish(String event) {
        listener.onEvent(clock.wallMillis(), event);
    }
}
