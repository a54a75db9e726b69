package io.ringleader.backup.old;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.ClusterFile;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.disk.ReadOnlyDisk;
import io.ringleader.storage.snapshot.SnapshotFiles;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import io.ringleader.storage.snapshot.SnapshotFormat;
import io.ringleader.storage.snapshot.SnapshotReader;
import io.ringleader.storage.wal.NewestSegment;
import io.ringleader.storage.wal.RecordBuffer;
import io.ringleader.storage.wal.Segment;
import io.ringleader.storage.wal.SegmentHeader;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Reads a data directory that an old version of Ringleader (commit 6e06ac9) wrote, to make a backup of its items. This
 * class presents the old files as if the current release had written them. So the usual loader can read them, and no
 * other class has to know the old formats. The differences:
 *
 * <pre>
 *                  6e06ac9                                    this release
 * partitions       "layout"                                   "cluster"
 * log              version 1, a group has no first record     version 3, a group begins with CREATED
 * snapshot file    version 1, no configuration                version 2
 * its payload      version 3, neither ring nor transactions   version 5
 * </pre>
 */
public final class FirstFormats extends ReadOnlyDisk {
    private static final String LAYOUT = "layout";
    private static final int LOG_VERSION = 1;
    private static final int SNAPSHOT_VERSION = 1;
    private static final int VERSION_AT = 8;
    private static final int CRC_AT = 12;

    private final int partitions;
    /**
     * The voters that this class adds to the old files, which contain none. There are as many voters as a partition has
     * replicas, and their ids mean nothing.
     */
    private final Configuration voters;
    /** The number of the oldest segment of the log; -1 if there is none. */
    private final long oldest;

    private FirstFormats(Disk disk) throws IOException {
        super(disk);
        String layout = CheckedText.read(disk, LAYOUT)
                .orElseThrow(() -> new DamagedFileException(
                        disk.describe(LAYOUT),
                        0,
                        "The file " + disk.describe(LAYOUT)
                                + " is damaged, so nothing says how many partitions the data has."));
        partitions = setting(layout, "cluster.partitions");
        int replicas = setting(layout, "cluster.replicas");
        voters =
                new Configuration(0, LongStream.rangeClosed(1, replicas).boxed().toList());
        oldest = disk.list(WriteAheadLog.DIRECTORY).stream()
                .mapToLong(Segment::sequenceOf)
                .filter(sequence -> sequence > 0)
                .findFirst()
                .orElse(-1);
    }

    private int setting(String layout, String name) throws OtherReleaseException {
        return layout.lines()
                .filter(line -> line.startsWith(name + " = "))
                .map(line -> Integer.parseInt(line.substring(name.length() + 3)))
                .findFirst()
                .orElseThrow(() -> new OtherReleaseException(describe(LAYOUT), "it does not tell " + name + "."));
    }

    /** Whether commit 6e06ac9 wrote this data directory. */
    public static boolean areIn(Disk disk) throws IOException {
        return disk.exists(LAYOUT) && !disk.exists(ClusterFile.FILE);
    }

    /** Does the same as {@link NodeLoader#inspect(Disk)}, for a data directory of commit 6e06ac9. */
    static NodeLoader.Seen inspect(Disk disk) throws IOException {
        FirstFormats files = new FirstFormats(disk);
        ClusterFile cluster = new ClusterFile(0, files.partitions, 0, false, new byte[0]);
        return NodeLoader.inspect(files, cluster, new Snapshots(files));
    }

    /**
     * Lists the files of a directory. If this is the directory of the log, the list begins with one more segment, which
     * does not exist on the disk. This segment contains the record {@code CREATED} of each group, because the old log
     * has no such records.
     */
    @Override
    public List<String> list(String directory) throws IOException {
        List<String> names = super.list(directory);
        // If nothing was ever written to the log, the file that names the newest segment may be missing. Without that
        // file, the loader refuses a log that contains records. The additional segment contains records, so do not add
        // it.
        boolean begins = directory.equals(WriteAheadLog.DIRECTORY)
                && oldest > 0
                && exists(NewestSegment.pathFor(WriteAheadLog.DIRECTORY));
        return begins
                ? Stream.concat(Stream.of(Segment.fileName(oldest - 1)), names.stream())
                        .toList()
                : names;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        String name = path.substring(path.lastIndexOf('/') + 1);
        long sequence = path.startsWith(WriteAheadLog.DIRECTORY + "/") ? Segment.sequenceOf(name) : -1;
        if (sequence < 0) {
            return super.open(path);
        }
        if (sequence < oldest) {
            DiskFile any = super.open(WriteAheadLog.DIRECTORY + "/" + Segment.fileName(oldest));
            return new ChangedFile(any, any.size(), beginning());
        }
        DiskFile file = super.open(path);
        ByteBuffer header = ByteBuffer.allocate(SegmentHeader.BYTES);
        // leave a damaged header as it is, so that the loader reports the damage
        if (file.read(0, header) == SegmentHeader.BYTES
                && header.getInt(VERSION_AT) == LOG_VERSION
                && header.getInt(CRC_AT) == SegmentHeader.crc(header)) {
            SegmentHeader old = SegmentHeader.decode(header);
            SegmentHeader shown = sequence > oldest
                    ? old
                    : new SegmentHeader(
                            sequence,
                            old.salt(),
                            old.segmentBytes(),
                            old.checkpointEnd(),
                            beginning().length,
                            0,
                            List.of());
            shown.encode(header);
        }
        return new ChangedFile(file, header.position(), Arrays.copyOf(header.array(), header.position()));
    }

    private byte[] beginning() {
        RecordBuffer records = new RecordBuffer();
        for (int group = 0; group < partitions; group++) {
            records.add(group, new Created(1, voters), 0);
        }
        int end = SegmentHeader.BYTES + records.size();
        ByteBuffer segment = ByteBuffer.allocate(end);
        new SegmentHeader(oldest - 1, 0, end, end, 0, 0, List.of()).encode(segment);
        segment.position(SegmentHeader.BYTES).put(records.placedAt(0, oldest - 1, SegmentHeader.BYTES));
        return segment.array();
    }

    /** Shows a file of the disk with other bytes at its beginning. */
    private static class ChangedFile extends ReadOnlyFile {
        private final long replaced;
        private final byte[] start;

        /**
         * @param replaced how many bytes at the beginning of the file are hidden
         * @param start the bytes that are shown instead
         */
        ChangedFile(DiskFile file, long replaced, byte[] start) {
            super(file);
            this.replaced = replaced;
            this.start = start;
        }

        @Override
        public long size() throws IOException {
            return start.length + super.size() - replaced;
        }

        @Override
        public int read(long position, ByteBuffer target) throws IOException {
            int fromStart = (int) Math.max(0, Math.min(target.remaining(), start.length - position));
            if (fromStart > 0) {
                target.put(start, (int) position, fromStart);
            }
            return fromStart
                    + (target.hasRemaining() ? super.read(position + fromStart - start.length + replaced, target) : 0);
        }
    }

    /** Opens old snapshot files as if this release had written them. */
    private static final class Snapshots extends SnapshotFiles {
        private final FirstFormats disk;

        Snapshots(FirstFormats disk) {
            super(disk, NodeLoader.SNAPSHOT_DIRECTORY, 1 << 16);
            this.disk = disk;
        }

        @Override
        public SnapshotReader open(SnapshotId id) throws IOException {
            String path = pathOf(id);
            return new Snapshot(id, withConfiguration(disk.open(path)), disk.describe(path));
        }

        private DiskFile withConfiguration(DiskFile file) throws IOException {
            ByteBuffer header = ByteBuffer.allocate(SnapshotFormat.HEADER_BYTES);
            if (file.read(0, header) < SnapshotFormat.HEADER_BYTES
                    || header.getInt(VERSION_AT) != SNAPSHOT_VERSION
                    || header.getInt(CRC_AT) != SnapshotFormat.headerCrc(header)) {
                return file;
            }
            SnapshotId id =
                    new SnapshotId(header.getInt(16), new SnapshotPoint(header.getLong(24), header.getLong(32)));
            byte[] start = SnapshotFormat.start(id, SnapshotFormat.blockBytes(header), disk.voters)
                    .array();
            return new ChangedFile(file, SnapshotFormat.HEADER_BYTES, start) {
                /**
                 * Corrects the footer, which contains the size of the file. The old size is wrong, because this class
                 * has added a configuration behind the header.
                 */
                @Override
                public int read(long position, ByteBuffer target) throws IOException {
                    int count = super.read(position, target);
                    if (position == size() - SnapshotFormat.FOOTER_BYTES
                            && SnapshotFormat.footerDefect(target, file.size()).isEmpty()) {
                        SnapshotFormat.Footer old = SnapshotFormat.decodeFooter(target);
                        target.put(
                                0,
                                SnapshotFormat.footer(new SnapshotFormat.Footer(
                                                size(), old.payloadBytes(), old.blocks(), old.blocksCrc()))
                                        .array());
                    }
                    return count;
                }
            };
        }
    }

    /**
     * Reads one snapshot. Adds an empty ring and an empty list of transactions to the payload, because the old payload
     * has neither.
     */
    private static final class Snapshot extends SnapshotReader {
        private static final int HEADER_BYTES = 58;
        private static final int STORE_VERSION_AT = 9;
        private static final int CHANNELS_AT = 46;
        private static final byte STORE_VERSION = 3;
        private static final byte SHOWN_STORE_VERSION = 5;
        private static final byte[] NO_RING = new byte[12];
        private static final int LAST_BATCH_BYTES = 24;
        private static final int RESULTS_AT = 20;
        private static final byte[] NO_TRANSACTIONS = new byte[4];

        private InputStream shown;

        Snapshot(SnapshotId id, DiskFile file, String name) throws IOException {
            super(id, file, name);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (shown == null) {
                shown = shown();
            }
            return shown.read(target, offset, length);
        }

        private InputStream shown() throws IOException {
            InputStream old = new InputStream() {
                @Override
                public int read() throws IOException {
                    byte[] one = new byte[1];
                    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
                }

                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    return Snapshot.super.read(target, offset, length);
                }
            };
            ByteArrayOutputStream start = new ByteArrayOutputStream();
            byte[] header = old.readNBytes(HEADER_BYTES);
            if (header.length == HEADER_BYTES && header[STORE_VERSION_AT] == STORE_VERSION) {
                header[STORE_VERSION_AT] = SHOWN_STORE_VERSION;
                start.writeBytes(header);
                start.writeBytes(NO_RING);
                for (int lastBatches = ByteBuffer.wrap(header).getInt(CHANNELS_AT); lastBatches > 0; lastBatches--) {
                    byte[] lastBatch = old.readNBytes(LAST_BATCH_BYTES);
                    start.writeBytes(lastBatch);
                    start.writeBytes(old.readNBytes(ByteBuffer.wrap(lastBatch).getInt(RESULTS_AT)));
                }
                start.writeBytes(NO_TRANSACTIONS);
            } else {
                start.writeBytes(header);
            }
            return new SequenceInputStream(new ByteArrayInputStream(start.toByteArray()), old);
        }
    }
}
