package io.ringleader.storage.wal;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.SnapshotPoint;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Collects records, so that one write can store all of them. The checksums of the records depend on their place in the
 * file, so {@link #placedAt} computes them last. This class is not thread-safe.
 */
public final class RecordBuffer {
    private static final int INITIAL_BYTES = 64 * 1024;
    /** If a large batch has made the buffer larger than this, {@link #clear} replaces it by a small buffer. */
    private static final int KEPT_BYTES = 8 * 1024 * 1024;
    /**
     * The most bytes that the buffer accepts. Callers of {@link WriteAheadLog} must keep the buffer much smaller, even
     * while the disk is full.
     */
    private static final long MAX_BYTES = 1L << 30;

    private static final int PAGE_BYTES = 4096;
    /** The most zeros behind a batch. */
    private static final int ZEROS_MAX_BYTES = RecordFormat.HEADER_BYTES + PAGE_BYTES;

    private static final byte NO_TYPE = 0;
    private static final byte[] NO_PAYLOAD = {};

    private ByteBuffer bytes = ByteBuffer.allocate(INITIAL_BYTES);
    private int size;

    public int size() {
        return size;
    }

    /** @param lastIndex the index of the group's last entry once this record is added */
    public void add(int group, Durable record, long lastIndex) {
        switch (record) {
            case Entry entry ->
                add(
                        RecordFormat.ENTRY,
                        entry.type().code(),
                        group,
                        entry.term(),
                        entry.index(),
                        entry.bytes(),
                        entry.offset(),
                        entry.length());
            case HardState state -> add(RecordFormat.HARD_STATE, group, state.term(), state.votedFor(), NO_PAYLOAD);
            case SnapshotPoint point -> {
                byte[] payload =
                        ByteBuffer.allocate(Long.BYTES).putLong(lastIndex).array();
                add(RecordFormat.SNAPSHOT_POINT, group, point.term(), point.index(), payload);
            }
            case Created created ->
                add(
                        RecordFormat.CREATED,
                        group,
                        0,
                        created.server(),
                        created.configuration().encode());
            case Deleted _ -> add(RecordFormat.DELETED, group, 0, 0, NO_PAYLOAD);
        }
    }

    void addSeal() {
        add(RecordFormat.SEAL, 0, 0, 0, NO_PAYLOAD);
    }

    private void add(byte type, int group, long term, long index, byte[] payload) {
        add(type, NO_TYPE, group, term, index, payload, 0, payload.length);
    }

    private void add(
            byte type, byte entryType, int group, long term, long index, byte[] source, int offset, int length) {
        long end = size + RecordFormat.recordBytes(length);
        if (end > MAX_BYTES) {
            throw new IllegalStateException("The write-ahead log has " + size + " bytes buffered and cannot take "
                    + length + " more; the limit is " + MAX_BYTES + ".");
        }
        if (end + ZEROS_MAX_BYTES > bytes.capacity()) {
            // Suppose each batch has 7 MiB: a buffer above KEPT_BYTES would be dropped and grow again for each batch.
            long mostBytes = end + ZEROS_MAX_BYTES <= KEPT_BYTES ? KEPT_BYTES : MAX_BYTES;
            long capacity = Math.max(end + ZEROS_MAX_BYTES, Math.min(mostBytes, 2L * size));
            bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), (int) capacity));
        }
        // fill the padding with zeros: the buffer is reused, so it may still contain bytes of an earlier batch
        Arrays.fill(bytes.array(), size + RecordFormat.HEADER_BYTES + length, (int) end, (byte) 0);
        RecordFormat.encode(bytes, size, type, entryType, group, term, index, source, offset, length);
        size = (int) end;
    }

    /**
     * Returns the batch, ready to be written at the offset {@code batchStart} of the segment with this salt and this
     * sequence. You may call this again for another place.
     */
    public ByteBuffer placedAt(long salt, long sequence, long batchStart) {
        for (int at = 0; at < size; at += (int) RecordFormat.recordBytes(RecordFormat.length(bytes, at))) {
            RecordFormat.place(bytes, at, salt, sequence, batchStart + at, batchStart);
        }
        return bytes.duplicate().position(0).limit(size);
    }

    /**
     * Returns the batch, ready to be written behind the records of this segment. Zeros follow the batch, because a
     * reused file has old records there. The zeros are as long as a header, which marks the end of the log, and then
     * fill the page. Otherwise the kernel might have to read the page before the write.
     */
    ByteBuffer placedAtEndOf(Segment segment) {
        long start = segment.end();
        require(start >= SegmentHeader.BYTES && start + size <= segment.bytes(), "a batch fits into its segment");
        long zerosEnd = Math.ceilDiv(start + size + RecordFormat.HEADER_BYTES, PAGE_BYTES) * PAGE_BYTES;
        int length = (int) Math.max(size, Math.min(zerosEnd, segment.bytes()) - start);
        Arrays.fill(bytes.array(), size, length, (byte) 0);
        return placedAt(segment.salt(), segment.sequence(), start).limit(length);
    }

    /** Removes the records from this offset on. */
    void cut(int newSize) {
        require(newSize <= size, "a cut adds no old bytes to the buffer");
        size = newSize;
    }

    void clear() {
        size = 0;
        if (bytes.capacity() > KEPT_BYTES) {
            bytes = ByteBuffer.allocate(INITIAL_BYTES);
        }
    }
}
