package io.ringleader.storage.wal;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Appends random records to a log, and remembers the expected state after each record. Replicas are created, deleted
 * and created again. After a crash, the log must have one of these states, but none from before the last successful
 * sync.
 */
public final class LogHistory {
    public static final int GROUPS = 4;
    private static final int TERMS = 4;

    private final Random random;
    /** The state after each call that buffered a record. The first state is the one at the start. */
    private List<Map<Integer, PersistentState>> states = new ArrayList<>(List.of(Map.of()));
    /** The position of the state that the last successful sync made durable. */
    private int acknowledged;
    /** The groups whose replica was deleted since the last sync. */
    private final Set<Integer> ending = new TreeSet<>();
    /** The groups whose deletion is durable, until the log is told to forget them. */
    private final Set<Integer> ended = new TreeSet<>();

    /**
     * The groups that have had no durable replica since the log forgot them. They have no files, but a recovery may
     * still find their deletion in an obsolete segment.
     */
    private final Set<Integer> forgotten = new TreeSet<>();

    public LogHistory(long seed) {
        random = new Random(seed);
    }

    /**
     * Continues after a start with the recovered state, which no later crash may undo.
     *
     * @param deleted the groups that the log must still forget
     */
    public void restartFrom(Map<Integer, PersistentState> recovered, Set<Integer> deleted) {
        states = new ArrayList<>(List.of(new TreeMap<>(recovered)));
        acknowledged = 0;
        ending.clear();
        ended.clear();
        ended.addAll(deleted);
        forgotten.removeAll(recovered.keySet());
    }

    int acknowledged() {
        return acknowledged;
    }

    /** All states that a recovery may find now. */
    public List<Map<Integer, PersistentState>> possible() {
        return possibleFrom(acknowledged);
    }

    List<Map<Integer, PersistentState>> possibleFrom(int first) {
        return states.subList(first, states.size());
    }

    /** The groups that a recovery must report as deleted, because their files may still exist. */
    Set<Integer> deleted() {
        Set<Integer> withFiles = new TreeSet<>(ended);
        withFiles.removeAll(forgotten);
        return withFiles;
    }

    /** Makes one random call. */
    public void step(WriteAheadLog log) throws IOException {
        int group = random.nextInt(GROUPS);
        if (!latest().containsKey(group)) {
            begin(log, group);
            return;
        }
        switch (random.nextInt(14)) {
            case 0, 1, 2 -> sync(log);
            case 3 -> hardState(log, group, random.nextInt(3));
            case 4 -> mark(log, group);
            case 5 -> overwrite(log, group);
            case 6 -> log.deleteObsoleteSegments();
            case 7 -> delete(log, group);
            case 8 -> log.prepareSpare(1 + random.nextInt(5000));
            case 9 -> log.moveToNextSegment(List.of(group, random.nextInt(GROUPS)));
            default -> append(log, group);
        }
    }

    public void sync(WriteAheadLog log) throws IOException {
        log.sync();
        acknowledged = states.size() - 1;
        ended.addAll(ending);
        forgotten.removeAll(ending);
        forgotten.removeAll(latest().keySet());
        ending.clear();
    }

    /**
     * Called if a group has no replica. Does the next of three steps: makes the deletion of the old replica durable,
     * forgets the old replica, or creates a new one.
     */
    private void begin(WriteAheadLog log, int group) throws IOException {
        if (ending.contains(group)) {
            sync(log);
        } else if (ended.remove(group)) {
            log.forget(group);
            forgotten.add(group);
        } else {
            create(log, group);
        }
    }

    void create(WriteAheadLog log, int group) {
        List<Long> voters = random.longs(random.nextInt(4)).boxed().toList();
        List<Long> next = random.longs(random.nextInt(2)).boxed().toList();
        Created created = new Created(random.nextLong(), new Configuration(random.nextInt(9), voters, next));
        log.append(group, created);
        became(group, PersistentState.of(created));
        // raise the term of the replica first, because no entry or snapshot may have a later term
        hardState(log, group, TERMS);
    }

    private void delete(WriteAheadLog log, int group) {
        log.append(group, new Deleted());
        Map<Integer, PersistentState> next = new TreeMap<>(latest());
        next.remove(group);
        states.add(next);
        ending.add(group);
    }

    private void hardState(WriteAheadLog log, int group, int laterTerms) {
        PersistentState now = latest().get(group);
        long vote = random.nextInt(4) == 0 ? HardState.NOBODY : random.nextLong();
        HardState next = new HardState(now.hardState().term() + laterTerms, vote);
        log.append(group, next);
        became(group, new PersistentState(now.server(), next, now.snapshot(), now.configuration(), now.entries()));
    }

    private void append(WriteAheadLog log, int group) {
        entry(log, group, lastIndex(latest().get(group)) + 1);
    }

    private void overwrite(WriteAheadLog log, int group) {
        PersistentState now = latest().get(group);
        entry(
                log,
                group,
                now.snapshot().index() + 1 + random.nextInt(now.entries().size() + 1));
    }

    private void entry(WriteAheadLog log, int group, long index) {
        PersistentState now = latest().get(group);
        // without zeros, so that the end of the data in a file is visible
        int length = random.nextInt(20) == 0 ? random.nextInt(3000) : random.nextInt(100);
        int offset = random.nextInt(4);
        byte[] bytes = new byte[offset + length];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (1 + random.nextInt(255));
        }
        EntryType type = EntryType.values()[random.nextInt(EntryType.values().length)];
        Entry entry = new Entry(index, 1 + random.nextInt(TERMS - 1), type, bytes, offset, length);
        log.append(group, entry);
        List<Entry> entries = new ArrayList<>(
                now.entries().subList(0, (int) (index - now.snapshot().index() - 1)));
        entries.add(entry);
        became(group, withLog(now, now.snapshot(), entries));
    }

    private void mark(WriteAheadLog log, int group) {
        PersistentState now = latest().get(group);
        List<Entry> rest = new ArrayList<>();
        SnapshotPoint mark;
        if (!now.entries().isEmpty() && random.nextInt(4) > 0) {
            int position = random.nextInt(now.entries().size());
            Entry at = now.entries().get(position);
            mark = new SnapshotPoint(at.index(), random.nextInt(4) > 0 ? at.term() : at.term() + 1);
            if (mark.term() == at.term()) {
                rest.addAll(now.entries().subList(position + 1, now.entries().size()));
            }
        } else {
            mark = new SnapshotPoint(lastIndex(now) + 1 + random.nextInt(3), 1 + random.nextInt(TERMS));
        }
        log.append(group, mark);
        became(group, withLog(now, mark, rest));
    }

    private static PersistentState withLog(PersistentState now, SnapshotPoint snapshot, List<Entry> entries) {
        return new PersistentState(now.server(), now.hardState(), snapshot, now.configuration(), entries);
    }

    /** The index of the last entry, or of the snapshot if there is no entry after it. */
    static long lastIndex(PersistentState group) {
        return group.snapshot().index() + group.entries().size();
    }

    private Map<Integer, PersistentState> latest() {
        return states.getLast();
    }

    private void became(int group, PersistentState state) {
        Map<Integer, PersistentState> next = new TreeMap<>(latest());
        next.put(group, state);
        states.add(next);
    }
}
