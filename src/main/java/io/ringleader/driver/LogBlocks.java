package io.ringleader.driver;

import static java.lang.System.Logger.Level.WARNING;

import io.ringleader.raft.Created;
import io.ringleader.raft.Durable;
import io.ringleader.raft.LogRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.zip.CRC32C;

/**
 * The blocks of a {@link LogFile}. A block has the length of its content, the checksum of the content, a checksum of this
 * length, the block's offset and the salt, and {@link LogRecords} as content.
 */
final class LogBlocks {
    private static final System.Logger LOG = System.getLogger(LogFile.class.getName());
    private static final int HEADER_BYTES = 12;

    private final Path file;
    private final byte[] bytes;
    private final long salt;

    /** @param bytes the whole file */
    LogBlocks(Path file, byte[] bytes, long salt) {
        this.file = file;
        this.bytes = bytes;
        this.salt = salt;
    }

    static byte[] encode(List<? extends Durable> records, long salt, long offset) {
        byte[] content = LogRecords.encode(records);
        ByteBuffer block = ByteBuffer.allocate(HEADER_BYTES + content.length);
        block.putInt(content.length).putInt(checksum(content));
        return block.putInt(checksum(salt, offset, content.length)).put(content).array();
    }

    /**
     * A crash can tear only the last block, because all earlier blocks were synced. Other damage is an error.
     *
     * @param hasFirstRecords whether these records, which end at this offset, include all that the file was created with
     */
    List<Durable> readFrom(int start, BiPredicate<List<Durable>, Integer> hasFirstRecords) throws IOException {
        List<Durable> records = new ArrayList<>();
        int end = start;
        for (byte[] content; (content = contentAt(end)) != null; end += HEADER_BYTES + content.length) {
            records.addAll(LogRecords.decode(content));
        }
        // Suppose the record of a snapshot is damaged, and is the last record. Without it, the replica would be empty.
        if (!hasFirstRecords.test(records, end) || hasWriteAfter(end)) {
            throw new IOException(file + " is damaged at byte " + end + ". Replace this replica by a new one.");
        }
        if (end < bytes.length) {
            String owner = !records.isEmpty() && records.get(0) instanceof Created created
                    ? "Replica " + created.server()
                    : "The replica";
            LOG.log(WARNING, file + " ends with an incomplete write at byte " + end + ". " + owner + " discards it.");
        }
        return records;
    }

    /** Returns whether another write began after the invalid block at the offset. Then this block had been synced. */
    private boolean hasWriteAfter(int offset) {
        int size = sizeAt(offset);
        if (size > 0) {
            return offset + HEADER_BYTES + size < bytes.length;
        }
        for (int later = offset + 1; later < bytes.length; later++) {
            if (contentAt(later) != null) {
                return true;
            }
        }
        return false;
    }

    /** Returns null if no valid block begins at the offset. */
    private byte[] contentAt(int offset) {
        int size = sizeAt(offset);
        if (size == 0) {
            return null;
        }
        int start = offset + HEADER_BYTES;
        byte[] content = Arrays.copyOfRange(bytes, start, start + size);
        return checksum(content) == ByteBuffer.wrap(bytes).getInt(offset + 4) ? content : null;
    }

    /** Returns the length of a block's content, or 0 if this length is damaged or exceeds the file. */
    private int sizeAt(int offset) {
        int left = bytes.length - offset - HEADER_BYTES;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int size = left > 0 ? in.getInt(offset) : 0;
        return size > 0 && size <= left && in.getInt(offset + 8) == checksum(salt, offset, size) ? size : 0;
    }

    /**
     * Covers the offset and the salt, so that other bytes in a torn write do not look like a block. Suppose a command
     * contains a copy of a block, or the file system shows sectors of an earlier log after a power loss.
     */
    private static int checksum(long salt, long offset, int size) {
        return checksum(
                ByteBuffer.allocate(12).putLong(offset ^ salt).putInt(size).array());
    }

    static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
