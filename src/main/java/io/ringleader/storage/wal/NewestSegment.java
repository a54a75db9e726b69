package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFullException;
import io.ringleader.storage.disk.OtherReleaseException;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes the file that names the newest segment of the log. With this file, a starting node notices if the
 * newest segments are missing, or even the whole directory of the log. The file is beside this directory. It is a
 * {@link CheckedText}:
 *
 * <pre>
 * ringleader write-ahead log, format 1
 * newest segment SIXTEEN HEX DIGITS OF ITS SEQUENCE
 * salt SIXTEEN HEX DIGITS
 * crc32c EIGHT HEX DIGITS OF ALL LINES BEFORE
 * </pre>
 *
 * When a new segment is created, the log first makes the segment durable, then replaces this file, and then writes
 * records to the segment. So after a crash, this file may name an older segment than the newest one. In this case, the
 * later segments contain no new records. Only the log loop uses this class.
 */
public final class NewestSegment {
    private static final String SUFFIX = ".newest";
    private static final Pattern LINES = Pattern.compile(
            "ringleader write-ahead log, format 1\\n" + "newest segment ([0-9a-f]{16})\\nsalt ([0-9a-f]{16})\\n");

    /** The sequence and the salt of a segment that must exist. */
    record Recorded(long sequence, long salt) {}

    private final Disk disk;
    private final String path;
    private long durableSequence;

    /** @param directory of the log */
    NewestSegment(Disk disk, String directory) {
        this.disk = disk;
        this.path = pathFor(directory);
    }

    /** The path of the file for the log in this directory. */
    public static String pathFor(String directory) {
        return directory + SUFFIX;
    }

    /** Returns the segment that this process has last recorded or settled; 0 if there is none. */
    long durableSequence() {
        return durableSequence;
    }

    String describe() {
        return disk.describe(path);
    }

    /**
     * Reads the file. Returns empty if the file does not exist.
     *
     * @throws DamagedFileException if the file is damaged
     * @throws OtherReleaseException if the file is undamaged and has another format
     */
    Optional<Recorded> read() throws IOException {
        if (!disk.exists(path)) {
            return Optional.empty();
        }
        Matcher lines = CheckedText.read(disk, path, LINES)
                .orElseThrow(() -> DamagedFileException.ofLog(
                        describe(), 0, "This file, which says how far the log reaches, is damaged."));
        return Optional.of(
                new Recorded(Long.parseUnsignedLong(lines.group(1), 16), Long.parseUnsignedLong(lines.group(2), 16)));
    }

    /**
     * Replaces the file, durably. If the file exists, this works even on a full disk: the next segment may already
     * exist, and the log must be able to use it.
     *
     * @throws DiskFullException if there is no space for a new file
     */
    void record(Recorded newest) throws IOException {
        require(newest.sequence() > durableSequence, "wal.newest only moves forward");
        CheckedText.replaceOrOverwrite(disk, path, text(newest));
        durableSequence = newest.sequence();
    }

    /**
     * Writes the text that {@link #read} has returned again, and syncs it. Suppose the disk was full, so an earlier
     * process wrote over the old text, and its fsync failed. Then the file may seem to have the new text although the
     * disk still has the old one. The log must not delete the segment that the old text names before the new text is
     * durable.
     */
    void settle(Recorded found) throws IOException {
        CheckedText.overwrite(disk, path, text(found));
        durableSequence = found.sequence();
    }

    private static String text(Recorded newest) {
        return String.format(
                "ringleader write-ahead log, format 1\nnewest segment %016x\nsalt %016x\n",
                newest.sequence(), newest.salt());
    }
}
