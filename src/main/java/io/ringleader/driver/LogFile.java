package io.ringleader.driver;

import static java.lang.System.Logger.Level.WARNING;
import static java.nio.file.StandardOpenOption.APPEND;

import io.ringleader.raft.Created;
import io.ringleader.raft.Durable;
import io.ringleader.raft.LogRecords;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/**
 * The file "log": a header, and then a block for each write.
 *
 * <p>The header has the number of the format, a random salt, the length with which the file was created, and a checksum
 * of these two values. In format 1, of release 0.5.0, the header has only the number, and the salt is 0.
 *
 * <p>A block has the length of its content, the checksum of the content, a checksum of this length, the block's offset
 * and the salt, and {@link LogRecords} as content.
 */
final class LogFile {
    private static final System.Logger LOG = System.getLogger(LogFile.class.getName());
    private static final byte FORMAT = 2;
    private static final int FILE_HEADER_BYTES = 21;
    private static final int BLOCK_HEADER_BYTES = 12;

    /** Each file of format 1 was created with the records Created, HardState and SnapshotPoint. */
    private static final int FIRST_RECORDS_OF_FORMAT_1 = 3;

    private final Path file;
    private final RandomGenerator salts;
    private long salt;
    private long length;
    /** Stays open, so that a write needs no free file descriptor. Null before the first {@link #replace}. */
    private FileChannel channel;

    LogFile(Path directory, RandomGenerator salts) {
        file = directory.resolve("log");
        this.salts = salts;
    }

    boolean exists() {
        return Files.exists(file);
    }

    /** Returns when the records are on disk. Call {@link #replace} once before, to cut off an incomplete block. */
    void append(List<? extends Durable> records) throws IOException {
        DurableFiles.append(channel, nextBlock(records));
        if (file.toFile().length() != length) { // a write to a deleted file succeeds, but a restart would not find it
            throw new IOException(file + " was deleted or replaced. Replace this replica by a new one.");
        }
    }

    /** After a crash, the log has all its old records or all the new records. */
    void replace(List<? extends Durable> records) throws IOException {
        Path draft = file.resolveSibling("log.draft");
        salt = salts.nextLong();
        length = FILE_HEADER_BYTES;
        try (OutputStream out =
                new BufferedOutputStream(Descriptors.await(() -> new FileOutputStream(draft.toFile())))) {
            out.write(new byte[FILE_HEADER_BYTES]);
            for (Durable record : records) {
                out.write(nextBlock(List.of(record)));
            }
        }
        try (RandomAccessFile out = Descriptors.await(() -> new RandomAccessFile(draft.toFile(), "rw"))) {
            out.write(header(length));
        }
        close();
        DurableFiles.replace(file, draft);
        channel = Descriptors.await(() -> FileChannel.open(file, APPEND));
    }

    void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }

    /** A crash can tear only the last {@link #append}, because all earlier writes were synced. Other damage is an error. */
    List<Durable> read() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        boolean isFormat1 = bytes.length > 0 && bytes[0] == 1;
        ByteBuffer header = ByteBuffer.wrap(Arrays.copyOf(bytes, FILE_HEADER_BYTES));
        salt = isFormat1 ? 0 : header.getLong(1);
        long createdLength = isFormat1 ? 0 : header.getLong(9);
        if (!isFormat1 && !Arrays.equals(header.array(), header(createdLength))) {
            throw new IOException(file + " is damaged, or is no log of format 1 or " + FORMAT
                    + ". Start the release that wrote it, or replace this replica by a new one.");
        }
        List<Durable> records = new ArrayList<>();
        int end = isFormat1 ? 1 : FILE_HEADER_BYTES;
        for (byte[] content; (content = contentAt(bytes, end)) != null; end += BLOCK_HEADER_BYTES + content.length) {
            records.addAll(LogRecords.decode(content));
        }
        // Suppose the record of a snapshot is damaged, and is the last record. Without it, the replica would be empty.
        boolean lacksFirstRecords = isFormat1 ? records.size() < FIRST_RECORDS_OF_FORMAT_1 : end < createdLength;
        if (lacksFirstRecords || hasWriteAfter(bytes, end)) {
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
    private boolean hasWriteAfter(byte[] bytes, int offset) {
        int size = sizeAt(bytes, offset);
        if (size > 0) {
            return offset + BLOCK_HEADER_BYTES + size < bytes.length;
        }
        for (int later = offset + 1; later < bytes.length; later++) {
            if (contentAt(bytes, later) != null) {
                return true;
            }
        }
        return false;
    }

    private byte[] header(long createdLength) {
        byte[] values =
                ByteBuffer.allocate(16).putLong(salt).putLong(createdLength).array();
        return ByteBuffer.allocate(FILE_HEADER_BYTES)
                .put(FORMAT)
                .put(values)
                .putInt(checksum(values))
                .array();
    }

    private byte[] nextBlock(List<? extends Durable> records) {
        byte[] content = LogRecords.encode(records);
        ByteBuffer block = ByteBuffer.allocate(BLOCK_HEADER_BYTES + content.length);
        block.putInt(content.length).putInt(checksum(content));
        block.putInt(checksum(length, content.length)).put(content);
        length += block.capacity();
        return block.array();
    }

    /** Returns null if no valid block begins at the offset. */
    private byte[] contentAt(byte[] bytes, int offset) {
        int size = sizeAt(bytes, offset);
        if (size == 0) {
            return null;
        }
        int start = offset + BLOCK_HEADER_BYTES;
        byte[] content = Arrays.copyOfRange(bytes, start, start + size);
        return checksum(content) == ByteBuffer.wrap(bytes).getInt(offset + 4) ? content : null;
    }

    /** Returns the length of a block's content, or 0 if this length is damaged or exceeds the file. */
    private int sizeAt(byte[] bytes, int offset) {
        int left = bytes.length - offset - BLOCK_HEADER_BYTES;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int size = left > 0 ? in.getInt(offset) : 0;
        return size > 0 && size <= left && in.getInt(offset + 8) == checksum(offset, size) ? size : 0;
    }

    /**
     * Covers the offset and the salt, so that other bytes in a torn write do not look like a block. Suppose a command
     * contains a copy of a block, or the file system shows sectors of an earlier log after a power loss.
     */
    private int checksum(long offset, int size) {
        return checksum(
                ByteBuffer.allocate(12).putLong(offset ^ salt).putInt(size).array());
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
