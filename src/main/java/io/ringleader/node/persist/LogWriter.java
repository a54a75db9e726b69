package io.ringleader.node.persist;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.isAudited;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.DurationHistogram;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.loop.Ticker;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.DamagedFiles;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.disk.FileGoneException;
import io.ringleader.storage.disk.NoDescriptorException;
import io.ringleader.storage.wal.EntryReader;
import io.ringleader.storage.wal.StoredReplica;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the log of this node. All records that the groups have added during a burst of tasks become durable with one
 * write and one fsync. Then the raft loop is notified. Only the log loop uses this class.
 *
 * <p>A full disk, or a lack of file descriptors, does not stop the node. The raft loop is notified when half of the
 * last segment is used and there is no space for another segment. Then other nodes take over the leaderships. Records
 * that do not fit into the last segment stay in memory until there is space. Any other failure stops the node, because
 * after a failed fsync the content of the disk is unknown. A {@linkplain Disk#isLost lost} disk counts as full for good.
 */
public final class LogWriter implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(LogWriter.class);
    /**
     * How many bytes of the next segment are prepared for each byte that is written to the log. Because this is more
     * than one byte, the next segment is ready before the current one is full.
     */
    private static final long SPARE_BYTES_PER_BYTE = 2;

    private static final long TIDY_BYTES = 256 << 10;
    /** {@link #tidy} runs at least this many times while a segment is filled. */
    private static final long TIDY_PER_SEGMENT = 16;

    /**
     * If the log has no space, it tries again after this time. By then, the file system has freed the space of deleted
     * segments.
     */
    private static final long RETRY_NANOS = 500_000_000L;
    /**
     * If the disk has space for fewer segments than this, it counts as nearly full. The log needs this much to grow, and
     * for new snapshots while the old snapshots still exist.
     */
    public static final long SEGMENTS_AHEAD = 4;

    /**
     * For followers that lag, the log also keeps entries that are already in snapshots. When only 1 / DISCARD_SHARE of
     * the space for the log is left, the log discards the oldest of these entries. Otherwise the log would become too
     * long because of them, and partitions would have to take new snapshots.
     */
    private static final long DISCARD_SHARE = 8;

    /** The free space is reported at once if it has changed by 1 / REPORT_SHARE. */
    private static final long REPORT_SHARE = 16;

    private static final long DELETION_PAUSE_NANOS = 10_000_000L;

    private static final long MIB = 1 << 20;

    /**
     * Records of one group, which the writer appends to the log in the order of the list.
     *
     * @param base index of the last entry that the group does not need any more. The log keeps all later entries, even
     *     if a snapshot contains them, because followers that lag may need them
     */
    public record Append(int partition, List<Durable> durables, long base) {
        /**
         * Creates an {@code Append} with one record. The log need not keep any entry that the group's snapshot
         * contains.
         */
        public static Append of(int partition, Durable durable) {
            return new Append(partition, List.of(durable), Long.MAX_VALUE);
        }
    }

    /**
     * Facts about the log for users and monitoring.
     *
     * @param freeBytes free bytes of the file system; -1 if they are not known yet
     * @param bytes size of the log on the disk
     * @param syncs how long writes with their fsync took
     * @param setAsideMillis when damaged files were last moved out of the way, see {@link DamagedFiles}; 0 if none of
     *     these files are left on the disk
     * @param lacksSnapshot see {@link LogWriter#setLacksSnapshot}
     * @param oldDirectories see {@link NextFiles#oldDirectories}
     */
    public record LogFacts(
            DiskSpace space,
            long freeBytes,
            long bytes,
            DurationHistogram.Histogram syncs,
            long setAsideMillis,
            boolean lacksSnapshot,
            List<String> oldDirectories) {
        public static final LogFacts UNKNOWN =
                new LogFacts(DiskSpace.UNKNOWN, -1, 0, new DurationHistogram().copy(), 0, false, List.of());
    }

    /** Is notified when writes are durable, and when the log or the disk gets full. */
    public interface Listener {
        /** Called when the write with this token, and all writes before it, are durable. */
        void onDurable(long token);

        void onDiskSpace(DiskSpace space);

        /**
         * Called when the log has discarded entries that snapshots contain.
         *
         * @param lastIndexes by partition, the index of the last discarded entry
         */
        void onDiscarded(Map<Integer, Long> lastIndexes);

        /**
         * Called when the log is longer than its limit, or too long for the disk. The node can shorten the log only after
         * each of these groups has taken a new snapshot. If a group cannot take a snapshot,
         * {@link LogWriter#moveToNextSegment} copies its entries instead.
         */
        void onLogTooLong(List<Integer> partitions);
    }

    private final Loop loop;
    private final Clock clock;
    private final Disk disk;
    private final DamagedFiles damaged;
    private final WriteAheadLog wal;
    private final long maxBytes;
    private final long bufferMaxBytes;
    private final LoopRef<? extends Listener> listener;
    private final LoopRef<SnapshotKeeper> snapshots;
    private final Ticker deleting;
    private final DurationHistogram syncs = new DurationHistogram();
    private volatile long syncCount;
    private long bufferedToken;
    private long durableToken;
    /** Bytes written since the last {@link #tidy}. */
    private long untidiedBytes;
    /**
     * By partition: the newest snapshot that was recorded in the log since {@link #tidy} last ran. Once the record is
     * durable, the loader starts from this snapshot, and {@link #tidy} deletes older snapshots.
     */
    private Map<Integer, SnapshotPoint> snapshotPoints = new TreeMap<>();

    private DiskSpace space = DiskSpace.UNKNOWN;
    private boolean retryScheduled;
    /** When {@link #checkFull} last deleted a segment. */
    private long deletedNanos;

    /** Whether the log cannot open another file, because this process has no free file descriptor. */
    private boolean noDescriptor;

    private boolean lacksSnapshot;

    public LogWriter(
            Loop loop,
            Clock clock,
            Disk disk,
            WriteAheadLog wal,
            long maxBytes,
            long bufferMaxBytes,
            LoopRef<? extends Listener> listener,
            LoopRef<SnapshotKeeper> snapshots) {
        this.loop = loop;
        this.clock = clock;
        this.disk = disk;
        this.damaged = new DamagedFiles(disk);
        this.wal = wal;
        this.maxBytes = maxBytes;
        this.bufferMaxBytes = bufferMaxBytes;
        this.listener = listener;
        this.snapshots = snapshots;
        deletedNanos = clock.monotonicNanos() - RETRY_NANOS;
        deleting = new Ticker(loop, DELETION_PAUSE_NANOS, this::deleteSegment);
        loop.atEndOfBurst(this::sync);
    }

    /** Checks the free space again. Called regularly, because other programs use the disk, too. */
    public LogFacts checkSpace() {
        reportSpace();
        if (space.full() && !disk.isLost()) { // no entries come any more, so tidy() does not run
            askForSnapshots();
        }
        return new LogFacts(
                space,
                disk.usableBytes(),
                wal.totalBytes(),
                syncs.copy(),
                setAsideMillis(),
                lacksSnapshot,
                oldDirectories());
    }

    /**
     * While a snapshot is missing, a restart would lose its partition, so the disk counts as full. The log still syncs,
     * because the new snapshot waits for the log.
     */
    public void setLacksSnapshot(boolean lacks) {
        if (lacks && !lacksSnapshot) {
            log.error("FILES OF THIS NODE ARE GONE. Do not stop the node until it has written its missing snapshots"
                    + " again. Meanwhile its disk counts as full. See docs/disasters.md, \"Deleted files\".");
        }
        lacksSnapshot = lacks;
        reportSpace();
    }

    /** Returns how many syncs have ended. Any thread may call this. */
    public long syncCount() {
        return syncCount;
    }

    private List<String> oldDirectories() {
        try {
            return new NextFiles(disk).oldDirectories();
        } catch (IOException _) {
            return List.of(); // the next call tries again
        }
    }

    private long setAsideMillis() {
        try {
            return damaged.last().map(Instant::toEpochMilli).orElse(0L);
        } catch (IOException _) {
            return 0; // the next call tries again
        }
    }

    public void append(long token, List<Append> appends) {
        require(token > bufferedToken, "the tokens of writes rise");
        for (Append append : appends) {
            for (Durable durable : append.durables()) {
                if (durable instanceof SnapshotPoint) {
                    wal.keepAfter(append.partition(), append.base());
                }
                if (durable instanceof Entry entry && wal.bufferedBytes() + entry.sizeBytes() > bufferMaxBytes) {
                    syncEarly();
                }
                expect(
                        !isAudited() || wal.obeysRaft(append.partition(), durable),
                        "terms come first and never fall, and votes stay");
                wal.append(append.partition(), durable);
                if (durable instanceof SnapshotPoint point) {
                    snapshotPoints.put(append.partition(), point);
                } else if (durable instanceof Deleted) {
                    snapshotPoints.remove(
                            append.partition()); // its snapshots are deleted, and tidy() would fail without them
                }
            }
        }
        bufferedToken = token;
    }

    /** Empties the buffer in the middle of a large write. If the disk is full, {@link #sync} deals with that. */
    private void syncEarly() {
        if (retryScheduled || space.logWaits() || disk.isLost() || wal.bufferedBytes() == 0) {
            return;
        }
        try {
            untidiedBytes += wal.bufferedBytes();
            wal.sync();
        } catch (DiskFullException full) {
            log.debug("The buffer of the log grows beyond its limit: {}", full.getMessage());
        } catch (IOException e) {
            throw unknown(e);
        }
    }

    /**
     * Forgets a deleted replica. Called once all its data is deleted, so that a new replica of the partition can be
     * created.
     */
    public void forget(int partition) {
        require(
                !snapshotPoints.containsKey(partition),
                "no snapshot point of a deleted replica can delete snapshots of the next replica");
        wal.forget(partition);
    }

    private void sync() {
        if (durableToken == bufferedToken || retryScheduled) {
            return;
        }
        try {
            untidiedBytes += wal.bufferedBytes();
            long beganNanos = clock.monotonicNanos();
            requireFiles();
            wal.sync();
            requireFiles(); // the loss may have been noticed during the sync
            syncs.add(clock.monotonicNanos() - beganNanos);
            syncCount = syncCount + 1;
            require(wal.bufferedBytes() == 0, "no write is reported as durable while records are buffered");
            durableToken = bufferedToken;
            long token = durableToken;
            listener.run(notified -> notified.onDurable(token));
            if (untidiedBytes >= Math.min(TIDY_BYTES, wal.segmentBytes() / TIDY_PER_SEGMENT)
                    || !snapshotPoints.isEmpty()) {
                tidy();
            }
        } catch (DiskFullException e) {
            if (!space.logWaits()) {
                log.error("{}, so the log cannot be written. {}", e.problem(), e.getMessage());
            }
            noDescriptor = e instanceof NoDescriptorException;
            if (!noDescriptor) { // without a descriptor, the log cannot delete segments either
                discardOldest();
            }
            retryScheduled = true;
            loop.schedule(RETRY_NANOS, () -> retryScheduled = false);
        } catch (IOException e) {
            throw unknown(e);
        }
        if (retryScheduled || space.logWaits() || !wal.checkSpaceAhead()) {
            reportSpace();
        }
    }

    private void requireFiles() throws FileGoneException {
        if (disk.isLost()) {
            throw new FileGoneException("The node no longer finds its files in " + disk.describe("") + ".");
        }
    }

    private static UncheckedIOException unknown(IOException cause) {
        return new UncheckedIOException("The write-ahead log failed, and what is on the disk is unknown now.", cause);
    }

    private void reportSpace() {
        boolean waits = durableToken != bufferedToken && (retryScheduled || space.logWaits());
        DiskSpace found = new DiskSpace(
                waits || disk.isLost() || checkFull() || lacksSnapshot,
                waits,
                wal.usableBytes(),
                SEGMENTS_AHEAD * wal.segmentBytes());
        if (found.full() && !space.full() && !disk.isLost() && !lacksSnapshot) {
            String why = noDescriptor
                    ? "The log cannot open its next file."
                    : "The disk is full: it has " + found.usableBytes() / MIB
                            + " MiB left, which is too little for the log.";
            log.error(
                    "{} Until there is room, other nodes lead. If a majority has no room, writes are refused, but"
                            + " reads are still served.",
                    why);
        } else if (space.full() && !found.full()) {
            noDescriptor = false;
            log.info("The disk has room again: {} MiB.", found.usableBytes() / MIB);
        }
        if (!found.equals(space)) {
            space = found;
            listener.run(notified -> notified.onDiskSpace(found));
        }
    }

    /**
     * Returns whether there is no space for the next segment, and the log cannot make space. To make space, the log
     * deletes the oldest entries that it keeps only for lagging followers. Suppose 50 MiB are free, and the log keeps 1
     * GiB of such entries: then the disk is not full.
     */
    private boolean checkFull() {
        if (wal.checkSpaceAhead()) {
            return false;
        }
        // The log can delete entries only when all records are synced. If some are not, this method is called again
        // after the next sync.
        boolean isSynced = durableToken == bufferedToken;
        long nowNanos = clock.monotonicNanos();
        if (isSynced && nowNanos - deletedNanos >= RETRY_NANOS && discardOldest() > 0) {
            deletedNanos = nowNanos;
        }
        return space.full() || (isSynced && nowNanos - deletedNanos >= RETRY_NANOS);
    }

    /**
     * Prepares the next segment, and deletes old segments and snapshots. This takes longer than a sync. So it is done
     * only after the raft loop was notified, and only once for many syncs.
     */
    private void tidy() {
        try {
            tidyFiles();
        } catch (IOException e) {
            throw unknown(e);
        }
    }

    private void tidyFiles() throws IOException {
        wal.prepareSpare(SPARE_BYTES_PER_BYTE * Math.max(1, untidiedBytes));
        untidiedBytes = 0;
        if (!snapshotPoints.isEmpty()) {
            // The loader starts from these snapshots now, so older files are not needed.
            require(wal.bufferedBytes() == 0, "older snapshots stay until the new snapshot point is durable");
            Map<Integer, SnapshotPoint> durable = snapshotPoints;
            snapshotPoints = new TreeMap<>();
            snapshots.run(files -> durable.forEach(files::deleteOlder));
            if (deleteSegment()) {
                deleting.start();
            }
        }
        // On a small disk, the log leaves as much room as it takes, because only new snapshots can shorten it.
        long usableBytes = wal.usableBytes();
        long limitBytes = Math.min(maxBytes, wal.totalBytes() / 2 + usableBytes / 2);
        if (wal.totalBytes() > limitBytes / DISCARD_SHARE * (DISCARD_SHARE - 1)) {
            discardOldest();
        }
        if (wal.totalBytes() > limitBytes) {
            askForSnapshots();
        }
        if (Math.abs(usableBytes - space.usableBytes()) > usableBytes / REPORT_SHARE) {
            reportSpace();
        }
    }

    /**
     * Deletes one obsolete segment, and returns whether there was one. Suppose a snapshot makes 50 segments obsolete: if
     * the log deleted them at once, writes would wait for 50 syncs of the directory. Only {@link #discardOldest} does so,
     * because room is short then.
     */
    private boolean deleteSegment() {
        try {
            return wal.deleteObsoleteSegments(1) > 0;
        } catch (IOException e) {
            throw unknown(e);
        }
    }

    private void askForSnapshots() {
        List<Integer> partitions = wal.groupsPinningOldestSegment();
        if (!partitions.isEmpty()) {
            listener.run(notified -> notified.onLogTooLong(partitions));
        }
    }

    /**
     * Discards the oldest entries that are in snapshots. The log has kept them only for followers that lag. If a
     * follower still needs them, it now gets a snapshot. Returns the number of deleted segments.
     */
    private int discardOldest() {
        Map<Integer, Long> discarded = wal.discardOldestKept();
        if (!discarded.isEmpty()) {
            listener.run(notified -> notified.onDiscarded(discarded));
        }
        try {
            return wal.deleteObsoleteSegments();
        } catch (IOException e) {
            throw unknown(e);
        }
    }

    /** See {@link WriteAheadLog#moveToNextSegment}. */
    public void moveToNextSegment(List<Integer> partitions) {
        wal.moveToNextSegment(partitions);
    }

    /** Finds consecutive entries of a partition on the disk, see {@link WriteAheadLog#locate}. */
    public Optional<EntryReader> locate(int partition, long first, Entry last) {
        return wal.locate(partition, first, last);
    }

    /** See {@link WriteAheadLog#locateReplica}. */
    public Optional<StoredReplica> locateReplica(int partition, long lastIndex) {
        return wal.locateReplica(partition, lastIndex);
    }

    @Override
    public void close() throws IOException {
        wal.close();
    }
}
