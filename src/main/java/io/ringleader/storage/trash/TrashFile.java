package io.ringleader.storage.trash;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.snapshot.CorruptSnapshotException;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.snapshot.SnapshotReader;
import io.ringleader.storage.snapshot.SnapshotWriter;
import io.ringleader.storage.wal.EntryReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One replica in the {@link Trash}. The file {@code <name>.log} has its entries, and {@code <name>.snap} the snapshot
 * before these entries, if the replica had one. storage/README.md describes the bytes.
 *
 * @param millis the Unix time at which the replica was put into the trash
 * @param last the last entry in the file
 * @param isCache whether the state has nothing but evictable items
 */
public record TrashFile(long millis, int partition, Cause cause, SnapshotPoint last, boolean isCache) {
    private static final int FORMAT = 1;
    private static final int BLOCK_BYTES = 64 << 10;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile(
            "(.{24})-partition-(\\d{1,9})-(flushed|removed|replaced)-(\\d{1,18})-(\\d{1,18})(-cache)?\\.log");

    public TrashFile(long millis, int partition, Cause cause, SnapshotPoint last) {
        this(millis, partition, cause, last, false);
    }

    /** Why the node has given up this state. */
    public enum Cause {
        /** The last entry is a {@code flush_all}, and a newer snapshot has replaced the entries. */
        FLUSHED,
        /** The node has deleted the replica. */
        REMOVED,
        /** A snapshot from the leader has replaced the state of the replica. */
        REPLACED
    }

    /** The cluster to which a replica belongs. */
    public record Owner(String cluster, long clusterId, int partitions) {}

    /**
     * The beginning of the file of entries.
     *
     * @param snapshot the entries follow this snapshot; {@link SnapshotPoint#NONE} if they begin at index 1
     * @param commitIndex the replica knew that the entries up to this index were committed
     */
    public record Head(Owner owner, SnapshotPoint snapshot, long commitIndex) {}

    /** Returns the replica whose file of entries has this name; empty for any other name. */
    public static Optional<TrashFile> named(String name) {
        Matcher parts = NAME.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(new TrashFile(
                            TIME.parse(parts.group(1), Instant::from).toEpochMilli(),
                            Integer.parseInt(parts.group(2)),
                            Cause.valueOf(parts.group(3).toUpperCase(Locale.ROOT)),
                            new SnapshotPoint(Long.parseLong(parts.group(4)), Long.parseLong(parts.group(5))),
                            parts.group(6) != null))
                    : Optional.empty();
        } catch (DateTimeException otherName) {
            return Optional.empty();
        }
    }

    private String name() {
        return TIME.format(Instant.ofEpochMilli(millis)) + "-partition-" + partition + "-"
                + cause.name().toLowerCase(Locale.ROOT) + "-" + last.index() + "-" + last.term()
                + (isCache ? "-cache" : "");
    }

    public String logName() {
        return name() + ".log";
    }

    String snapshotName() {
        return name() + ".snap";
    }

    // ---- writing

    /**
     * Begins the file of entries, which has the checksums and the blocks of a snapshot file.
     *
     * @param prefix the path of the directory, with a slash at its end
     */
    SnapshotWriter create(Disk disk, String prefix, Head head) throws IOException {
        String path = prefix + logName();
        SnapshotWriter writer =
                new SnapshotWriter(disk, id(), path, path + Disk.TEMPORARY_SUFFIX, BLOCK_BYTES, Configuration.NONE);
        byte[] cluster = head.owner().cluster().getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(3 * Integer.BYTES + cluster.length + 4 * Long.BYTES)
                .putInt(FORMAT)
                .putInt(cluster.length)
                .put(cluster)
                .putLong(head.owner().clusterId())
                .putInt(head.owner().partitions())
                .putLong(head.snapshot().index())
                .putLong(head.snapshot().term())
                .putLong(head.commitIndex());
        writer.write(bytes.array(), 0, bytes.capacity());
        return writer;
    }

    /** Writes only the commands of the entry, because nobody starts a Raft from the trash. */
    static void append(SnapshotWriter writer, Entry entry) throws IOException {
        int length = entry.type() == EntryType.COMMANDS ? entry.length() : 0;
        writer.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array(), 0, Integer.BYTES);
        writer.write(entry.bytes(), entry.offset(), length);
    }

    // ---- reading

    /** @param prefix the path of the directory, with a slash at its end; empty for the top of the disk */
    public Head head(Disk disk, String prefix) throws IOException {
        try (SnapshotReader reader = open(disk, prefix + logName(), id())) {
            return readHead(reader);
        }
    }

    /** Opens the snapshot that {@link Head#snapshot} names. */
    public SnapshotReader openSnapshot(Disk disk, String prefix, Head head) throws IOException {
        return open(disk, prefix + snapshotName(), new SnapshotId(partition, head.snapshot()));
    }

    /** Passes all entries to the taker. They have the type {@link EntryType#COMMANDS} and the term of the last entry. */
    public void readEntries(Disk disk, String prefix, EntryReader.EntryTaker taker) throws IOException {
        try (SnapshotReader reader = open(disk, prefix + logName(), id())) {
            for (long index = readHead(reader).snapshot().index() + 1; index <= last.index(); index++) {
                byte[] commands =
                        read(reader, read(reader, Integer.BYTES).getInt()).array();
                taker.accept(new Entry(index, last.term(), EntryType.COMMANDS, commands));
            }
        }
    }

    private SnapshotId id() {
        return new SnapshotId(partition, last);
    }

    private static SnapshotReader open(Disk disk, String path, SnapshotId id) throws IOException {
        return new SnapshotReader(id, disk.openToRead(path), disk.describe(path));
    }

    private static Head readHead(SnapshotReader reader) throws IOException {
        OtherReleaseException.requireVersion(
                reader.file(), read(reader, Integer.BYTES).getInt(), FORMAT);
        byte[] cluster = read(reader, read(reader, Integer.BYTES).getInt()).array();
        ByteBuffer rest = read(reader, Integer.BYTES + 4 * Long.BYTES);
        return new Head(
                new Owner(new String(cluster, StandardCharsets.UTF_8), rest.getLong(), rest.getInt()),
                new SnapshotPoint(rest.getLong(), rest.getLong()),
                rest.getLong());
    }

    private static ByteBuffer read(SnapshotReader reader, int length) throws IOException {
        byte[] bytes = new byte[length];
        for (int filled = 0; filled < length; ) {
            int count = reader.read(bytes, filled, length - filled);
            if (count < 0) {
                throw new CorruptSnapshotException(reader.file(), 0, "It ends before its last entry.");
            }
            filled += count;
        }
        return ByteBuffer.wrap(bytes);
    }
}
