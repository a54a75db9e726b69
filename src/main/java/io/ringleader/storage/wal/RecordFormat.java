package io.ringleader.storage.wal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The format of a record in a segment, see "Write-ahead log" in docs/formats.md. The checksum of the header includes the
 * salt, the sequence and the offset, so a copy at another place is invalid.
 *
 * <p>The header has its own checksum for two reasons. First, a damaged length is never used. Second, the loader has to
 * search for valid records behind damaged bytes. At each possible place, it computes at most the short checksum of a
 * header. With one checksum for the whole record, it would have to read a long payload wherever clients have stored
 * bytes that look like a header.
 */
public final class RecordFormat {
    static final int HEADER_BYTES = 40;
    public static final int ALIGNMENT = 8;

    /** The term and the vote of a replica. The index field has the id of the server that got the vote. */
    static final byte HARD_STATE = 1;
    /**
     * One log entry. It replaces all entries of its group that were written earlier with the same or a higher index.
     */
    static final byte ENTRY = 2;
    /**
     * The entries up to the index of this record are in a snapshot. The payload is the index (i64) of the last entry in
     * the group's log.
     */
    static final byte SNAPSHOT_POINT = 3;
    /**
     * Written when the log is closed, after all earlier records have become durable. So if the loader finds damage before
     * a seal, the damage is not a half written batch. A seal has no content.
     */
    static final byte SEAL = 4;
    /** A replica was created. The index field has its server id, and the payload is its first configuration. */
    static final byte CREATED = 5;
    /** The replica was deleted. */
    static final byte DELETED = 6;

    private static final int HEADER_CRC_AT = 0;
    private static final int PAYLOAD_CRC_AT = 4;
    private static final int LENGTH_AT = 8;
    private static final int DISTANCE_AT = 12;
    private static final int GROUP_AT = 16;
    private static final int TYPE_AT = 20;
    private static final int ENTRY_TYPE_AT = 21;
    private static final int ZERO_AT = 22;
    private static final int TERM_AT = 24;
    private static final int INDEX_AT = 32;
    private static final int SEED_BYTES = 24;

    private RecordFormat() {}

    static long recordBytes(long payloadBytes) {
        return aligned(HEADER_BYTES + payloadBytes);
    }

    static long aligned(long bytes) {
        return (bytes + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /** Writes the record, except for the fields that {@link #place} writes. The padding must already contain zeros. */
    static void encode(
            ByteBuffer target,
            int at,
            byte type,
            byte entryType,
            int group,
            long term,
            long index,
            byte[] source,
            int offset,
            int length) {
        target.putInt(at + LENGTH_AT, length);
        target.putInt(at + GROUP_AT, group);
        target.put(at + TYPE_AT, type);
        target.put(at + ENTRY_TYPE_AT, entryType);
        target.putShort(at + ZERO_AT, (short) 0);
        target.putLong(at + TERM_AT, term);
        target.putLong(at + INDEX_AT, index);
        target.put(at + HEADER_BYTES, source, offset, length);
        target.putInt(at + PAYLOAD_CRC_AT, payloadCrc(target, at));
    }

    /**
     * Writes the fields that depend on the place in the file: the distance to the start of the batch and the header's
     * CRC.
     */
    static void place(ByteBuffer target, int at, long salt, long sequence, long offset, long batchStart) {
        target.putInt(at + DISTANCE_AT, Math.toIntExact(offset - batchStart));
        target.putInt(at + HEADER_CRC_AT, headerCrc(target, at, salt, sequence, offset));
    }

    /**
     * Whether a valid header begins at position {@code at} of the bytes, and its record ends at the offset {@code
     * limit} of the file or before. A header is valid only at the {@code offset} for which it was written.
     */
    static boolean hasValidHeader(ByteBuffer bytes, int at, int offset, int limit, SegmentHeader segment) {
        int length = length(bytes, at);
        int distance = batchDistance(bytes, at);
        // The cheap checks come first, because the loader calls this method for every eighth byte after damaged bytes.
        return length >= 0
                && offset + recordBytes(length) <= limit
                && distance >= 0
                && offset - distance >= SegmentHeader.BYTES
                && type(bytes, at) >= HARD_STATE
                && type(bytes, at) <= DELETED
                && bytes.getShort(at + ZERO_AT) == 0
                && isPlacedAt(bytes, at, segment.salt(), segment.sequence(), offset);
    }

    /**
     * Returns whether a record header begins at position {@code at} of the bytes, and was written for this
     * {@code offset} of this segment.
     */
    static boolean isPlacedAt(ByteBuffer bytes, int at, long salt, long sequence, long offset) {
        return bytes.getInt(at + HEADER_CRC_AT) == headerCrc(bytes, at, salt, sequence, offset);
    }

    static boolean hasValidPayload(ByteBuffer file, int at) {
        return file.getInt(at + PAYLOAD_CRC_AT) == payloadCrc(file, at);
    }

    static int length(ByteBuffer bytes, int at) {
        return bytes.getInt(at + LENGTH_AT);
    }

    /** Returns the number of bytes from the start of the record's batch to the record. */
    static int batchDistance(ByteBuffer bytes, int at) {
        return bytes.getInt(at + DISTANCE_AT);
    }

    static byte type(ByteBuffer bytes, int at) {
        return bytes.get(at + TYPE_AT);
    }

    static byte entryType(ByteBuffer bytes, int at) {
        return bytes.get(at + ENTRY_TYPE_AT);
    }

    static int group(ByteBuffer bytes, int at) {
        return bytes.getInt(at + GROUP_AT);
    }

    static long term(ByteBuffer bytes, int at) {
        return bytes.getLong(at + TERM_AT);
    }

    static long index(ByteBuffer bytes, int at) {
        return bytes.getLong(at + INDEX_AT);
    }

    static byte[] payload(ByteBuffer bytes, int at) {
        byte[] payload = new byte[length(bytes, at)];
        bytes.get(at + HEADER_BYTES, payload);
        return payload;
    }

    private static int payloadCrc(ByteBuffer bytes, int at) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), bytes.arrayOffset() + at + HEADER_BYTES, (int)
                (recordBytes(length(bytes, at)) - HEADER_BYTES));
        return (int) crc.getValue();
    }

    private static int headerCrc(ByteBuffer bytes, int at, long salt, long sequence, long offset) {
        CRC32C crc = new CRC32C();
        byte[] seed = new byte[SEED_BYTES];
        ByteBuffer.wrap(seed).putLong(salt).putLong(sequence).putLong(offset);
        crc.update(seed, 0, SEED_BYTES);
        crc.update(bytes.array(), bytes.arrayOffset() + at + PAYLOAD_CRC_AT, HEADER_BYTES - PAYLOAD_CRC_AT);
        return (int) crc.getValue();
    }
}
