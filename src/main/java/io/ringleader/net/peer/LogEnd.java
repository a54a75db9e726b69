package io.ringleader.net.peer;

import java.nio.ByteBuffer;

/**
 * How far the write-ahead log of a node has durably reached. Nodes remember the log ends of each other, and return them
 * in the handshake. So a node finds out if its data directory was reverted to an earlier state.
 *
 * @param log the id of the log. Its lowest 16 bits are the id of the node
 * @param segment the number of the newest segment
 * @param salt the salt of that segment
 * @param offset where its records end
 */
public record LogEnd(long log, long segment, long salt, long offset) {
    public static final LogEnd NONE = new LogEnd(0, 0, 0, 0);

    public static LogEnd read(ByteBuffer in) {
        return new LogEnd(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /**
     * Returns whether every log that has reached this end has also reached the other end. A later segment does not
     * prove this, because a reverted node also writes later segments.
     */
    public boolean covers(LogEnd other) {
        return log == other.log && segment == other.segment && salt == other.salt && offset >= other.offset;
    }

    public int node() {
        return (int) (log & 0xffff);
    }
}
