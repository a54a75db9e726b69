package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.require;

/**
 * A segment file of the write-ahead log that already has its final name.
 *
 * @param sequence the number of the segment
 * @param salt the random salt of the segment, see {@link SegmentHeader}
 * @param path the path of the file
 * @param end the offset after the last record; grows while records are appended to the segment
 * @param bytes the size of the file
 */
public record Segment(long sequence, long salt, String path, long end, long bytes) {
    static final String SUFFIX = ".log";

    private static final int HEX_DIGITS = 16;

    Segment withEnd(long newEnd) {
        require(end <= newEnd && newEnd <= bytes, "records are appended, and stay within their segment");
        return new Segment(sequence, salt, path, newEnd, bytes);
    }

    Segment withBytes(long newBytes) {
        require(newBytes >= end, "a shortened segment keeps its records");
        return new Segment(sequence, salt, path, end, newBytes);
    }

    public static String fileName(long sequence) {
        return String.format("%016x%s", sequence, SUFFIX);
    }

    /** Returns the number of the segment with this file name, or -1 if this is not the name of a segment. */
    public static long sequenceOf(String fileName) {
        if (fileName.length() != HEX_DIGITS + SUFFIX.length()
                || !fileName.endsWith(SUFFIX)
                || !fileName.chars().limit(HEX_DIGITS).allMatch(digit -> "0123456789abcdef".indexOf(digit) >= 0)) {
            return -1;
        }
        return Long.parseUnsignedLong(fileName.substring(0, HEX_DIGITS), HEX_DIGITS);
    }
}
