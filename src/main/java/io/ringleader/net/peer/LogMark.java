package io.ringleader.net.peer;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * How far the write-ahead log of a node has durably reached. Nodes remember the marks of each other, and return them in
 * the handshake. So a node finds out if its data directory was put back to an earlier state.
 *
 * @param log the id of the log. Its lowest 16 bits are the id of the node
 * @param segment the number of the newest segment
 * @param salt the salt of that segment
 * @param offset where its records end
 */
public record LogMark(long log, long segment, long salt, long offset) {
    public static final LogMark NONE = new LogMark(0, 0, 0, 0);

    private static final int HEX = 16;
    private static final Pattern LINE = Pattern.compile(
            "^node \\d{1,5} has written log ([0-9a-f]{16}) to segment (\\d{1,18}) salt ([0-9a-f]{16})"
                    + " offset (\\d{1,18})$",
            Pattern.MULTILINE);

    public static LogMark read(ByteBuffer in) {
        return new LogMark(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** Returns the marks in the text of the file {@code nodes}. */
    public static List<LogMark> allIn(String file) {
        return LINE.matcher(file)
                .results()
                .map(line -> new LogMark(
                        Long.parseUnsignedLong(line.group(1), HEX),
                        Long.parseLong(line.group(2)),
                        Long.parseUnsignedLong(line.group(3), HEX),
                        Long.parseLong(line.group(4))))
                .toList();
    }

    public int node() {
        return (int) (log & 0xffff);
    }

    /** Returns the line for the file {@code nodes}. */
    public String line() {
        return String.format(
                Locale.ROOT,
                "node %d has written log %016x to segment %d salt %016x offset %d\n",
                node(),
                log,
                segment,
                salt,
                offset);
    }
}
