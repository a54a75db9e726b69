package io.ringleader.net.tcp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;

/**
 * A ring of a fixed size for the input that a socket loop has read, until the loop of the handlers takes it. The ring is
 * outside the heap, so the kernel writes into it directly. A position counts all bytes that the ring has ever had.
 *
 * <p>The loop of the handlers releases each piece at once, in order. If a connection cannot take its whole piece, the
 * connection {@linkplain #keep keeps} a copy of the rest, and the ring has that much less room. So all input between
 * the loops fits into the size of the ring, and no connection blocks the input of another connection.
 */
final class ReadAhead {
    private final int capacity;

    // Only the socket loop uses these fields.
    private final ByteBuffer writing;
    private long written;

    // Only the loop of the handlers writes these fields.
    private final ByteBuffer reading;
    private volatile long released;
    private volatile int keptBytes;

    ReadAhead(int capacity) {
        this.capacity = capacity;
        writing = ByteBuffer.allocateDirect(capacity);
        reading = writing.duplicate();
    }

    // ---- on the socket loop

    /** Returns the position of the next piece. */
    long position() {
        return written;
    }

    /** Reads one piece. Returns its length: 0 if the ring has no room or the channel no input, -1 at the end. */
    int read(ReadableByteChannel channel, int maxBytes) throws IOException {
        long usedBytes = written - released; // before keptBytes, which grows before a piece is released
        int start = index(written);
        int roomBytes = (int) Math.min(capacity - usedBytes - keptBytes, Math.min(maxBytes, capacity - start));
        if (roomBytes <= 0) {
            return 0;
        }
        int count = channel.read(writing.limit(start + roomBytes).position(start));
        written += Math.max(0, count);
        return count;
    }

    // ---- on the loop of the handlers

    /** Returns a piece, in a buffer that is valid until the next call. */
    ByteBuffer piece(long position, int length) {
        int start = index(position);
        return reading.limit(start + length).position(start);
    }

    /** Returns a copy of the rest of a piece, which counts as used until it is {@linkplain #drop dropped}. */
    ByteBuffer keep(ByteBuffer rest) {
        keptBytes = keptBytes + rest.remaining();
        return ByteBuffer.allocate(rest.remaining()).put(rest).flip();
    }

    void drop(ByteBuffer kept) {
        keptBytes = keptBytes - kept.capacity();
    }

    /** Frees the ring up to this position. */
    void release(long position) {
        released = position;
    }

    // ---- on any thread

    int keptBytes() {
        return keptBytes;
    }

    private int index(long position) {
        return capacity == 0 ? 0 : (int) (position % capacity);
    }
}
