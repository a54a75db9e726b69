package io.ringleader.storage;

import io.ringleader.loop.Clock;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Disk;
import java.io.IOException;
import java.util.Formatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code clock}, which notes the times of a node's partitions beside the monotonic clock of its machine. With these
 * notes, the next process can count the time for which the node was stopped. Without them, items only expire later. So the
 * node ignores a file that is damaged or has an unknown format, and never syncs the file. Any thread may use this class.
 *
 * @param origin see {@link Clock#monotonicOrigin}
 * @param monotonicNanos when the notes were taken
 */
public record ClockFile(String origin, long monotonicNanos, long clusterId, List<Note> notes) {
    public static final String NAME = "clock";

    private static final Pattern HEADER = Pattern.compile(
            "ringleader clock, format 1\norigin (.*)\nmonotonic (-?\\d{1,18})\ncluster (\\p{XDigit}{16})\n");
    private static final Pattern NOTE = Pattern.compile(
            "partition (\\d{1,5}) index (\\d{1,18}) term (\\d{1,18}) stamp (\\d{1,18}) ahead (-?\\d{1,18})\n");

    /**
     * An entry in the log of a replica. Index and term alone are not enough, because a single node whose log
     * was reverted uses them again.
     *
     * @param stampMillis the highest time stamp up to this entry
     */
    public record Position(long index, long term, long stampMillis) {}

    /** @param aheadMillis how far the time of the partition is ahead of the monotonic clock, until the next time stamp */
    public record Note(int partition, Position position, long aheadMillis) {}

    /**
     * Returns the notes if they belong to this cluster and to this clock. After a reboot there are none, because a reboot looks
     * like the move of a disk to another machine, whose clock shows any time.
     */
    public List<Note> notesFor(long wantedClusterId, Clock clock) {
        boolean isSameClock = clock.monotonicOrigin().equals(Optional.of(origin));
        return clusterId == wantedClusterId && isSameClock && monotonicNanos <= clock.monotonicNanos()
                ? notes
                : List.of();
    }

    /** Returns empty if the file is missing, or cannot be read. */
    public static Optional<ClockFile> read(Disk disk) {
        try {
            return disk.exists(NAME) ? CheckedText.read(disk, NAME).flatMap(ClockFile::parse) : Optional.empty();
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<ClockFile> parse(String text) {
        Matcher header = HEADER.matcher(text);
        if (!header.lookingAt()) {
            return Optional.empty();
        }
        List<Note> notes = NOTE.matcher(text).results().map(ClockFile::noteIn).toList();
        return Optional.of(new ClockFile(
                header.group(1), number(header, 2), HexFormat.fromHexDigitsToLong(header.group(3)), notes));
    }

    private static Note noteIn(MatchResult line) {
        Position position = new Position(number(line, 2), number(line, 3), number(line, 4));
        return new Note(Integer.parseInt(line.group(1)), position, number(line, 5));
    }

    private static long number(MatchResult line, int group) {
        return Long.parseLong(line.group(group));
    }

    public void write(Disk disk) throws IOException {
        // Other locales may write Arabic digits, which the patterns do not match.
        Formatter out = new Formatter(Locale.ROOT);
        out.format(
                "ringleader clock, format 1\norigin %s\nmonotonic %d\ncluster %016x\n",
                origin, monotonicNanos, clusterId);
        for (Note note : notes) {
            Position at = note.position;
            out.format(
                    "partition %d index %d term %d stamp %d ahead %d\n",
                    note.partition, at.index, at.term, at.stampMillis, note.aheadMillis);
        }
        CheckedText.replaceWithoutSync(disk, NAME, out.toString());
    }
}
