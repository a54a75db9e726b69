package io.ringleader.storage.wal;

import io.ringleader.raft.PersistentState;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.snapshot.SnapshotFiles.SnapshotId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads all segments of a log when a node starts, and decides by {@link SegmentRule} how to use each of them. */
public final class LogLoader {
    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    /**
     * What the loader has found.
     *
     * @param earlier the ends of the segments before the oldest segment
     * @param recordedSequence the number of the newest segment, from the file that {@link NewestSegment} reads; 0 if
     *     this file does not exist
     * @param lostEnd see {@link WriteAheadLog.Opened}
     */
    record Result(
            List<Segment> segments,
            List<LogPositions.Position> earlier,
            long recordedSequence,
            Map<Integer, PersistentState> groups,
            Set<Integer> deleted,
            Map<Integer, GroupLog> logs,
            Optional<DamagedFileException> lostEnd,
            String summary) {}

    /** A segment file whose header was read. */
    private record Candidate(long sequence, String path, SegmentHeader header, Optional<String> headerDefect) {}

    private final Disk disk;
    private final String directory;
    private final NewestSegment newest;
    private final Replay replay;
    private final List<Segment> segments = new ArrayList<>();
    private String tail = "the log ends cleanly";
    private Optional<DamagedFileException> lostEnd = Optional.empty();

    /** @param notLoaded see {@link WriteAheadLog#open} */
    LogLoader(Disk disk, String directory, NewestSegment newest, IntToLongFunction notLoaded) {
        this.newest = newest;
        this.replay = new Replay(notLoaded);
        this.disk = disk;
        this.directory = directory;
    }

    Result run() throws IOException {
        List<Candidate> candidates = candidates();
        return result(candidates, readAll(candidates));
    }

    /**
     * Like {@link #run}, but the log ends at its first damage. Only for a disk that refuses changes.
     *
     * @param snapshots the newest snapshot file of each group
     * @param damage why the log cannot be opened. Suppose a snapshot has a later term than the log: the segments alone do
     *     not show this damage
     */
    Result runUpToDamage(Collection<SnapshotId> snapshots, DamagedFileException damage) throws IOException {
        List<Candidate> candidates = candidates();
        DamagedFileException first = damage;
        try {
            readAll(candidates);
        } catch (DamagedFileException e) {
            first = e;
        }
        replay.endEarly(snapshots);
        lostEnd = Optional.of(
                new DamagedFileException(first.file(), first.offset(), first.getMessage() + lostEntries(candidates)));
        return result(candidates, 0);
    }

    /** Returns a sentence for each group of which the files show more entries than the replay has. */
    private String lostEntries(List<Candidate> candidates) throws IOException {
        Map<Integer, Long> lastIndexes = new TreeMap<>();
        for (Candidate candidate : candidates) {
            if (candidate.header() != null) {
                try (DiskFile file = disk.open(candidate.path())) {
                    new SegmentScan(file::read, Math.toIntExact(file.size()), candidate.header())
                            .findEntries(lastIndexes::put);
                }
            }
        }
        StringBuilder sentences = new StringBuilder();
        lastIndexes.forEach((group, last) -> {
            if (last > replay.lastIndex(group)) {
                sentences.append(" Partition " + group + " loses the last " + (last - replay.lastIndex(group))
                        + " of its " + last + " entries.");
            }
        });
        return sentences.toString();
    }

    /** Returns the result of {@link #requireEnd}. */
    private long readAll(List<Candidate> candidates) throws IOException {
        for (int i = 0; i < candidates.size(); i++) {
            Candidate before = i == 0 ? null : candidates.get(i - 1);
            Candidate after = i + 1 == candidates.size() ? null : candidates.get(i + 1);
            segment(before, candidates.get(i), after);
        }
        return requireEnd();
    }

    private Result result(List<Candidate> candidates, long recordedSequence) throws IOException {
        // Suppose an earlier process renamed a new segment, and died before it synced the directory: then the new name
        // is not durable yet.
        disk.syncDirectory(directory);
        Map<Integer, GroupLog> logs = new TreeMap<>();
        Map<Integer, PersistentState> groups = replay.finish(logs, this::nameOf);
        String summary = segments.size() + " segments, " + replay.records() + " records, " + groups.size() + " groups; "
                + (segments.isEmpty() ? "the log is new" : tail);
        SegmentHeader oldest = segments.isEmpty() ? null : candidates.get(0).header();
        List<LogPositions.Position> earlier = oldest == null ? List.of() : oldest.earlier();
        return new Result(segments, earlier, recordedSequence, groups, replay.deleted(), logs, lostEnd, summary);
    }

    private String nameOf(long sequence) {
        return disk.describe(directory + "/" + Segment.fileName(sequence));
    }

    /**
     * Checks that no segment is missing at the end of the log. Returns the number of the newest segment, from the file
     * that {@link NewestSegment} reads, or 0 if this file does not exist.
     */
    private long requireEnd() throws IOException {
        Optional<NewestSegment.Recorded> recorded = newest.read();
        if (recorded.isEmpty()) {
            // A new log creates its first segment, then this file, and then writes the first record. So if the node
            // crashed before it created this file, the log has no records.
            boolean neverWritten = segments.isEmpty() || (segments.get(0).sequence() == 1 && replay.records() == 0);
            if (!neverWritten) {
                throw DamagedFileException.ofLog(
                        newest.describe(),
                        0,
                        "This file, which says how far the log reaches, is missing, and the log in "
                                + disk.describe(directory) + " is not new.");
            }
            return 0;
        }
        long sequence = recorded.get().sequence();
        String path = nameOf(sequence);
        Segment found = segments.stream()
                .filter(segment -> segment.sequence() == sequence)
                .findFirst()
                .orElseThrow(() -> DamagedFileException.ofLog(
                        path,
                        0,
                        "This segment is missing: " + newest.describe() + " says that the log reaches to it, and "
                                + (segments.isEmpty()
                                        ? "there is no segment at all."
                                        : "the newest there is "
                                                + segments.getLast().path() + ".")));
        if (found.salt() != recorded.get().salt()) {
            throw DamagedFileException.ofLog(
                    path, 0, "This segment is from another log than the one that " + newest.describe() + " speaks of.");
        }
        newest.settle(recorded.get());
        return sequence;
    }

    /**
     * Deletes the temporary files of a log that is not open, and returns the names of its other files. The log needs
     * none of these files: each is either a new segment that was never used, or an obsolete segment that
     * {@code GradualDeletion} has renamed.
     */
    public static List<String> deleteTemporary(Disk disk, String directory) throws IOException {
        List<String> others = new ArrayList<>();
        for (String name : disk.list(directory)) {
            if (name.endsWith(Disk.TEMPORARY_SUFFIX)) {
                disk.delete(directory + "/" + name);
            } else {
                others.add(name);
            }
        }
        return others;
    }

    /** Returns the segment files in their order. */
    private List<Candidate> candidates() throws IOException {
        List<Candidate> candidates = new ArrayList<>();
        for (String name : deleteTemporary(disk, directory)) {
            String path = directory + "/" + name;
            long sequence = Segment.sequenceOf(name);
            if (sequence < 0) {
                LOG.warn("{} is not a segment of the write-ahead log and is left alone.", disk.describe(path));
                continue;
            }
            candidates.add(candidate(sequence, path));
        }
        return candidates;
    }

    private Candidate candidate(long sequence, String path) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
        int available;
        try (DiskFile file = disk.open(path)) {
            available = file.read(0, bytes);
        }
        Optional<String> defect = SegmentHeader.defect(bytes, available, sequence, disk.describe(path));
        return new Candidate(sequence, path, defect.isEmpty() ? SegmentHeader.decode(bytes) : null, defect);
    }

    private static boolean isLinked(Candidate before, Candidate candidate) {
        return before == null
                || (before.header() != null
                        && candidate.header() != null
                        && candidate.sequence() == before.sequence() + 1
                        && candidate.header().previousSalt() == before.header().salt());
    }

    private void segment(Candidate before, Candidate candidate, Candidate after) throws IOException {
        if (candidate.header() == null) {
            throw DamagedFileException.ofLog(
                    disk.describe(candidate.path()), 0, candidate.headerDefect().orElseThrow());
        }
        try (DiskFile file = disk.open(candidate.path())) {
            // The header of the next segment says where this segment ends. If the next segment is damaged or does not
            // follow this segment, read this segment up to the end of its file. The check of the next segment then
            // reports the error.
            boolean endIsKnown = after != null && isLinked(candidate, after);
            long recordedEnd = endIsKnown ? after.header().previousEnd() : file.size();
            SegmentScan scan = new SegmentScan(
                    file::read, Math.toIntExact(Math.min(file.size(), recordedEnd)), candidate.header());
            Optional<DamagedFileException> contradiction =
                    isLinked(before, candidate) ? replay(scan, candidate) : Optional.empty();
            scan.finish();
            segments.add(new Segment(
                    candidate.sequence(), candidate.header().salt(), candidate.path(), scan.validEnd(), file.size()));

            SegmentRule rule = SegmentRule.decide(new SegmentRule.Conditions(
                    isLinked(before, candidate),
                    scan.validEnd() >= candidate.header().checkpointEnd(),
                    after == null,
                    after != null && (!endIsKnown || scan.validEnd() == recordedEnd),
                    scan.restIsZero(),
                    after == null && scan.laterBatch() >= 0));
            if (rule.isCorruption()) {
                refuse(rule, before, candidate, after, scan);
            }
            if (rule == SegmentRule.TORN_TAIL) {
                requireSameAgain(candidate, scan);
            }
            if (contradiction.isPresent()) {
                throw contradiction.get();
            }

            if (after == null) {
                settleTail(candidate, file, scan);
            }
        }
    }

    /**
     * Replays the valid records. If a record contradicts the earlier records, returns this error. The caller first looks
     * for other errors, because they may explain the contradiction.
     */
    private Optional<DamagedFileException> replay(SegmentScan scan, Candidate candidate) throws IOException {
        String name = disk.describe(candidate.path());
        Optional<DamagedFileException> contradiction = Optional.empty();
        while (contradiction.isEmpty() && scan.next()) {
            try {
                replay.record(scan, candidate.sequence(), name);
            } catch (DamagedFileException e) {
                contradiction = Optional.of(e);
            }
        }
        return contradiction;
    }

    /**
     * Reads the damaged end of the segment a second time, before it is given up for good. Perhaps the end is undamaged,
     * and a bit flipped while it was read.
     *
     * @throws IOException if the second read returns other bytes. This does not prove damage on the disk, so it is not
     *     a {@link DamagedFileException}
     */
    private void requireSameAgain(Candidate candidate, SegmentScan scan) throws IOException {
        int difference = scan.differenceWhenReadAgain();
        if (difference >= 0) {
            throw differentBytes(candidate, difference);
        }
    }

    private IOException differentBytes(Candidate candidate, int offset) {
        return new IOException("Reading " + disk.describe(candidate.path()) + " twice gave different bytes at offset "
                + offset + ". Check the disk, its cable and the memory.");
    }

    /** Writes the records of the last batch again. Each record is checked again, because it is read again. */
    private void rewriteLastBatch(Candidate candidate, DiskFile file, SegmentScan scan) throws IOException {
        SegmentScan batch = new SegmentScan(file::read, scan.lastBatchStart(), scan.validEnd(), candidate.header());
        while (batch.next()) {
            file.write(batch.offset(), batch.bytes().slice(batch.at(), batch.validEnd() - batch.offset()));
        }
        if (batch.validEnd() != scan.validEnd()) {
            throw differentBytes(candidate, batch.validEnd());
        }
    }

    /**
     * Writes the last batch again and syncs it, before the node relies on it. Suppose the fsync of this batch failed,
     * and then the process ended. The kernel may now treat the pages as clean although the disk does not have them, so
     * an fsync alone would do nothing. A new write makes the pages dirty, so the fsync really writes them. Earlier
     * batches need no new write, because each batch was synced before the next batch was begun.
     *
     * <p>If damaged bytes follow the last complete record, this method does not remove them. The log never appends to
     * this old segment. The next records go to a new segment, whose header says where the valid records of the old
     * segment end. Then the log cuts off the old file at that point.
     */
    private void settleTail(Candidate candidate, DiskFile file, SegmentScan scan) throws IOException {
        rewriteLastBatch(candidate, file, scan);
        file.sync();
        if (!scan.endsCleanly()) {
            tail = "a torn tail was cut from "
                    + disk.describe(candidate.path()) + " at offset " + scan.validEnd() + ", where "
                    + scan.describeDamage();
        }
        if (file.size() < candidate.header().segmentBytes()) {
            lostEnd = Optional.of(DamagedFileException.ofLog(
                    disk.describe(candidate.path()),
                    file.size(),
                    "The newest segment ends here, but it was durable with "
                            + candidate.header().segmentBytes()
                            + " bytes before its first record counted, and nothing shortens it. So its end is lost, perhaps"
                            + " with votes and with entries that were acknowledged."));
        }
    }

    private void refuse(SegmentRule rule, Candidate before, Candidate candidate, Candidate after, SegmentScan scan)
            throws DamagedFileException {
        String file = disk.describe(candidate.path());
        switch (rule) {
            case MISSING_SEGMENT ->
                throw DamagedFileException.ofLog(
                        file,
                        0,
                        "This segment does not follow the one before it, " + disk.describe(before.path())
                                + ": a segment between them is missing, or one of the two is from another log.");
            case CORRUPT_CHECKPOINT ->
                throw DamagedFileException.ofLog(
                        file,
                        scan.validEnd(),
                        "In the checkpoint, which was durable before the file got its name and ends at offset "
                                + candidate.header().checkpointEnd() + ", " + scan.describeDamage() + ".");
            case CORRUPT_CLOSED ->
                throw DamagedFileException.ofLog(
                        file,
                        scan.validEnd(),
                        "The segment was closed with records up to offset "
                                + after.header().previousEnd() + ", but here " + scan.describeDamage() + ".");
            case CORRUPT_MIDDLE ->
                throw DamagedFileException.ofLog(
                        file,
                        scan.validEnd(),
                        "Here " + scan.describeDamage() + ", but at offset " + scan.laterBatch()
                                + " there is a record that was only written once all up to offset " + scan.validEnd()
                                + " and beyond was durable.");
            default -> throw new IllegalStateException("The rule " + rule + " is no reason to refuse.");
        }
    }
}
