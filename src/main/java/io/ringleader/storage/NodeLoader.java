package io.ringleader.storage;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.DataDirectoryException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.disk.ReadOnlyDisk;
import io.ringleader.storage.snapshot.CorruptSnapshotException;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Opens all data of a node. For each group, it compares the newest snapshot file with the last {@link SnapshotPoint} of
 * the group in the log. The entries up to this point are in a snapshot.
 *
 * <pre>
 * newest file      point in the log   decision
 * none             none               the replica starts from its first entry
 * at the point     the point          the replica starts from the snapshot
 * after the point  any or none        the replica starts from the snapshot: the node stopped before it wrote the point.
 *                                     The point is buffered now, so that it comes before all later records
 * before the point,
 * or none          the point          refuse to start: the missing file had entries that are nowhere else
 * of a later term than the log has    refuse to start: the node syncs a term before it writes a snapshot of this term,
 *                                     so the end of the log is lost
 * any              group unknown      refuse to start: the log had records of this group, and they are lost. Among them
 *                                     are the votes of the replica
 * any              replica deleted    delete all files of the group, and forget the group: the node stopped before it
 *                                     could do so
 * </pre>
 *
 * "Refuse to start" means that {@link #open} throws an exception. If the other nodes have enough replicas, the caller
 * may then set the damaged data aside ({@link DamagedFiles}), and start the node without this data.
 *
 * <p><b>When a replica ends and another replica of the same group begins, callers must keep this order:</b>
 * <ol>
 *   <li>{@link WriteAheadLog#sync} has made {@link Deleted} durable in the log.
 *   <li>{@link SnapshotFiles#deleteAll} has returned. So no file of the old replica can be mistaken for a file of the
 *       new replica.
 *   <li>{@link WriteAheadLog#forget} has returned. Only now does the log accept {@link Created} for the group.
 * </ol>
 *
 * If the node crashes before step 1 is complete, it may still have the old replica when it starts again. If it crashes
 * later, it has no replica of the group until {@code Created} is durable.
 */
public final class NodeLoader {

    public static final String SNAPSHOT_DIRECTORY = "snapshots";

    /**
     * @param log ready for new records; it may have buffered snapshot points, which the next sync writes
     * @param snapshots the snapshot files
     * @param groups the state from which Raft starts, by the number of the group. If the group has a snapshot, the
     *     caller must also load the state machine from the snapshot file
     * @param summary one line for the node's log
     */
    public record Loaded(
            WriteAheadLog log, SnapshotFiles snapshots, Map<Integer, PersistentState> groups, String summary) {}

    /**
     * The replicas that a stopped node still has on disk, both undamaged and damaged.
     *
     * @param groups the undamaged replicas, by the number of the group
     * @param damaged the replicas whose snapshot is damaged or missing, by the number of the group. The exception says
     *     what is wrong with the snapshot
     * @param log only for {@link WriteAheadLog#locate}: it finds the payloads of the entries, which are not in memory
     * @param lostEnd see {@link WriteAheadLog.Opened}
     */
    public record Seen(
            ClusterFile cluster,
            WriteAheadLog log,
            SnapshotFiles snapshots,
            Map<Integer, PersistentState> groups,
            Map<Integer, CorruptSnapshotException> damaged,
            Optional<DamagedFileException> lostEnd) {
        /** Called when a caller finds that the snapshot of the replica cannot be used. */
        public void onDamaged(int group, CorruptSnapshotException damage) {
            groups.remove(group);
            damaged.put(group, damage);
        }
    }

    /** The options for a log that gets only a few records. */
    private static final WriteAheadLog.Options SMALL = new WriteAheadLog.Options(1 << 20, 1 << 20);

    private NodeLoader() {}

    /**
     * Reads the data of a stopped node, and changes no file. Checks all snapshots completely. Unlike {@link #open},
     * returns the remaining data if some snapshots are damaged or if the end of the log is lost.
     *
     * @throws DamagedFileException if the log is damaged in another way, or if the file {@code cluster} is damaged
     */
    public static Seen inspect(Disk disk) throws IOException {
        return inspect(disk, false);
    }

    /** @param upToDamage whether any damage in the log counts as a lost end */
    public static Seen inspect(Disk disk, boolean upToDamage) throws IOException {
        ClusterFile cluster = ClusterFile.read(disk)
                .orElseThrow(() -> new DataDirectoryException("There is no data in " + disk.describe("") + "."));
        ReadOnlyDisk untouched = new ReadOnlyDisk(disk);
        SnapshotFiles snapshots = new SnapshotFiles(untouched, SNAPSHOT_DIRECTORY, 1 << 16);
        try {
            return inspect(untouched, cluster, snapshots);
        } catch (DamagedFileException e) {
            if (!upToDamage) {
                throw e;
            }
            return inspect(
                    untouched,
                    cluster,
                    snapshots,
                    WriteAheadLog.openUpToDamage(
                            untouched,
                            WriteAheadLog.DIRECTORY,
                            SMALL,
                            snapshots.newest().values(),
                            e));
        }
    }

    /** @param disk a disk that refuses changes */
    public static Seen inspect(Disk disk, ClusterFile cluster, SnapshotFiles snapshots) throws IOException {
        return inspect(disk, cluster, snapshots, openLog(disk, SMALL, snapshots, new SplittableRandom(0)));
    }

    private static Seen inspect(Disk disk, ClusterFile cluster, SnapshotFiles snapshots, WriteAheadLog.Opened found)
            throws IOException {
        Map<Integer, SnapshotId> newest = snapshots.newest();
        Map<Integer, PersistentState> groups = new TreeMap<>();
        Map<Integer, CorruptSnapshotException> damaged = new TreeMap<>();
        for (Map.Entry<Integer, PersistentState> each : found.groups().entrySet()) {
            int number = each.getKey();
            SnapshotId file = newest.get(number);
            try {
                if (file != null) {
                    snapshots.verify(file);
                }
                groups.put(number, replica(disk, snapshots, found.log(), number, each.getValue(), file));
            } catch (CorruptSnapshotException e) {
                damaged.put(number, e);
            }
        }
        return new Seen(cluster, found.log(), snapshots, groups, damaged, found.lostEnd());
    }

    /**
     * Opens the data of a node. Read the {@link ClusterFile} first, because it distinguishes a new node from a node
     * that has lost its data.
     *
     * @param disk the data directory
     * @param options of the log
     * @param snapshotBlockBytes see {@link SnapshotFiles}
     * @param saltSource see {@link WriteAheadLog#open}
     * @throws DamagedFileException if the log is damaged or a part of it is missing: then all replicas of the node have
     *     lost data
     * @throws CorruptSnapshotException if a needed snapshot is damaged or missing, and the log is undamaged: then one
     *     replica has lost data
     * @throws OtherReleaseException if a file has another format; nothing is lost
     * @throws IOException if the disk fails; perhaps nothing is lost
     */
    public static Loaded open(
            Disk disk, WriteAheadLog.Options options, int snapshotBlockBytes, RandomGenerator saltSource)
            throws IOException {
        SnapshotFiles snapshots = new SnapshotFiles(disk, SNAPSHOT_DIRECTORY, snapshotBlockBytes);
        WriteAheadLog.Opened found = openLog(disk, options, snapshots, saltSource);
        if (found.lostEnd().isPresent()) {
            throw found.lostEnd().get();
        }
        for (int group : found.deleted()) {
            snapshots.deleteAll(group);
            found.log().forget(group);
        }
        Map<Integer, SnapshotId> newest = new TreeMap<>();
        snapshots.scan().forEach(id -> newest.put(id.group(), id));
        Map<Integer, PersistentState> groups = new TreeMap<>();
        for (Map.Entry<Integer, PersistentState> each : found.groups().entrySet()) {
            int number = each.getKey();
            groups.put(number, replica(disk, snapshots, found.log(), number, each.getValue(), newest.get(number)));
        }
        require(groups.keySet().containsAll(newest.keySet()), "no snapshot outlives its replica");
        String summary = found.summary() + "; " + newest.size() + " snapshots";
        return new Loaded(found.log(), snapshots, groups, summary);
    }

    /**
     * Records durably that the replicas of these groups have ended. After that, the node does not need their snapshots,
     * terms, votes and entries.
     *
     * @throws DiskFullException if there is no space; then nothing has changed
     */
    static void endReplicas(Disk disk, Set<Integer> groups, RandomGenerator saltSource) throws IOException {
        WriteAheadLog.Opened found = openLog(disk, SMALL, saltSource);
        try (WriteAheadLog log = found.log()) {
            for (int group : groups) {
                if (found.groups().containsKey(group)) {
                    log.append(group, new Deleted());
                }
            }
            log.sync();
        }
    }

    /** Records durably that replicas begin from their snapshots, which have the voters. A crash may have left some records. */
    static void beginReplicas(
            Disk disk, Set<Integer> groups, long server, SnapshotPoint point, RandomGenerator saltSource)
            throws IOException {
        WriteAheadLog.Opened found = openLog(disk, SMALL, saltSource);
        try (WriteAheadLog log = found.log()) {
            for (int group : groups) {
                PersistentState known = found.groups().get(group);
                if (known == null) {
                    log.append(group, new Created(server, Configuration.NONE));
                }
                if (known == null || !known.snapshot().equals(point)) {
                    log.append(group, new HardState(point.term(), HardState.NOBODY));
                    log.append(group, point);
                }
            }
            log.sync();
        }
    }

    /**
     * Opens the log, and compares it with the names of the snapshot files. Suppose a snapshot is of term 7, but the
     * last term of the group in the log is 6: then the end of the log is lost. The name of a snapshot file proves this
     * even if the file is damaged.
     */
    private static WriteAheadLog.Opened openLog(
            Disk disk, WriteAheadLog.Options options, SnapshotFiles snapshots, RandomGenerator saltSource)
            throws IOException {
        Map<Integer, SnapshotId> newest = snapshots.newest();
        WriteAheadLog.Opened found = openLog(disk, options, saltSource);
        newest.keySet().removeAll(found.deleted());
        for (SnapshotId file : newest.values()) {
            PersistentState group = found.groups().get(file.group());
            if (group == null) {
                throw DamagedFileException.ofLog(
                        disk.describe(WriteAheadLog.DIRECTORY),
                        0,
                        "It knows nothing of group " + file.group() + ", but there is " + file
                                + ": the terms and votes of the group are lost.");
            }
            if (file.point().term() > group.hardState().term()) {
                throw DamagedFileException.ofLog(
                        disk.describe(WriteAheadLog.DIRECTORY),
                        0,
                        "There is " + file + ", but the latest term of the group in the log is "
                                + group.hardState().term()
                                + ": the end of the log is lost, and with it perhaps votes.");
            }
        }
        return found;
    }

    /** Opens the log. The payloads of the entries stay on disk, because they may need more memory than there is. */
    private static WriteAheadLog.Opened openLog(Disk disk, WriteAheadLog.Options options, RandomGenerator saltSource)
            throws IOException {
        return WriteAheadLog.open(disk, WriteAheadLog.DIRECTORY, options, saltSource, group -> Long.MAX_VALUE);
    }

    /**
     * Returns the state from which the replica starts.
     *
     * @param file the newest snapshot of the group; null if there is none
     */
    private static PersistentState replica(
            Disk disk, SnapshotFiles snapshots, WriteAheadLog log, int number, PersistentState group, SnapshotId file)
            throws IOException {
        SnapshotPoint point = group.snapshot();
        SnapshotPoint newest = file == null ? SnapshotPoint.NONE : file.point();
        if (point.index() > newest.index() || (point.index() == newest.index() && point.term() != newest.term())) {
            SnapshotId needed = new SnapshotId(number, point);
            throw new CorruptSnapshotException(
                    disk.describe(snapshots.pathOf(needed)),
                    0,
                    "The log has given up the entries that are in " + needed + ", but the newest file there is "
                            + (file == null ? "none" : file) + ".");
        }
        return file == null ? group : startingFrom(file, snapshots, log, group);
    }

    private static PersistentState startingFrom(
            SnapshotId file, SnapshotFiles snapshots, WriteAheadLog log, PersistentState group) throws IOException {
        if (!file.point().equals(group.snapshot())) {
            log.append(file.group(), file.point());
        }
        // The log has now dropped the entries that the snapshot replaces. Take only the entries that are left, which
        // are the last ones.
        int stay = (int) (log.lastIndex(file.group()) - file.point().index());
        List<Entry> entries = group.entries();
        require(
                stay == 0
                        || entries.get(entries.size() - stay).index()
                                == file.point().index() + 1,
                "the entries of a replica begin behind its snapshot");
        return new PersistentState(
                group.server(),
                group.hardState(),
                file.point(),
                snapshots.configuration(file),
                entries.subList(entries.size() - stay, entries.size()));
    }
}
