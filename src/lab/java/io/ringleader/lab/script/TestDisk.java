package io.ringleader.lab.script;

import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.InvariantViolation;
import io.ringleader.raft.Message;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.SnapshotPoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The disk of one node under test. Writes become durable in their order, when the test says so. A message that waits
 * for the disk is released as soon as all earlier writes are durable. A crash loses what is not durable.
 */
public final class TestDisk {
    private sealed interface Step {}

    private record Write(Durable durable) implements Step {}

    private record Release(Message message) implements Step {}

    private final ArrayDeque<Step> steps = new ArrayDeque<>();
    private HardState hardState = HardState.INITIAL;
    private SnapshotPoint snapshot = SnapshotPoint.NONE;
    private final TreeMap<Long, Entry> entries = new TreeMap<>();
    /**
     * All entries that were ever written, by index and term. A leader may still send entries from before its snapshot.
     */
    private final Map<SnapshotPoint, Entry> written = new HashMap<>();

    private final Created created;

    /** Creates the disk of a replica. The record {@code created} is durable from the beginning. */
    TestDisk(Created created) {
        this.created = created;
    }

    void write(Durable durable) {
        steps.add(new Write(durable));
        keep(durable);
    }

    private void keep(Durable durable) {
        if (durable instanceof Entry entry) {
            written.put(new SnapshotPoint(entry.index(), entry.term()), entry);
        }
    }

    /** Reads the payload back if Raft has released it from memory. */
    public Entry withPayload(Entry entry) {
        return entry.isInMemory() ? entry : written.get(new SnapshotPoint(entry.index(), entry.term()));
    }

    AppendEntries withPayloads(AppendEntries message) {
        return message.with(message.entries().stream().map(this::withPayload).toList());
    }

    void hold(Message message) {
        steps.add(new Release(message));
    }

    boolean isIdle() {
        return steps.isEmpty();
    }

    public boolean hasPendingWrites() {
        return waitingWrites() > 0;
    }

    public long waitingWrites() {
        return steps.stream().filter(Write.class::isInstance).count();
    }

    /**
     * Completes the oldest writes, at most {@code writes} of them. Releases the messages that wait for no other write.
     */
    void complete(int writes, Consumer<Durable> durable, Consumer<Message> released) {
        int left = writes;
        while (!steps.isEmpty()) {
            if (steps.peek() instanceof Write write) {
                if (left == 0) {
                    return;
                }
                left--;
                steps.poll();
                store(write.durable());
                durable.accept(write.durable());
            } else if (steps.poll() instanceof Release release) {
                released.accept(release.message());
            }
        }
    }

    /**
     * Loses everything that is not durable. Before that, the oldest {@code writesThatMadeIt} pending writes reach the
     * disk.
     */
    void crash(int writesThatMadeIt) {
        complete(writesThatMadeIt, durable -> {}, message -> {});
        steps.clear();
    }

    void store(Durable durable) {
        keep(durable);
        switch (durable) {
            case HardState state -> hardState = state;
            case SnapshotPoint point -> {
                Entry last = entries.get(point.index());
                if (last != null && last.term() == point.term()) {
                    entries.headMap(point.index(), true).clear();
                } else {
                    entries.clear();
                }
                snapshot = point;
            }
            case Entry entry -> {
                if (entry.index() > lastIndex() + 1 || entry.index() <= snapshot.index()) {
                    throw new InvariantViolation("Entry " + entry + " leaves a gap in a log on disk of " + snapshot
                            + ".." + lastIndex() + " or is in its snapshot.");
                }
                entries.tailMap(entry.index(), true).clear();
                entries.put(entry.index(), entry);
            }
            case Created _, Deleted _ -> {}
        }
    }

    public Created created() {
        return created;
    }

    public HardState hardState() {
        return hardState;
    }

    public SnapshotPoint snapshot() {
        return snapshot;
    }

    public List<Entry> entries() {
        return new ArrayList<>(entries.values());
    }

    public long lastIndex() {
        return entries.isEmpty() ? snapshot.index() : entries.lastKey();
    }

    /** Whether a restart now would find this entry, in the log or in the snapshot. */
    public boolean has(long index, long term) {
        Entry entry = entries.get(index);
        return index <= snapshot.index() || (entry != null && entry.term() == term);
    }
}
