package io.ringleader.storage.wal;

import io.ringleader.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/**
 * Reads the valid records of one segment, one after the other, and then examines the bytes behind them. Only a piece of
 * the segment is in memory at a time, so a segment may be larger than the heap. The header of the segment must be
 * valid.
 */
final class SegmentScan {
    /** The size of a piece, unless a record is larger. */
    private static final int PIECE_BYTES = 64 << 10;

    private static final byte[] ZEROS = new byte[PIECE_BYTES];
    /** How many bytes of the file a message shows. */
    private static final int SHOWN_BYTES = 16;

    /** The bytes of a segment, see {@link DiskFile#read}. */
    interface Source {
        int read(long position, ByteBuffer target) throws IOException;

        static Source of(ByteBuffer content) {
            return (position, target) -> {
                int count = Math.min(target.remaining(), content.capacity() - (int) position);
                target.put(content.array(), (int) position, count);
                return count;
            };
        }
    }

    private final Source file;
    private final int limit;
    private final SegmentHeader header;

    /** Contains the bytes of the file from {@link #pieceStart} to {@link #pieceEnd}. */
    private ByteBuffer piece;

    private int pieceStart;
    private int pieceEnd;

    private int offset;
    private int validEnd;
    private int lastBatchStart = SegmentHeader.BYTES;

    // What finish() has found behind the valid records
    private byte[] damaged;
    private String damage;
    private int dataEnd;
    private int laterBatch = -1;
    private boolean hasLaterHeader;
    private final CRC32C ofRest = new CRC32C();

    /** @param limit where the scan stops: at the recorded end of a closed segment, otherwise at the end of the file */
    SegmentScan(Source file, int limit, SegmentHeader header) {
        this(file, SegmentHeader.BYTES, limit, header);
    }

    /** @param from the offset of a record */
    SegmentScan(Source file, int from, int limit, SegmentHeader header) {
        this.file = file;
        this.limit = limit;
        this.header = header;
        validEnd = from;
        piece = ByteBuffer.allocate(Math.max(0, Math.min(PIECE_BYTES, limit - from)));
    }

    /** Goes to the next record. Returns false if there is no further valid record. */
    boolean next() throws IOException {
        offset = validEnd;
        if (!hasHeaderAt(offset)) {
            return false;
        }
        int recordBytes = recordBytes(offset);
        load(offset, recordBytes);
        if (!RecordFormat.hasValidPayload(piece, at())) {
            return false;
        }
        lastBatchStart = batchStart(offset);
        validEnd += recordBytes;
        return true;
    }

    /** Returns the bytes that contain the present record, at the position {@link #at}. */
    ByteBuffer bytes() {
        return piece;
    }

    int at() {
        return offset - pieceStart;
    }

    /** Returns the offset of the present record in the file. */
    int offset() {
        return offset;
    }

    /** Skips the remaining valid records, and examines the bytes behind them. The methods below need this call. */
    SegmentScan finish() throws IOException {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = next();
        }
        noteDamage();
        dataEnd = validEnd;
        for (int from = validEnd; from < limit; from = pieceEnd) {
            load(from, 1);
            ofRest.update(piece.array(), from - pieceStart, pieceEnd - from);
            boolean isZero = Arrays.equals(
                    piece.array(),
                    from - pieceStart,
                    pieceEnd - pieceStart,
                    ZEROS,
                    0,
                    Math.min(PIECE_BYTES, pieceEnd - from));
            int end = isZero ? from : pieceEnd;
            while (end > from && piece.get(end - 1 - pieceStart) == 0) {
                end--;
            }
            dataEnd = end > from ? end : dataEnd;
        }
        for (int at = validEnd + RecordFormat.ALIGNMENT; at < dataEnd && laterBatch < 0; at += RecordFormat.ALIGNMENT) {
            hasLaterHeader |= hasHeaderAt(at);
            if (hasLaterHeader && hasHeaderAt(at) && batchStart(at) > validEnd) {
                laterBatch = at;
            }
        }
        return this;
    }

    /** Instead of {@link #next}: passes on the group and the index of each entry with a valid header, even behind damage. */
    void findEntries(BiConsumer<Integer, Long> found) throws IOException {
        for (offset = validEnd; offset < limit; ) {
            boolean hasHeader = hasHeaderAt(offset);
            if (hasHeader && RecordFormat.type(piece, at()) == RecordFormat.ENTRY) {
                found.accept(RecordFormat.group(piece, at()), RecordFormat.index(piece, at()));
            }
            offset += hasHeader ? recordBytes(offset) : RecordFormat.ALIGNMENT;
        }
    }

    private void noteDamage() throws IOException {
        boolean hasHeader = hasHeaderAt(validEnd);
        int length =
                hasHeader ? recordBytes(validEnd) : Math.max(0, Math.min(RecordFormat.HEADER_BYTES, limit - validEnd));
        damaged = new byte[length];
        if (length > 0) {
            load(validEnd, length);
            piece.get(at(), damaged);
        }
        if (hasHeader) {
            damage = "the payload of a record of group " + RecordFormat.group(piece, at()) + " at index "
                    + RecordFormat.index(piece, at()) + " (" + RecordFormat.length(piece, at())
                    + " bytes) does not have the checksum that its header gives";
        } else if (length < RecordFormat.HEADER_BYTES) {
            damage = "the file ends at " + limit + " inside a record";
        } else {
            damage = "there is no valid record header (it begins with "
                    + HexFormat.of().formatHex(damaged, 0, SHOWN_BYTES) + ")";
        }
    }

    /** Returns the offset at which the valid records end. Behind this offset, there are only zeros or damaged bytes. */
    int validEnd() {
        return validEnd;
    }

    /** Offset at which the batch of the last valid record began. */
    int lastBatchStart() {
        return lastBatchStart;
    }

    boolean restIsZero() {
        return dataEnd == validEnd;
    }

    /**
     * Whether nothing shows that the segment had more records: zeros follow the last record, and no valid header comes
     * later. Other bytes may come later, because the file may have been an older segment.
     */
    boolean endsCleanly() {
        return !hasLaterHeader && Arrays.equals(damaged, new byte[damaged.length]);
    }

    /** Offset after the last byte that is not zero. */
    int dataEnd() {
        return dataEnd;
    }

    /**
     * Returns the offset of a header behind the first damage, whose batch also began behind the damage; -1 if there is
     * none. A batch is begun only when the previous batch is durable. So such a header proves that the damaged bytes
     * were durable, even if the payload behind the header is damaged, too.
     */
    int laterBatch() {
        return laterBatch;
    }

    String describeDamage() {
        return damage;
    }

    /**
     * Reads the bytes behind the valid records once more. Returns an offset at which they differ from the first time;
     * -1 if they are the same.
     */
    int differenceWhenReadAgain() throws IOException {
        ByteBuffer again = ByteBuffer.allocate(damaged.length);
        file.read(validEnd, again);
        int difference = ByteBuffer.wrap(damaged).mismatch(again.flip());
        if (difference >= 0) {
            return validEnd + difference;
        }
        SegmentScan second = new SegmentScan(file, validEnd, limit, header).finish();
        boolean isSame = second.validEnd == validEnd
                && second.laterBatch == laterBatch
                && second.ofRest.getValue() == ofRest.getValue();
        return isSame ? -1 : Math.max(dataEnd, second.dataEnd) - 1;
    }

    private boolean hasHeaderAt(int at) throws IOException {
        if (at + RecordFormat.HEADER_BYTES > limit) {
            return false;
        }
        load(at, RecordFormat.HEADER_BYTES);
        return RecordFormat.hasValidHeader(piece, at - pieceStart, at, limit, header);
    }

    private int recordBytes(int at) {
        return (int) RecordFormat.recordBytes(RecordFormat.length(piece, at - pieceStart));
    }

    private int batchStart(int at) {
        return at - RecordFormat.batchDistance(piece, at - pieceStart);
    }

    /** Makes the piece contain these bytes. Bytes that it has already are not read again, because they were checked. */
    private void load(int from, int length) throws IOException {
        if (from >= pieceStart && from + length <= pieceEnd) {
            return;
        }
        int keptBytes = from >= pieceStart && from < pieceEnd ? pieceEnd - from : 0;
        byte[] before = piece.array();
        piece = length > piece.capacity() ? ByteBuffer.allocate(length) : piece;
        if (keptBytes > 0) {
            System.arraycopy(before, from - pieceStart, piece.array(), 0, keptBytes);
        }
        piece.limit(Math.min(Math.max(length, PIECE_BYTES), Math.min(piece.capacity(), limit - from)))
                .position(keptBytes);
        file.read(from + keptBytes, piece);
        if (piece.hasRemaining()) {
            throw new IOException("A segment of the log ended at " + (from + piece.position()) + " while it was read.");
        }
        pieceStart = from;
        pieceEnd = from + piece.limit();
    }
}
