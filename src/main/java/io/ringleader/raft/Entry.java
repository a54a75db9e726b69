package io.ringleader.raft;

import java.util.Arrays;
import java.util.Objects;

/**
 * One log entry. When an entry is written to disk, it replaces all entries on disk with the same or a higher index.
 *
 * <p>If {@link RaftConfig#logMemoryBytes} is limited, the payloads of old entries are only on disk. Raft does not need
 * them in memory, because it never reads the commands. Then {@code length} still says how long the payload is.
 *
 * @param index the position in the log, from 1
 * @param term the term of the leader that received the entry
 * @param type what the payload is. The state machine applies only {@link EntryType#COMMANDS}
 * @param bytes an array that contains the payload, and perhaps the payloads of other entries. The payload never
 *     changes. Null if the payload is only on disk
 * @param offset where the payload begins in the array
 * @param length the size of the payload in bytes
 */
public record Entry(long index, long term, EntryType type, byte[] bytes, int offset, int length) implements Durable {
    private static final int OVERHEAD_BYTES = 48;

    /** Checks that the payload is inside the array. */
    public Entry {
        Objects.checkFromIndexSize(offset, length, bytes == null ? length : bytes.length);
    }

    /** Creates an entry whose payload is the whole array. */
    public Entry(long index, long term, EntryType type, byte[] payload) {
        this(index, term, type, payload, 0, payload.length);
    }

    /** Creates an entry whose payload is only on disk. */
    public static Entry onDisk(long index, long term, EntryType type, int length) {
        return new Entry(index, term, type, null, 0, length);
    }

    /** Returns this entry as it is when its payload is only on disk. */
    public Entry withoutPayload() {
        return onDisk(index, term, type, length);
    }

    /** Returns whether the payload is in memory. */
    public boolean isInMemory() {
        return bytes != null;
    }

    /**
     * Returns a copy of the payload.
     *
     * @throws IllegalStateException if the payload is only on disk
     */
    public byte[] payload() {
        requirePayload();
        return Arrays.copyOfRange(bytes, offset, offset + length);
    }

    void requirePayload() {
        if (bytes == null) {
            throw new IllegalStateException("The payload of entry " + this + " is only on disk, because"
                    + " RaftConfig.logMemoryBytes is limited. Use RaftConfig.defaults(), which keeps all payloads in"
                    + " memory. Or read the entry from your log before you apply or send it, see AppendEntries.with.");
        }
    }

    /**
     * Returns the approximate size of the entry while its payload is in memory: the payload and the objects around it.
     * The limits in {@link RaftConfig} count these bytes.
     */
    public long sizeBytes() {
        return sizeBytes(length);
    }

    static long sizeBytes(int length) {
        return OVERHEAD_BYTES + length;
    }

    /**
     * Two entries can be equal even if their payloads are at different offsets in their arrays. If one of the payloads
     * is only on disk, only the lengths are compared. This is enough for entries of one log: entries with the same
     * index and term have the same payload (Log Matching, §5.3).
     */
    @Override
    public boolean equals(Object other) {
        return this == other
                || other instanceof Entry that
                        && index == that.index
                        && term == that.term
                        && type == that.type
                        && length == that.length
                        && (bytes == null
                                || that.bytes == null
                                || Arrays.equals(
                                        bytes, offset, offset + length, that.bytes, that.offset, that.offset + length));
    }

    @Override
    public int hashCode() {
        return Objects.hash(index, term, type, length);
    }

    @Override
    public String toString() {
        return index + "@" + term
                + switch (type) {
                    case NOOP -> "(no-op)";
                    case COMMANDS -> "(" + length + " B)";
                    case CONFIGURATION ->
                        "(" + (bytes == null ? "configuration" : Configuration.decode(bytes, offset, length)) + ")";
                };
    }
}
