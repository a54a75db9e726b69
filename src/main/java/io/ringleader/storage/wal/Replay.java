package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import java.util.function.LongFunction;

/**
 * Rebuilds the state of each group from the records of the log. The log deletes its oldest segments when they are
 * obsolete, so the first entries of a group may be missing. This is correct only if a snapshot contains the missing
 * entries, and {@link #finish} checks this.
 */
final class Replay {
    private static final class Group {
        final long server;
        final Configuration configuration;
        HardState hardState = HardState.INITIAL;
        SnapshotPoint snapshot = SnapshotPoint.NONE;
        /** The index of the group's last entry at this point of the log, even if that entry is not in {@link #held}. */
        long lastIndex;
        /**
         * The entries that the replay has found and still needs, without gaps. If there are any, the last one has the
         * index {@code lastIndex}.
         */
        final HeldEntries held = new HeldEntries();

        String lastFile;
        int lastOffset;

        /**
         * Creates the group from the record {@code CREATED} of its replica. The record contains the id of the server
         * and the first configuration of the replica.
         */
        Group(ByteBuffer file, int at) {
            byte[] payload = RecordFormat.payload(file, at);
            server = RecordFormat.index(file, at);
            configuration = Configuration.decode(payload, 0, payload.length);
        }

        /** Creates a group of which only a snapshot file is left. */
        Group() {
            server = Long.MAX_VALUE; // no voter has this id
            configuration = Configuration.NONE;
        }

        /** Keeps only the entries that continue the snapshot without a gap. */
        void startAtSnapshot() {
            long position = snapshot.index() - held.firstIndex();
            boolean isHeld = position >= 0 && position < held.size();
            if (isHeld ? held.get((int) position).term() == snapshot.term() : position == -1) {
                held.discardTo(snapshot.index());
            } else {
                held.truncateFrom(0);
            }
            lastIndex = snapshot.index() + held.size();
        }

        /** Whether the replay has read neither an entry nor a snapshot point of the group yet. */
        boolean isNew() {
            return snapshot.index() == 0 && lastIndex == 0;
        }
    }

    private final IntToLongFunction notLoaded;
    private final Map<Integer, Group> groups = new TreeMap<>();
    private final Set<Integer> deleted = new TreeSet<>();
    private long records;

    /** @param notLoaded see {@link WriteAheadLog#open} */
    Replay(IntToLongFunction notLoaded) {
        this.notLoaded = notLoaded;
    }

    long records() {
        return records;
    }

    /** Replays the present record of the scan. */
    void record(SegmentScan scan, long segment, String name) throws DamagedFileException {
        ByteBuffer file = scan.bytes();
        int at = scan.at();
        records++;
        byte type = RecordFormat.type(file, at);
        if (type == RecordFormat.SEAL) {
            return;
        }
        int number = RecordFormat.group(file, at);
        if (type == RecordFormat.DELETED) {
            groups.remove(number);
            deleted.add(number);
            return;
        }
        if (type == RecordFormat.CREATED) {
            // each new segment begins with a copy of this record, so the replica may be known already
            groups.computeIfAbsent(number, unknown -> new Group(file, at));
            deleted.remove(number);
        }
        Group group = groups.get(number);
        if (group == null) {
            throw DamagedFileException.ofLog(
                    name,
                    scan.offset(),
                    "Here is a record of group " + number + ", and none before it says that a replica was created.");
        }
        group.lastFile = name;
        group.lastOffset = scan.offset();
        switch (type) {
            case RecordFormat.CREATED -> {}
            case RecordFormat.HARD_STATE ->
                group.hardState = new HardState(RecordFormat.term(file, at), RecordFormat.index(file, at));
            case RecordFormat.ENTRY -> entry(group, number, file, at, segment, name);
            case RecordFormat.SNAPSHOT_POINT -> snapshotPoint(group, number, file, at, name);
            default -> throw new IllegalStateException("A record of type " + type + " passed for valid.");
        }
    }

    private void entry(Group group, int number, ByteBuffer file, int at, long segment, String name)
            throws DamagedFileException {
        long index = RecordFormat.index(file, at);
        long term = RecordFormat.term(file, at);
        EntryType type = EntryType.ofCode(RecordFormat.entryType(file, at));
        boolean isLoaded = type == EntryType.CONFIGURATION || index > notLoaded.applyAsLong(number);
        Entry entry = isLoaded
                ? new Entry(index, term, type, RecordFormat.payload(file, at))
                : Entry.onDisk(index, term, type, RecordFormat.length(file, at));
        if (index > group.lastIndex + 1 || index <= group.snapshot.index()) {
            throw DamagedFileException.ofLog(
                    name,
                    group.lastOffset,
                    "Group " + number + " has a snapshot up to index " + group.snapshot.index()
                            + " and entries up to index " + group.lastIndex + ", and here is its entry " + index
                            + ": entries between are missing.");
        }
        if (index <= group.lastIndex) {
            group.held.truncateFrom(index);
        }
        group.held.add(entry, EntryPlaces.place(segment, group.lastOffset));
        group.lastIndex = index;
    }

    private static void snapshotPoint(Group group, int number, ByteBuffer file, int at, String name)
            throws DamagedFileException {
        long index = RecordFormat.index(file, at);
        long lastIndex =
                RecordFormat.length(file, at) == Long.BYTES ? file.getLong(at + RecordFormat.HEADER_BYTES) : -1;
        boolean plausible = lastIndex >= index && index >= group.snapshot.index();
        // A snapshot point contains the last index of the group's log. This must be the last index that the replay has
        // read, or the index of the snapshot point itself. There is nothing to compare if the replay has read neither
        // an entry nor a snapshot point of the group yet, for example because the log has deleted the older segments.
        boolean fits = group.isNew() || lastIndex == index || lastIndex == group.lastIndex;
        if (!plausible || !fits) {
            throw DamagedFileException.ofLog(
                    name,
                    group.lastOffset,
                    "Group " + number + " has a snapshot up to index " + group.snapshot.index()
                            + " and entries up to index "
                            + group.lastIndex + ", and here is a snapshot mark at index " + index
                            + " that keeps entries up to index " + lastIndex + ".");
        }
        if (lastIndex == index) {
            group.held.truncateFrom(0);
        } else {
            group.held.discardTo(index);
        }
        group.snapshot = new SnapshotPoint(index, RecordFormat.term(file, at));
        group.lastIndex = lastIndex;
    }

    /**
     * Called before {@link #finish} if damage hides the remaining records. The points of the newest snapshots may be
     * among these records, so the snapshot files take their place.
     */
    void endEarly(Collection<SnapshotId> files) {
        for (SnapshotId file : files) {
            deleted.remove(file.group());
            Group group = groups.computeIfAbsent(file.group(), unknown -> new Group());
            group.snapshot = file.point().index() > group.snapshot.index() ? file.point() : group.snapshot;
        }
        groups.values().forEach(Group::startAtSnapshot);
    }

    /** Returns 0 if the group is unknown. */
    long lastIndex(int group) {
        return groups.containsKey(group) ? groups.get(group).lastIndex : 0;
    }

    /** The groups whose last record says that their replica was deleted. */
    Set<Integer> deleted() {
        return deleted;
    }

    /**
     * Called after the last record. Checks that the entries of each group begin directly after its snapshot, and
     * returns the state of each group.
     *
     * @param logs receives the {@link GroupLog} of each group
     * @param nameOf returns the name of a segment, for errors
     */
    Map<Integer, PersistentState> finish(Map<Integer, GroupLog> logs, LongFunction<String> nameOf) throws IOException {
        Map<Integer, PersistentState> loaded = new TreeMap<>();
        for (Map.Entry<Integer, Group> each : groups.entrySet()) {
            int number = each.getKey();
            Group group = each.getValue();
            long firstHeld = group.held.isEmpty() ? group.lastIndex + 1 : group.held.firstIndex();
            if (firstHeld != group.snapshot.index() + 1) {
                long first = group.held.isEmpty() ? 0 : group.held.placeOf(0);
                throw DamagedFileException.ofLog(
                        first == 0 ? group.lastFile : nameOf.apply(EntryPlaces.segmentOf(first)),
                        first == 0 ? group.lastOffset : EntryPlaces.offsetOf(first),
                        "Group " + number + " has a snapshot up to index " + group.snapshot.index()
                                + ", and its entries from there to index " + (firstHeld - 1)
                                + " are missing: segments are gone that are still needed.");
            }
            PersistentState found =
                    new PersistentState(group.server, group.hardState, group.snapshot, group.configuration, group.held);
            require(
                    group.lastIndex == group.snapshot.index() + group.held.size(),
                    "a replay keeps all entries after the snapshot");
            require(!deleted.contains(number), "a deleted replica does not start");
            loaded.put(number, found);
            logs.put(number, GroupLog.restored(number, found, group.held));
        }
        deleted.forEach(number -> logs.put(number, GroupLog.deleted(number)));
        return loaded;
    }
}
