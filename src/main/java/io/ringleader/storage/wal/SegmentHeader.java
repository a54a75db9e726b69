package io.ringleader.storage.wal;

import io.ringleader.storage.disk.OtherReleaseException;
import io.ringleader.storage.wal.LogPositions.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The first 4096 bytes of a segment file. The first record begins in the next block of the disk, so an append never
 * writes the header again. The header is written once, before the file gets its name.
 *
 * @param sequence number of the segment, from 1; the file name says the same
 * @param salt a random number that is a part of the checksum of each record. Suppose the file lies on blocks of the
 *     disk that still contain records of a deleted segment: these records have another salt, so the loader ignores them
 * @param segmentBytes size of the file when it was created
 * @param checkpointEnd offset after the checkpoint. The checkpoint consists of the first records of the segment. These
 *     records describe all groups without their entries, and were durable before the file got its name
 * @param previousEnd offset at which the records of the previous segment end; 0 for the very first segment
 * @param previousSalt salt of the previous segment; 0 for the very first segment
 * @param earlier the ends of up to {@link #EARLIER_MAX} earlier segments, see {@link LogPositions}. Releases before
 *     0.5.0 write none, and ignore them
 */
public record SegmentHeader(
        long sequence,
        long salt,
        long segmentBytes,
        long checkpointEnd,
        long previousEnd,
        long previousSalt,
        List<Position> earlier) {
    public static final int BYTES = 4096;
    static final long MAGIC = 0x52494e4757414c0aL; // "RINGWAL\n"
    static final int VERSION = 3;
    static final int EARLIER_MAX = 160;

    private static final int VERSION_AT = 8;
    /**
     * In every version, the checksum is at this place and covers the same bytes. So a reader can tell a damaged header
     * from a header of another version.
     */
    private static final int CRC_AT = 12;

    private static final int SEQUENCE_AT = 16;
    private static final int SALT_AT = 24;
    private static final int SEGMENT_BYTES_AT = 32;
    private static final int CHECKPOINT_END_AT = 40;
    private static final int PREVIOUS_END_AT = 48;
    private static final int PREVIOUS_SALT_AT = 56;
    private static final int EARLIER_AT = 64;

    public void encode(ByteBuffer target) {
        target.putLong(0, MAGIC);
        target.putInt(VERSION_AT, VERSION);
        target.putLong(SEQUENCE_AT, sequence);
        target.putLong(SALT_AT, salt);
        target.putLong(SEGMENT_BYTES_AT, segmentBytes);
        target.putLong(CHECKPOINT_END_AT, checkpointEnd);
        target.putLong(PREVIOUS_END_AT, previousEnd);
        target.putLong(PREVIOUS_SALT_AT, previousSalt);
        ByteBuffer ends = target.duplicate().position(EARLIER_AT);
        earlier.forEach(end -> ends.putLong(end.segment()).putLong(end.salt()).putLong(end.offset()));
        target.putInt(CRC_AT, crc(target));
    }

    /**
     * Checks that the bytes are the header of the segment with this number. Returns what is wrong, if anything.
     *
     * @param file the path, for messages
     * @throws OtherReleaseException if the bytes are an undamaged header of another version
     */
    static Optional<String> defect(ByteBuffer bytes, int available, long sequenceInName, String file)
            throws OtherReleaseException {
        if (available < BYTES) {
            return Optional.of("The file has " + available + " bytes, which is less than the header of a segment ("
                    + BYTES + ").");
        }
        if (bytes.getLong(0) != MAGIC) {
            return Optional.of(String.format("It begins with %016x and not with %016x.", bytes.getLong(0), MAGIC));
        }
        if (bytes.getInt(CRC_AT) != crc(bytes)) {
            return Optional.of(String.format(
                    "The header has checksum %08x where its bytes give %08x.", bytes.getInt(CRC_AT), crc(bytes)));
        }
        OtherReleaseException.requireVersion(file, bytes.getInt(VERSION_AT), VERSION);
        if (bytes.getLong(SEQUENCE_AT) != sequenceInName) {
            return Optional.of(
                    "The header is that of segment " + bytes.getLong(SEQUENCE_AT) + ", so the file has a wrong name.");
        }
        return Optional.empty();
    }

    /** Reads the header. Call {@link #defect} first, because this method checks nothing. */
    public static SegmentHeader decode(ByteBuffer bytes) {
        List<Position> earlier = new ArrayList<>();
        ByteBuffer ends = bytes.duplicate().position(EARLIER_AT);
        while (earlier.size() < EARLIER_MAX && ends.getLong(ends.position()) != 0) {
            earlier.add(new Position(ends.getLong(), ends.getLong(), ends.getLong()));
        }
        return new SegmentHeader(
                bytes.getLong(SEQUENCE_AT),
                bytes.getLong(SALT_AT),
                bytes.getLong(SEGMENT_BYTES_AT),
                bytes.getLong(CHECKPOINT_END_AT),
                bytes.getLong(PREVIOUS_END_AT),
                bytes.getLong(PREVIOUS_SALT_AT),
                earlier);
    }

    public static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().position(0).limit(CRC_AT));
        crc.update(bytes.duplicate().position(CRC_AT + Integer.BYTES).limit(BYTES));
        return (int) crc.getValue();
    }
}
