package io.ringleader.store.command;

import io.ringleader.mark.Marks;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads a snapshot through a buffer and knows its position. Does not trust the lengths in the snapshot. Suppose a
 * damaged snapshot announces a value of 1 GB, but ends after 1 MB: then this class does not allocate 1 GB.
 */
public final class SnapshotInput {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int TRUSTED_BYTES = 2 << 20;

    private final SnapshotSource source;
    private final byte[] buffer = new byte[Marks.size("bytes of a snapshot that are read at once", 64, CHUNK_BYTES)];
    private int next;
    private int limit;
    private long offset;

    public SnapshotInput(SnapshotSource source) {
        this.source = source;
    }

    /** Reads exactly {@code length} bytes into a new array. */
    public byte[] read(int length, String what) throws IOException {
        return read(
                new byte
                        [Math.min(
                                length,
                                Marks.size("bytes of a field that a snapshot may announce", 16, TRUSTED_BYTES))],
                length,
                what);
    }

    /**
     * Reads exactly {@code length} bytes. Returns the caller's array, which then begins with these bytes. If the
     * caller's array is too small, returns a new array instead.
     *
     * @param into the caller's array; must not be empty
     */
    public byte[] read(byte[] into, int length, String what) throws IOException {
        byte[] bytes = into;
        int filled = 0;
        while (filled < length) {
            if (filled == bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * filled));
            }
            if (!fill()) {
                throw new MalformedBytesException("The snapshot ends at offset " + offset + ", in the middle of: "
                        + what + " (" + filled + " of " + length + " bytes).");
            }
            int count = Math.min(Math.min(length, bytes.length) - filled, limit - next);
            System.arraycopy(buffer, next, bytes, filled, count);
            next += count;
            offset += count;
            filled += count;
        }
        return bytes;
    }

    public void requireEnd() throws IOException {
        if (fill()) {
            throw new MalformedBytesException("The snapshot is complete at offset " + offset + ", but bytes follow.");
        }
    }

    public void require(boolean legal, String field, long value) {
        if (!legal) {
            throw new MalformedBytesException(
                    "The snapshot has an illegal " + field + " of " + value + " before offset " + offset + ".");
        }
    }

    public long notNegative(String field, long value) {
        require(value >= 0, field, value);
        return value;
    }

    public long offset() {
        return offset;
    }

    /** Fills the buffer if it is empty. Returns whether there is at least one more byte. */
    private boolean fill() throws IOException {
        if (next < limit) {
            return true;
        }
        int count = source.read(buffer, 0, buffer.length);
        if (count == 0 || count > buffer.length) {
            throw new IOException(
                    "The source of a snapshot read " + count + " bytes instead of 1 to " + buffer.length + ".");
        }
        if (count < 0) {
            return false;
        }
        next = 0;
        limit = count;
        return true;
    }
}
