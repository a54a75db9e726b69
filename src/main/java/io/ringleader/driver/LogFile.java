package io.ringleader.driver;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.SYNC;

import io.ringleader.raft.Durable;
import io.ringleader.raft.LogRecords;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The file "log": the number of its format, and then a block for each write. A block has the length of its content,
 * the checksum of the content, a checksum of this length and of the block's offset, and {@link LogRecords} as content.
 */
final class LogFile {
    private static final byte FORMAT = 1;
    private static final int HEADER_BYTES = 12;

    private final Path file;
    private long length;

    LogFile(Path directory) {
        file = directory.resolve("log");
    }

    boolean exists() {
        return Files.exists(file);
    }

    /** Returns when the records are on disk. Call {@link #replace} once before, to cut off an incomplete block. */
    void append(List<? extends Durable> records) throws IOException {
        Files.write(file, nextBlock(records), APPEND, SYNC);
    }

    /** After a crash, the log has all its old records or all the new records. */
    void replace(List<? extends Durable> records) throws IOException {
        Path draft = file.resolveSibling("log.draft");
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(draft))) {
            out.write(FORMAT);
            length = 1;
            for (Durable record : records) {
                out.write(nextBlock(List.of(record)));
            }
        }
        DurableFiles.replace(file, draft);
    }

    /** A crash can damage only the last block, because all earlier blocks were synced. Other damage is an error. */
    List<Durable> read() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length == 0 || bytes[0] != FORMAT) {
            throw new IOException(file + " is damaged, or is no log of format " + FORMAT + ".");
        }
        List<Durable> records = new ArrayList<>();
        int end = 1;
        for (byte[] content; (content = contentAt(bytes, end)) != null; end += HEADER_BYTES + content.length) {
            records.addAll(LogRecords.decode(content));
        }
        for (int later = end + 1; later < bytes.length; later++) {
            if (contentAt(bytes, later) != null) {
                throw new IOException(file + " is damaged at byte " + end + ". Replace this replica by a new one.");
            }
        }
        return records;
    }

    private byte[] nextBlock(List<? extends Durable> records) {
        byte[] content = LogRecords.encode(records);
        ByteBuffer block = ByteBuffer.allocate(HEADER_BYTES + content.length);
        block.putInt(content.length).putInt(checksum(content));
        block.putInt(checksum(length, content.length)).put(content);
        length += block.capacity();
        return block.array();
    }

    /** Returns null if no valid block begins at the offset. */
    private static byte[] contentAt(byte[] bytes, int offset) {
        int start = offset + HEADER_BYTES;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int size = start <= bytes.length ? in.getInt(offset) : 0;
        if (size <= 0 || size > bytes.length - start || in.getInt(offset + 8) != checksum(offset, size)) {
            return null;
        }
        byte[] content = Arrays.copyOfRange(bytes, start, start + size);
        return checksum(content) == in.getInt(offset + 4) ? content : null;
    }

    /** Covers the offset, so that a command with a copy of a block does not look like a block. */
    private static int checksum(long offset, int size) {
        return checksum(ByteBuffer.allocate(12).putLong(offset).putInt(size).array());
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
