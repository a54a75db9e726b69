package io.ringleader.driver;

import static java.nio.file.StandardOpenOption.APPEND;

import io.ringleader.raft.Durable;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The file "log": a header, and then one of the {@link LogBlocks} for each write.
 *
 * <p>The header has the number of the format, a random salt, the length with which the file was created, and a checksum
 * of these two values.
 */
final class LogFile {
    private static final byte FORMAT = 2;
    private static final int FILE_HEADER_BYTES = 21;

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
        DurableFiles.append(file, channel, nextBlock(records));
        if (file.toFile().length() != length) { // a write to a deleted file succeeds, but a restart would not find it
            throw new IOException(file + " was deleted or replaced. Replace this replica by a new one.");
        }
    }

    /** After a crash, the log has all its old records or all the new records. */
    void replace(List<? extends Durable> records) throws IOException {
        Path draft = file.resolveSibling("log.draft");
        salt = salts.nextLong();
        length = FILE_HEADER_BYTES;
        try (OutputStream out = new BufferedOutputStream(DurableFiles.output(draft, false))) {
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

    List<Durable> read() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (FirstLogFormat.isFormatOf(bytes)) {
            return FirstLogFormat.read(file, bytes);
        }
        ByteBuffer header = ByteBuffer.wrap(Arrays.copyOf(bytes, FILE_HEADER_BYTES));
        salt = header.getLong(1);
        long createdLength = header.getLong(9);
        if (!Arrays.equals(header.array(), header(createdLength))) {
            throw new IOException(file + " is damaged, or is no log of format 1 or " + FORMAT
                    + ". Start the release that wrote it, or replace this replica by a new one.");
        }
        return new LogBlocks(file, bytes, salt).readFrom(FILE_HEADER_BYTES, (records, end) -> end >= createdLength);
    }

    private byte[] header(long createdLength) {
        byte[] values =
                ByteBuffer.allocate(16).putLong(salt).putLong(createdLength).array();
        return ByteBuffer.allocate(FILE_HEADER_BYTES)
                .put(FORMAT)
                .put(values)
                .putInt(LogBlocks.checksum(values))
                .array();
    }

    private byte[] nextBlock(List<? extends Durable> records) {
        byte[] block = LogBlocks.encode(records, salt, length);
        length += block.length;
        return block;
    }
}
