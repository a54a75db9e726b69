package io.ringleader.storage.snapshot;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.OtherReleaseException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot files of a node: {@code <directory>/<group>/<16 hex of index>-<16 hex of term>.snap}. Each file has the
 * configuration of its group and a payload, which this package does not interpret. While a node runs, only the
 * snapshot loop uses this class. Before this loop runs, several threads may {@link #open} snapshots.
 *
 * <p><b>Callers must keep this order</b>, both for a snapshot that the node takes and for a snapshot from a peer:
 * <ol>
 *   <li>{@link SnapshotWriter#commit} (or {@link SnapshotReceiver#commit}) has returned. The file is durable.
 *   <li>{@code WriteAheadLog.sync} has written the {@link SnapshotPoint} of the snapshot. From now on, the log does not
 *       need the entries in the snapshot.
 *   <li>Now call {@code WriteAheadLog.deleteObsoleteSegments} and {@link #deleteOlder}.
 * </ol>
 *
 * <p>A crash between step 1 and step 2 leaves a snapshot file whose {@code SnapshotPoint} is not in the log. At the
 * next start, {@code NodeLoader} adds the {@code SnapshotPoint}. No crash leaves a {@code SnapshotPoint} without its
 * file. {@code NodeLoader} also explains when to call {@link #deleteAll}.
 */
public class SnapshotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final String SUFFIX = ".snap";

    private static final int HEX_DIGITS = 16;
    private static final int NAME_LENGTH = 2 * HEX_DIGITS + 1 + SUFFIX.length();

    /**
     * @param group number of the group
     * @param point the last entry that the snapshot includes
     */
    public record SnapshotId(int group, SnapshotPoint point) {
        public SnapshotId {
            // a snapshot at index 0 would include no entry
            if (group < 0 || point.index() < 1 || point.term() < 1) {
                throw new IllegalArgumentException("A snapshot has a group (" + group + ") from 0, and an index ("
                        + point.index() + ") and a term (" + point.term() + ") from 1.");
            }
        }

        @Override
        public String toString() {
            return "the snapshot of group " + group + " at index " + point.index() + " of term " + point.term();
        }
    }

    private final Disk disk;
    private final String directory;
    private final int blockBytes;
    private long temporaries;

    /**
     * @param blockBytes the size of a block, 1 byte to 64 MiB. Each block of a payload has its own checksum. For each
     *     open file, one block is in memory
     */
    public SnapshotFiles(Disk disk, String directory, int blockBytes) {
        if (blockBytes < 1 || blockBytes > SnapshotFormat.MAX_BLOCK_BYTES) {
            throw new IllegalArgumentException(
                    "A block of " + blockBytes + " bytes is not between 1 and " + SnapshotFormat.MAX_BLOCK_BYTES + ".");
        }
        this.disk = disk;
        this.directory = directory;
        this.blockBytes = blockBytes;
    }

    /**
     * Deletes temporary files and old snapshots, and returns the newest snapshot of each group. If a group has several
     * snapshots, checks the whole file of the newest one before it deletes the others. If a group has only one
     * snapshot, checks only the header, the configuration and the footer, because the payload is checked when it is
     * read.
     *
     * @throws CorruptSnapshotException if the newest snapshot of a group is damaged; an older snapshot never replaces
     *     it
     * @throws OtherReleaseException if the newest snapshot of a group has another format
     */
    public List<SnapshotId> scan() throws IOException {
        syncIfPresent(directory); // another program may have removed the directory of a group
        List<SnapshotId> newest = new ArrayList<>();
        for (String name : disk.list(directory)) {
            int group = groupOf(name);
            if (group < 0) {
                LOG.warn(
                        "{} is not the directory of a group and is left alone.", disk.describe(directory + "/" + name));
                continue;
            }
            scanGroup(group).ifPresent(newest::add);
        }
        newest.sort(Comparator.comparingInt(SnapshotId::group));
        return newest;
    }

    private Optional<SnapshotId> scanGroup(int group) throws IOException {
        String groupDirectory = directoryOf(group);
        for (String name : disk.list(groupDirectory)) {
            if (name.endsWith(Disk.TEMPORARY_SUFFIX)) {
                disk.delete(groupDirectory + "/" + name);
            }
        }
        // An earlier process may have renamed or deleted a file, and died before it synced the directory.
        // Suppose a power loss brought a deleted snapshot back: a log that does not know the group would seem damaged.
        syncIfPresent(groupDirectory);
        List<SnapshotId> all = snapshots(group);
        if (all.isEmpty()) {
            return Optional.empty();
        }
        SnapshotId newest = all.getLast();
        try (SnapshotReader reader = open(newest)) {
            if (all.size() > 1) {
                reader.verifyRest();
            }
        }
        deleteOlder(group, newest.point().index(), Set.of());
        return Optional.of(newest);
    }

    /**
     * Finds the newest snapshot file of each group by its name. Does not check whether the file is damaged, and changes
     * nothing.
     */
    public Map<Integer, SnapshotId> newest() throws IOException {
        Map<Integer, SnapshotId> newest = new TreeMap<>();
        for (String name : disk.list(directory)) {
            int group = groupOf(name);
            List<SnapshotId> all = group < 0 ? List.of() : snapshots(group);
            if (!all.isEmpty()) {
                newest.put(group, all.getLast());
            }
        }
        return newest;
    }

    /**
     * Begins to write a snapshot. The snapshot does not exist until {@link SnapshotWriter#commit} has returned.
     *
     * @param configuration the configuration at the index of the snapshot. The log may already contain a newer
     *     configuration
     */
    public SnapshotWriter create(SnapshotId id, Configuration configuration) throws IOException {
        return new SnapshotWriter(disk, id, pathOf(id), temporaryPath(id, ".own"), blockBytes, configuration);
    }

    /**
     * Begins to receive a snapshot from a peer. The peer must send the file from its first byte, even if an earlier
     * receiver has received a part of it.
     */
    public SnapshotReceiver receive(SnapshotId id) throws IOException {
        return new SnapshotReceiver(disk, id, pathOf(id), temporaryPath(id, ".received"));
    }

    /** Opens a snapshot to read it. */
    public SnapshotReader open(SnapshotId id) throws IOException {
        String path = pathOf(id);
        return new SnapshotReader(id, disk.open(path), disk.describe(path));
    }

    /** The voters of the group at the snapshot. */
    public Configuration configuration(SnapshotId id) throws IOException {
        try (SnapshotReader reader = open(id)) {
            return reader.configuration();
        }
    }

    /** Whether there is a file of this snapshot. The file may be damaged. */
    public boolean exists(SnapshotId id) throws IOException {
        return disk.exists(pathOf(id));
    }

    /**
     * Reads the whole file and checks it.
     *
     * @throws CorruptSnapshotException if it is damaged
     */
    public void verify(SnapshotId id) throws IOException {
        try (SnapshotReader reader = open(id)) {
            reader.verifyRest();
        }
    }

    /** Size of the file of a snapshot. */
    public long fileBytes(SnapshotId id) throws IOException {
        try (DiskFile file = disk.open(pathOf(id))) {
            return file.size();
        }
    }

    /**
     * Reads a part of the file, to send it to a peer. Does not check the bytes, because the peer checks them. Returns
     * fewer than {@code maxBytes} bytes only at the end of the file.
     */
    public byte[] readChunk(SnapshotId id, long offset, int maxBytes) throws IOException {
        try (DiskFile file = disk.open(pathOf(id))) {
            long left = Math.max(0, file.size() - offset);
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(maxBytes, left));
            int count = file.read(offset, chunk);
            if (count < chunk.capacity()) {
                throw new IOException(
                        "The file of " + id + " ended at offset " + (offset + count) + " while it was read.");
            }
            return chunk.array();
        }
    }

    /**
     * Deletes the snapshots of a group before this index.
     *
     * @param spared indexes of older snapshots that must stay, because the node is still sending them
     */
    public void deleteOlder(int group, long index, Set<Long> spared) throws IOException {
        List<SnapshotId> all = snapshots(group);
        if (all.stream().noneMatch(id -> id.point().index() >= index)) {
            return; // another program has deleted the new snapshot, so the older files are the best that is left
        }
        for (SnapshotId id : all) {
            if (id.point().index() < index && !spared.contains(id.point().index())) {
                require(!id.equals(all.getLast()), "the newest snapshot of a replica stays");
                disk.discard(pathOf(id));
            }
        }
    }

    /** Deletes a received snapshot of which the log knows nothing, so that the node starts from the previous snapshot. */
    public void reject(SnapshotId id) throws IOException {
        disk.delete(pathOf(id));
        syncIfPresent(directoryOf(id.group()));
    }

    /**
     * Deletes all files of a group. The deletion is durable when this returns, so a power loss does not bring a file
     * back. No snapshot of the group may be written or received at the same time.
     */
    public void deleteAll(int group) throws IOException {
        String groupDirectory = directoryOf(group);
        for (String name : disk.list(groupDirectory)) {
            if (name.endsWith(Disk.TEMPORARY_SUFFIX) || idOf(group, name).isPresent()) {
                disk.delete(groupDirectory + "/" + name);
            }
        }
        // sync even if there is no file: an earlier process may have deleted the files without a sync
        syncIfPresent(groupDirectory);
    }

    private void syncIfPresent(String path) throws IOException {
        if (disk.exists(path)) {
            disk.syncDirectory(path);
        }
    }

    /** The committed files of a group, from the oldest to the newest. */
    private List<SnapshotId> snapshots(int group) throws IOException {
        List<SnapshotId> found = new ArrayList<>();
        for (String name : disk.list(directoryOf(group))) {
            idOf(group, name).ifPresent(found::add);
        }
        found.sort(Comparator.comparingLong((SnapshotId id) -> id.point().index())
                .thenComparingLong(id -> id.point().term()));
        return found;
    }

    /**
     * Returns a new temporary name for each file. So an old writer that is aborted late never deletes the file of a
     * newer writer.
     */
    private String temporaryPath(SnapshotId id, String origin) {
        temporaries++;
        return pathOf(id) + origin + temporaries + Disk.TEMPORARY_SUFFIX;
    }

    private String directoryOf(int group) {
        return directory + "/" + group;
    }

    public String pathOf(SnapshotId id) {
        return pathOf(directory, id);
    }

    public static String pathOf(String directory, SnapshotId id) {
        return String.format(
                "%s/%s/%016x-%016x%s",
                directory, id.group(), id.point().index(), id.point().term(), SUFFIX);
    }

    /** The opposite of {@link #pathOf(String, SnapshotId)}; empty if no snapshot has this path. */
    public static Optional<SnapshotId> idAt(String directory, String path) {
        int slash = path.lastIndexOf('/');
        return path.startsWith(directory + "/") && slash > directory.length()
                ? idOf(groupOf(path.substring(directory.length() + 1, slash)), path.substring(slash + 1))
                : Optional.empty();
    }

    private static Optional<SnapshotId> idOf(int group, String name) {
        if (name.length() != NAME_LENGTH || !name.endsWith(SUFFIX) || name.charAt(HEX_DIGITS) != '-') {
            return Optional.empty();
        }
        try {
            long index = Long.parseLong(name, 0, HEX_DIGITS, HEX_DIGITS);
            long term = Long.parseLong(name, HEX_DIGITS + 1, 2 * HEX_DIGITS + 1, HEX_DIGITS);
            return Optional.of(new SnapshotId(group, new SnapshotPoint(index, term)));
        } catch (IllegalArgumentException otherName) {
            return Optional.empty();
        }
    }

    /** Returns the group whose directory has this name; -1 if there is none. */
    public static int groupOf(String name) {
        try {
            int group = Integer.parseInt(name);
            return Integer.toString(group).equals(name) ? group : -1;
        } catch (NumberFormatException otherName) {
            return -1;
        }
    }
}
