package io.ringleader.storage.wal;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.EntryType;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Lists the records in the write-ahead log of a node, and changes nothing. If a segment is damaged, the listing reports
 * the damage and continues with the next segment. If a running node deletes a segment, the listing skips it.
 */
public final class LogListing {
    /** Receives the records and the damage in the order of the log. Both methods return false to end the listing. */
    public interface Listener {
        boolean record(LogRecord record);

        boolean damage(String file, long offset, String what);
    }

    /** The kinds of records. The first three kinds are entries of the Raft log of a partition. */
    public enum Kind {
        /** The first entry of a new leader. */
        NOOP,
        COMMANDS,
        /** The payload is a {@link Configuration}. */
        CONFIGURATION,
        /**
         * The replica has a new term or has voted. The index field of this record contains the id of the server that
         * got the vote, or 0 if the replica has not voted in this term.
         */
        TERM,
        /** The entries up to the index of this record are in a snapshot file. */
        SNAPSHOT,
        /** A replica was created. The payload is its first {@link Configuration}. */
        CREATED,
        /** The replica was deleted. */
        DELETED,
        /** The node was stopped cleanly. This record belongs to no partition. */
        SEAL
    }

    /** One record. */
    public record LogRecord(String file, long offset, int partition, Kind kind, long term, long index, byte[] payload) {
        /**
         * Returns the servers that vote, or an empty list if the replica does not know them yet. Only for records of
         * the kinds {@link Kind#CONFIGURATION} and {@link Kind#CREATED}.
         */
        public List<Long> voters() {
            return Configuration.decode(payload, 0, payload.length).voters();
        }

        /** Returns the new voters if the group is changing its voters. Otherwise returns an empty list. */
        public List<Long> nextVoters() {
            return Configuration.decode(payload, 0, payload.length).nextVoters();
        }
    }

    private LogListing() {}

    /** @param disk the data directory */
    public static void read(Disk disk, Listener listener) throws IOException {
        for (String name : disk.list(WriteAheadLog.DIRECTORY)) {
            long sequence = Segment.sequenceOf(name);
            if (sequence >= 0 && !segment(disk, WriteAheadLog.DIRECTORY + "/" + name, sequence, listener)) {
                return;
            }
        }
    }

    private static boolean segment(Disk disk, String path, long sequence, Listener listener) throws IOException {
        Optional<ByteBuffer> content = content(disk, path);
        if (content.isEmpty()) {
            return true;
        }
        ByteBuffer bytes = content.get();
        int length = bytes.position();
        String name = disk.describe(path);
        Optional<String> defect = SegmentHeader.defect(bytes, length, sequence, name);
        if (defect.isPresent()) {
            return listener.damage(name, 0, defect.get());
        }
        SegmentScan scan = new SegmentScan(SegmentScan.Source.of(bytes), length, SegmentHeader.decode(bytes));
        while (scan.next()) {
            int at = scan.offset();
            LogRecord record = new LogRecord(
                    name,
                    at,
                    RecordFormat.group(bytes, at),
                    kind(bytes, at),
                    RecordFormat.term(bytes, at),
                    RecordFormat.index(bytes, at),
                    RecordFormat.payload(bytes, at));
            if (!listener.record(record)) {
                return false;
            }
        }
        return scan.finish().endsCleanly() || listener.damage(name, scan.validEnd(), scan.describeDamage());
    }

    /**
     * Reads a segment. Returns empty if the file does not exist any more. A running node may delete and shorten it at
     * any time, even while this method reads it.
     */
    private static Optional<ByteBuffer> content(Disk disk, String path) throws IOException {
        try (DiskFile file = disk.openToRead(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(Math.max(file.size(), SegmentHeader.BYTES)));
            file.read(0, bytes);
            return disk.exists(path) ? Optional.of(bytes) : Optional.empty();
        } catch (IOException failure) {
            if (disk.exists(path)) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    private static Kind kind(ByteBuffer bytes, int at) {
        byte type = RecordFormat.type(bytes, at);
        return switch (type) {
            case RecordFormat.ENTRY ->
                switch (EntryType.ofCode(RecordFormat.entryType(bytes, at))) {
                    case NOOP -> Kind.NOOP;
                    case COMMANDS -> Kind.COMMANDS;
                    case CONFIGURATION -> Kind.CONFIGURATION;
                };
            case RecordFormat.HARD_STATE -> Kind.TERM;
            case RecordFormat.SNAPSHOT_POINT -> Kind.SNAPSHOT;
            case RecordFormat.CREATED -> Kind.CREATED;
            case RecordFormat.DELETED -> Kind.DELETED;
            case RecordFormat.SEAL -> Kind.SEAL;
            default -> throw new IllegalStateException("No record has the type " + type + ", and yet it was valid.");
        };
    }
}
