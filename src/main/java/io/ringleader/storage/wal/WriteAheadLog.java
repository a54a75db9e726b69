package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;
import static io.ringleader.invariant.Invariant.rethrowViolation;

import io.ringleader.raft.Created;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Directories;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.disk.FileDisk;
import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.disk.ReadOnlyDisk;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.random.RandomGenerator;

/**
 * The write-ahead log of a node. All replicas of the node share it. It records the creation and deletion of replicas,
 * their terms, votes and entries, and a <em>snapshot point</em> ({@link SnapshotPoint}) for each snapshot.
 * {@link #append} only buffers a record. {@link #sync} makes all buffered records durable with one write and one fsync,
 * so the replicas share this cost. {@code docs/formats.md} describes the format of the files. {@link SegmentRule}
 * explains what happens after a crash.
 *
 * <p>While a node runs, only the log loop uses this class. Its thread must never be interrupted, see {@link FileDisk}.
 *
 * <p><b>Rules for callers:</b>
 * <ul>
 *   <li>First {@code sync} a record. Only then acknowledge the record, or send a message that depends on it.
 *   <li>A failure other than {@link DiskFullException} is final: the node acknowledges nothing more, and the process
 *       ends. The node must not repeat a failed fsync: the kernel may have dropped the pages and report success the
 *       next time ("fsyncgate").
 *   <li>While the disk is full ({@link DiskFullException}), append as few records as possible, because the buffer grows
 *       until there is space. Snapshot points are useful, because they allow the log to delete old segments.
 *   <li>To compact the log, first make a snapshot file durable. Then append its {@link SnapshotPoint} and call
 *       {@code sync}. Only then call {@link #deleteObsoleteSegments} and delete older snapshot files.
 *   <li>Sync the term of a group before you commit a snapshot of this term. Otherwise the snapshot may have a higher
 *       term than the log after a crash, and {@code NodeLoader} would conclude that the end of the log is lost.
 *   <li>Before you create a new replica of a group, delete the old replica in the order that {@code NodeLoader}
 *       describes.
 *   <li>Append a new term before the first entry of this term. If the node crashes during a {@code sync}, the records
 *       that were appended last may be missing from the log. So in the other order, the log could contain the entry
 *       without its term.
 * </ul>
 *
 * <p>The log relies on two properties of disks: a sector of 512 bytes is written completely or not at all, and writing
 * a sector does not damage its neighbours.
 */
public final class WriteAheadLog implements Closeable {
    /** Where the log is in a data directory. */
    public static final String DIRECTORY = "wal";

    /** When the log copies old entries to its next segment, all writes wait. So it copies at most this many bytes. */
    public static final long MOVED_MAX_BYTES = 48L << 20;

    private static final long MIN_SEGMENT_BYTES = 2L * SegmentHeader.BYTES;
    private static final long MAX_SEGMENT_BYTES = 1L << 30;
    private static final long MAX_RECORD_BYTES = 1L << 29;

    /**
     * @param segmentBytes size of a segment file, 8 KiB to 1 GiB. A segment is larger if a single batch needs it, and
     *     may be smaller if the disk is full
     * @param maxRecordBytes largest payload of an entry, 1 byte to 512 MiB
     */
    public record Options(long segmentBytes, long maxRecordBytes) {
        public Options {
            if (segmentBytes < MIN_SEGMENT_BYTES || segmentBytes > MAX_SEGMENT_BYTES) {
                throw new IllegalArgumentException("A segment of " + segmentBytes + " bytes is not between "
                        + MIN_SEGMENT_BYTES + " and " + MAX_SEGMENT_BYTES + ".");
            }
            if (maxRecordBytes < 1 || maxRecordBytes > MAX_RECORD_BYTES) {
                throw new IllegalArgumentException("A record limit of " + maxRecordBytes
                        + " bytes is not between 1 and " + MAX_RECORD_BYTES + ".");
            }
        }
    }

    /**
     * @param log ready for new records
     * @param groups the state of each replica in the log, by the number of its group. The configuration in this state
     *     is always the one from {@link Created}, even if there is a snapshot
     * @param deleted groups whose replica was deleted. There may still be snapshot files of this replica. Delete these
     *     files first, and then call {@link #forget} for the group
     * @param lostEnd the error that proves that the newest records are lost; empty if there is no such proof. If they
     *     are lost, no replica may vote or write with this log, but the remaining records can be read
     * @param summary one line for the node's log: how much was read, and whether a half-written batch was cut off
     */
    public record Opened(
            WriteAheadLog log,
            Map<Integer, PersistentState> groups,
            Set<Integer> deleted,
            Optional<DamagedFileException> lostEnd,
            String summary) {}

    private final Disk disk;
    private final String directory;
    private final Options options;
    private final RandomGenerator saltSource;
    private final SegmentFactory factory;
    private final NewestSegment newest;
    private final Map<Integer, GroupLog> groups;

    /**
     * The segments from the oldest to the newest. If {@link #activeFile} is set, new records go to the newest segment.
     */
    private final List<Segment> segments;

    private final LogPositions history = new LogPositions();
    private final RecordBuffer buffer = new RecordBuffer();
    /** The groups that have records in the buffer. */
    private final List<GroupLog> changedGroups = new ArrayList<>();
    /** See {@link #moveToNextSegment}. */
    private List<Integer> movedGroups = List.of();

    /**
     * The file of the newest segment. Null until the first sync after opening, because new records never go to a
     * segment that the loader has read.
     */
    private DiskFile activeFile;

    /**
     * The number of the segment that the file of {@link NewestSegment} names as the newest. After the log has created a
     * segment, it must first update this file, and only then write new records to the segment.
     */
    private long recordedSequence;

    private Throwable failure;
    private boolean closed;

    private WriteAheadLog(
            Disk disk,
            String directory,
            Options options,
            RandomGenerator saltSource,
            NewestSegment newest,
            LogLoader.Result found) {
        this.newest = newest;
        this.recordedSequence = found.recordedSequence();
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.saltSource = saltSource;
        this.factory = new SegmentFactory(disk, directory, options.segmentBytes());
        this.segments = new ArrayList<>(found.segments());
        this.groups = found.logs();
        history.recall(found.earlier());
        segments.forEach(history::reach);
    }

    /**
     * Opens the log in a directory and loads its content. Creates the directory if there is none.
     *
     * @param saltSource chooses the salt of each segment. It need not be secret, but must differ after each start
     * @param notLoaded returns an index for each group. Up to this index, payloads stay on disk and are not loaded into
     *     memory. Configurations are always loaded
     * @throws DamagedFileException if a durable part of the log is damaged or missing; the message names the file and
     *     the offset
     * @throws OtherReleaseException if the log has another format
     * @throws IOException if the disk fails. This does not prove that the log is damaged
     */
    public static Opened open(
            Disk disk, String directory, Options options, RandomGenerator saltSource, IntToLongFunction notLoaded)
            throws IOException {
        Directories.createDurably(disk, directory);
        NewestSegment newest = new NewestSegment(disk, directory);
        LogLoader.Result found = new LogLoader(disk, directory, newest, notLoaded).run();
        return new WriteAheadLog(disk, directory, options, saltSource, newest, found).with(found);
    }

    /** Opens a log only for reading, see {@link LogLoader#runUpToDamage}. */
    public static Opened openUpToDamage(
            ReadOnlyDisk disk,
            String directory,
            Options options,
            Collection<SnapshotId> snapshots,
            DamagedFileException damage)
            throws IOException {
        NewestSegment newest = new NewestSegment(disk, directory);
        LogLoader.Result found =
                new LogLoader(disk, directory, newest, group -> Long.MAX_VALUE).runUpToDamage(snapshots, damage);
        return new WriteAheadLog(disk, directory, options, new SplittableRandom(0), newest, found).with(found);
    }

    private Opened with(LogLoader.Result found) {
        return new Opened(this, found.groups(), found.deleted(), found.lostEnd(), found.summary());
    }

    /**
     * Buffers one record of a group.
     * <ul>
     *   <li>The first record says that a replica was created. The log accepts this record only if the group is unknown,
     *       or if the caller has called {@link #forget}.
     *   <li>After the record {@code Deleted}, the log accepts no more records of the replica. Segments with its entries
     *       can be deleted.
     *   <li>The term of a hard state never falls.
     *   <li>The index of an entry is at most one above the last index. The entry replaces all entries of the group at
     *       its index and after. Its payload is copied.
     *   <li>A snapshot point says that the snapshot file is durable. So the log drops the entries up to this point,
     *       except for entries that {@link #keepAfter} keeps. If the log does not contain the entry at this point, it
     *       drops the later entries, too. The index of a snapshot point is never lower than the index of an earlier
     *       point.
     * </ul>
     */
    public void append(int group, Durable record) {
        if (failure != null || closed) {
            throw new IllegalStateException("The write-ahead log has failed or is closed and takes no more.", failure);
        }
        requireArgument(group >= 0, "The group number %d is negative.", group);
        if (record instanceof Entry entry) {
            requireArgument(
                    entry.length() <= options.maxRecordBytes(),
                    "An entry of %d bytes is above the limit of %d.",
                    entry.length(),
                    options.maxRecordBytes());
        }
        GroupLog log = groups.get(group);
        if (record instanceof Created created) {
            requireArgument(log == null, "Group %d has a replica, or had one that is not forgotten yet.", group);
            log = new GroupLog(group, created);
            groups.put(group, log);
        } else {
            requireArgument(log != null, "Group %d has no replica yet. Create the replica first.", group);
            log.add(record, buffer.size());
        }
        if (log.markChanged()) {
            changedGroups.add(log);
        }
        try {
            buffer.add(group, record, log.lastIndex());
        } catch (RuntimeException | Error broken) {
            // the state of the group already includes the record, but the buffer does not, so the log must not be used
            // any more
            failure = broken;
            throw broken;
        }
    }

    /** Returns whether Raft may add this record now. It only serves an assertion. */
    public boolean obeysRaft(int group, Durable record) {
        return !groups.containsKey(group) || groups.get(group).obeysRaft(record);
    }

    /**
     * Forgets the deleted replica of a group, so that a new replica of the group can be created. Call this when the
     * deletion is durable and no snapshot file of the replica is left.
     */
    public void forget(int group) {
        GroupLog log = groups.get(group);
        require(log != null && log.isDeleted(), "the log forgets a replica only after its deletion is durable");
        groups.remove(group);
    }

    /**
     * Keeps the entries of the group after this index, even if its snapshot contains them, because a follower that lags
     * may need them. Without this call, and after each restart, the log keeps only the entries after the snapshot.
     */
    public void keepAfter(int group, long index) {
        groups.get(group).keepAfter(index);
    }

    /**
     * Makes it possible to delete the oldest segment, if only {@link #keepAfter} prevents this: discards the entries in
     * this segment that are also in a snapshot. Does nothing if there is only one segment.
     *
     * @return for each group with discarded entries, the index of the last discarded entry
     */
    public Map<Integer, Long> discardOldestKept() {
        Map<Integer, Long> discarded = new TreeMap<>();
        if (segments.size() > 1) {
            long oldest = segments.get(0).sequence();
            for (GroupLog log : groups.values()) {
                long last = log.discardKept(oldest);
                if (last > 0) {
                    discarded.put(log.group(), last);
                }
            }
        }
        return discarded;
    }

    /**
     * Lets the next segment begin with a copy of all entries of these groups, so that older segments can be deleted.
     * Call this for groups that need the oldest segment, but cannot take a snapshot. Suppose two of three replicas of a
     * group are away, and the third has an entry that is not committed: without the copy, the log would have to keep
     * the segment with this entry and all later segments, and the other groups would fill the disk.
     *
     * <p>The log does not copy the entries of a group if
     * <ul>
     *   <li>the group has buffered records when the next segment begins,
     *   <li>the copies of all groups would fill more than three quarters of a segment, and more than half of the log,
     *   <li>an entry is damaged, or
     *   <li>the disk is nearly full.
     * </ul>
     *
     * This call replaces earlier ones.
     */
    public void moveToNextSegment(List<Integer> cannotSnapshot) {
        movedGroups = cannotSnapshot;
    }

    /**
     * Finds entries of the group on the disk: all entries from the index {@code first} to the entry {@code last}.
     * Returns nothing if the log does not have all of them any more, or has not synced all of them yet.
     */
    public Optional<EntryReader> locate(int group, long first, Entry last) {
        GroupLog log = groups.get(group);
        return log == null
                ? Optional.empty()
                : log.placesOf(first, last.index(), last.term())
                        .map(places -> new EntryReader(disk, group, first, places, List.copyOf(segments)));
    }

    /**
     * Finds the snapshot of the group, and its durable entries from there up to {@code lastIndex}. Returns nothing if
     * the replica has neither.
     */
    public Optional<StoredReplica> locateReplica(int group, long lastIndex) {
        GroupLog log = groups.get(group);
        SnapshotPoint last = log.lastDurableUpTo(lastIndex);
        long first = log.snapshot().index() + 1;
        long[] places = first > last.index()
                ? new long[0]
                : log.placesOf(first, last.index(), last.term()).orElseThrow();
        EntryReader entries = new EntryReader(disk, group, first, places, List.copyOf(segments));
        return last.index() == 0
                ? Optional.empty()
                : Optional.of(new StoredReplica(group, log.snapshot(), entries, last));
    }

    /**
     * Returns the index of the group's last entry, which may still be buffered. If there is no entry after the snapshot
     * of the group, returns the index of the snapshot.
     */
    public long lastIndex(int group) {
        return groups.get(group).lastIndex();
    }

    /**
     * Makes all buffered records durable, with one write and one fsync. If the records do not fit into the segment,
     * first creates a new segment.
     *
     * @throws DiskFullException if there is no space for a new segment. Then nothing was written, the buffer is
     *     unchanged, and you may call this again. (A file system that copies on write may also report a full disk for a
     *     write into an existing segment. That failure is final like any other, because a part of the batch may be on
     *     disk.)
     * @throws IOException after any other failure; then every later call fails, too
     */
    public void sync() throws IOException {
        requireUsable();
        if (buffer.size() == 0) {
            return;
        }
        try {
            if (activeFile == null || active().end() + buffer.size() > active().bytes()) {
                roll();
            }
            if (active().sequence() != recordedSequence) {
                newest.record(new NewestSegment.Recorded(active().sequence(), active().salt()));
                recordedSequence = active().sequence();
            }
        } catch (DiskFullException full) {
            throw full;
        } catch (IOException | RuntimeException broken) {
            throw latched("A new segment could not be created", broken);
        }
        long offset = active().end();
        appendBuffer();
        for (GroupLog group : changedGroups) {
            group.madeDurable(active().sequence(), offset);
        }
        changedGroups.clear();
        audit(() -> groups.values().stream().allMatch(this::isStored), "after a sync, the segments have all entries");
    }

    /**
     * Writes up to {@code maxBytes} more zeros to a spare file, so that the next segment is ready in time. This is
     * optional. It takes time, so report the results of a {@code sync} before you call this. A good value for
     * {@code maxBytes} is a few times the number of bytes that the {@code sync} wrote.
     */
    public void prepareSpare(long maxBytes) throws IOException {
        requireUsable();
        requireArgument(maxBytes >= 1, "A step of %d bytes prepares nothing.", maxBytes);
        try {
            factory.prepareSpare(maxBytes);
        } catch (IOException | RuntimeException broken) {
            throw latched("A spare segment could not be prepared", broken);
        }
    }

    /**
     * Fills the file of the segment that the first write after a start needs. Call this before the node counts as up.
     * Suppose the next node is restarted then: all clients would wait until this disk has filled the segment.
     */
    public void prepareFirstSegment() throws IOException {
        // Other nodes may share the disk, so sync after each step.
        long stepBytes = SegmentFactory.SPARE_SYNC_BYTES;
        for (long bytes = 0; bytes < options.segmentBytes() && factory.checkSpace(); bytes += stepBytes) {
            prepareSpare(stepBytes);
        }
    }

    /**
     * Deletes the oldest segments, up to the first segment with an entry that a group still needs. Other records, such
     * as votes, never prevent the deletion, because each new segment begins with a copy of them. The newest segment
     * always stays. If you have appended a snapshot point, call {@link #sync} first: until then, the entries before the
     * snapshot point count as needed.
     *
     * @return the number of deleted segments
     */
    public int deleteObsoleteSegments() throws IOException {
        return deleteObsoleteSegments(Integer.MAX_VALUE);
    }

    /** Like {@link #deleteObsoleteSegments()}, but deletes at most this many segments. */
    public int deleteObsoleteSegments(int most) throws IOException {
        requireUsable();
        // the segment that is recorded as the newest must stay, because the next start requires it
        long oldestNeeded = Math.min(oldestNeededSegment(), recordedSequence);
        int count = 0;
        try {
            while (count < most && segments.size() > 1 && segments.get(0).sequence() < oldestNeeded) {
                require(!isNeeded(segments.get(0)), "no group needs a deleted segment");
                require(
                        segments.get(0).sequence() < newest.durableSequence(),
                        "the segment that wal.newest names stays");
                factory.retire(segments.get(0));
                segments.remove(0);
                count++;
            }
            factory.yieldSpace();
        } catch (IOException | RuntimeException broken) {
            throw latched("An obsolete segment could not be deleted", broken);
        }
        return count;
    }

    /**
     * Returns the groups that still need entries in the oldest segment. When each of these groups has taken a snapshot,
     * the segment can be deleted.
     */
    public List<Integer> groupsPinningOldestSegment() {
        if (segments.size() < 2) {
            return List.of();
        }
        long oldest = segments.get(0).sequence();
        return groups.values().stream()
                .filter(group -> group.durableOldestSegment() == oldest)
                .map(GroupLog::group)
                .toList();
    }

    /**
     * Whether the log has enough space for now: half of the newest segment is unused, or there is space for the next
     * segment. If not, keep the remaining space for terms, votes and snapshot points. Snapshot points allow the log to
     * delete old segments. A segment that is smaller than usual does not count, even if it is empty: the log has
     * created it on a full disk, only for these records.
     */
    public boolean checkSpaceAhead() {
        boolean halfUnused = activeFile != null
                && active().bytes() >= options.segmentBytes()
                && active().end() <= active().bytes() / 2;
        return halfUnused || factory.checkSpace();
    }

    /** Any thread may use the result. */
    public LogPositions positions() {
        return history;
    }

    /** Size of a segment file, unless a batch needs more or the disk is full. */
    public long segmentBytes() {
        return options.segmentBytes();
    }

    /** Free space on the disk, see {@link Disk#usableBytes}. */
    public long usableBytes() {
        return disk.usableBytes();
    }

    /** Size of all segment files; a spare is not counted. */
    public long totalBytes() {
        return segments.stream().mapToLong(Segment::bytes).sum();
    }

    /** Size of the records that the next {@code sync} writes. */
    public long bufferedBytes() {
        return buffer.size();
    }

    /**
     * Closes the log. If possible, first writes a seal. This record proves that all records before it were durable.
     * Buffered records are discarded, because they were never acknowledged.
     */
    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        factory.close();
        if (activeFile == null) {
            return;
        }
        try (DiskFile file = activeFile) {
            boolean sealable = failure == null
                    && buffer.size() == 0
                    && active().end() + RecordFormat.HEADER_BYTES <= active().bytes();
            if (sealable) {
                buffer.addSeal();
                file.write(active().end(), buffer.placedAtEndOf(active()));
                file.sync();
            }
        }
    }

    private Segment active() {
        return segments.getLast();
    }

    private void replaceActive(Segment segment) {
        segments.set(segments.size() - 1, segment);
    }

    private void appendBuffer() throws IOException {
        Segment segment = active();
        require(segment.sequence() == newest.durableSequence(), "wal.newest names a segment before it gets records");
        try {
            activeFile.write(segment.end(), buffer.placedAtEndOf(segment));
            activeFile.sync();
        } catch (IOException | RuntimeException broken) {
            throw latched("A batch could not be written to " + disk.describe(segment.path()), broken);
        }
        replaceActive(segment.withEnd(segment.end() + buffer.size()));
        history.reach(active());
        buffer.clear();
    }

    /**
     * Starts a new segment. When this returns, the new file and its name are durable. The records in the previous
     * segment are durable already, because {@link #sync} or the loader has synced them.
     */
    private void roll() throws IOException {
        Segment previous = segments.isEmpty() ? null : active();
        long sequence = previous == null ? 1 : previous.sequence() + 1;
        long salt = saltSource.nextLong();
        MovedEntries moved = new MovedEntries(disk, segments, sequence);
        RecordBuffer checkpoint = checkpoint(moved);
        long checkpointEnd = SegmentHeader.BYTES + (long) checkpoint.size();
        long bytes = nextSegmentBytes(checkpointEnd + buffer.size());
        SegmentHeader header = new SegmentHeader(
                sequence,
                salt,
                bytes,
                checkpointEnd,
                previous == null ? 0 : previous.end(),
                previous == null ? 0 : previous.salt(),
                history.latestEnds(SegmentHeader.EARLIER_MAX));
        Segment next =
                new Segment(sequence, salt, directory + "/" + Segment.fileName(sequence), SegmentHeader.BYTES, bytes);
        require(checkpointEnd + buffer.size() <= bytes, "a new segment has room for the waiting batch");
        ByteBuffer records = checkpoint.placedAtEndOf(next);
        ByteBuffer start = ByteBuffer.allocate(SegmentHeader.BYTES + records.remaining());
        header.encode(start);
        start.position(SegmentHeader.BYTES).put(records);
        DiskFile created = factory.create(sequence, start.flip(), bytes);
        try {
            if (previous != null) {
                release(previous);
            }
        } finally {
            expect(segments.isEmpty() || active().sequence() + 1 == next.sequence(), "segments have no gaps");
            activeFile = created;
            segments.add(next.withEnd(checkpointEnd));
            moved.finish();
            movedGroups = List.of();
        }
    }

    /**
     * Returns the size of the next segment. It must have space for {@code neededBytes}: its header, its checkpoint and
     * the buffered records.
     *
     * <p>If the disk has no space for a segment of the usual size, the first segment after a start is smaller: besides
     * the needed bytes, it takes half of the free space. New records never go to a segment that the loader has read. So
     * without this rule, a node that restarts on a full disk could not store a vote. If this happened to a majority of
     * the nodes, no leader could be elected, and even reads would fail.
     *
     * <p>Later segments may be smaller than usual, too, but not smaller than the current segment. Example: the disk has
     * 10 MiB free at the start, so the first segment gets 5 MiB. Then the log cuts 30 MiB off the old segment, so 35
     * MiB are free, and the next segment gets 17 MiB. After that, 18 MiB are free, and a segment of 9 MiB is refused.
     * Without this limit, the entries of leaders on other nodes would fill the disk, and there would be no space for
     * snapshots.
     */
    private long nextSegmentBytes(long neededBytes) {
        long leastBytes = wholeBlocks(neededBytes + SegmentHeader.BYTES - 1);
        long usualBytes = Math.max(options.segmentBytes(), leastBytes);
        if (factory.checkSpace()) {
            return usualBytes;
        }
        long smallerBytes = Math.max(leastBytes, wholeBlocks((leastBytes + disk.usableBytes()) / 2));
        boolean refused = activeFile != null && smallerBytes < active().bytes();
        return refused ? usualBytes : Math.min(usualBytes, smallerBytes);
    }

    private static long wholeBlocks(long bytes) {
        return bytes / SegmentHeader.BYTES * SegmentHeader.BYTES;
    }

    /**
     * Gives the unused end of the previous segment back to the file system. This need not be durable, because the
     * header of the new segment says where the records of the previous segment end. A segment with a hard link stays
     * as it is, because the directory with the link has no new segment, and would miss the end.
     */
    private void release(Segment previous) throws IOException {
        try (DiskFile file = activeFile == null ? disk.open(previous.path()) : activeFile) {
            if (disk.hasOtherNames(previous.path())) {
                return;
            }
            disk.shorten(previous.path(), file, previous.end());
        }
        replaceActive(previous.withBytes(previous.end()));
    }

    /**
     * Returns the records with which a new segment begins. They contain the whole durable state of every group, except
     * for the entries. So older segments are needed only for their entries. The entries of {@link #movedGroups} are
     * copied, too.
     */
    private RecordBuffer checkpoint(MovedEntries moved) throws IOException {
        RecordBuffer records = new RecordBuffer();
        boolean hasSpace = factory.checkSpace();
        try (moved) {
            for (GroupLog group : groups.values()) {
                for (Durable record : group.checkpoint()) {
                    records.add(group.group(), record, group.durableLastIndex());
                }
                if (hasSpace && movedGroups.contains(group.group())) {
                    moved.copy(group, records, movedMaxBytes());
                }
            }
        }
        return records;
    }

    /** A node with little memory for items has small segments, but may have many entries that are not committed. */
    private long movedMaxBytes() {
        long halfBytes = Math.min(totalBytes(), disk.usableBytes()) / 2;
        return Math.max(options.segmentBytes() / 4 * 3, Math.min(halfBytes, MOVED_MAX_BYTES));
    }

    private boolean isNeeded(Segment segment) {
        return groups.values().stream().anyMatch(group -> group.needs(segment.sequence()));
    }

    private boolean isStored(GroupLog group) {
        return group.isStoredIn(segments.get(0), active());
    }

    private long oldestNeededSegment() {
        return groups.values().stream()
                .mapToLong(GroupLog::durableOldestSegment)
                .min()
                .orElse(GroupLog.NONE);
    }

    private void requireUsable() throws IOException {
        if (failure != null) {
            throw new IOException("The write-ahead log failed earlier and is not used any more.", failure);
        }
        require(!closed, "nobody uses a closed log");
    }

    private IOException latched(String what, Exception cause) {
        failure = cause;
        rethrowViolation(cause);
        return new IOException(
                what + "; the write-ahead log " + disk.describe(directory)
                        + " is not used any more and the node has to stop. Check the disk before it is started again.",
                cause);
    }

    private static void requireArgument(boolean holds, String message, long value) {
        requireArgument(holds, message, value, 0);
    }

    /** The last parameters are numbers and not objects, because this runs for every record and must not allocate. */
    private static void requireArgument(boolean holds, String message, long first, long second) {
        if (!holds) {
            throw new IllegalArgumentException(String.format(message, first, second));
        }
    }
}
