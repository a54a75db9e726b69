package io.ringleader.lab.example;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.ringleader.raft.Created;
import io.ringleader.raft.Durable;
import io.ringleader.raft.LogRecords;
import io.ringleader.raft.SnapshotPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/** The files of a replica: "log" and "snapshot-INDEX". Each write is a block: length, checksum, content. */
final class Storage {
    private static final int HEADER_BYTES = 8;

    private final Path directory;
    private final Path log;

    Storage(Path directory, Created created) throws IOException {
        this.directory = Files.createDirectories(directory.toAbsolutePath());
        sync(this.directory.getParent());
        log = this.directory.resolve("log");
        List<Durable> records = Files.exists(log) ? readLog() : List.of(created);
        if (records.isEmpty() || !records.get(0).equals(created)) {
            throw new IOException(log + " is damaged, or is not the log of " + created + ".");
        }
        replace(log, LogRecords.encode(records)); // without an incomplete last block
    }

    void append(List<Durable> records) throws IOException {
        if (!records.isEmpty()) {
            Files.write(log, block(LogRecords.encode(records)), APPEND, SYNC);
        }
        for (Durable record : records) {
            if (record instanceof SnapshotPoint snapshot) {
                replace(log, LogRecords.encode(LogRecords.compact(readLog())));
                deleteSnapshotsBefore(snapshot.index());
            }
        }
    }

    /** A crash can damage only the last block, because all earlier blocks were synced. Other damage is an error. */
    List<Durable> readLog() throws IOException {
        byte[] file = Files.readAllBytes(log);
        List<Durable> records = new ArrayList<>();
        int end = 0;
        for (byte[] content; (content = contentAt(file, end)) != null; end += HEADER_BYTES + content.length) {
            records.addAll(LogRecords.decode(content));
        }
        for (int later = end + 1; later < file.length; later++) {
            if (contentAt(file, later) != null) {
                throw new IOException(log + " is damaged at byte " + end + ", before its last block.");
            }
        }
        return records;
    }

    void writeSnapshot(long index, byte[] content) throws IOException {
        replace(directory.resolve("snapshot-" + index), content);
    }

    byte[] readSnapshot(long index) throws IOException {
        Path file = directory.resolve("snapshot-" + index);
        byte[] content = contentAt(Files.readAllBytes(file), 0);
        if (content == null) {
            throw new IOException(file + " is damaged.");
        }
        return content;
    }

    private void deleteSnapshotsBefore(long index) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "snapshot-*")) {
            for (Path file : files) {
                if (Long.parseLong(file.getFileName().toString().substring("snapshot-".length())) < index) {
                    Files.delete(file);
                }
            }
        }
    }

    /** After a crash, the file has its whole old content or its whole new content. */
    private void replace(Path file, byte[] content) throws IOException {
        Path unfinished = Files.write(directory.resolve("unfinished"), block(content), CREATE, TRUNCATE_EXISTING, SYNC);
        Files.move(unfinished, file, ATOMIC_MOVE);
        sync(directory);
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }

    private static byte[] block(byte[] content) {
        ByteBuffer block = ByteBuffer.allocate(HEADER_BYTES + content.length);
        block.putInt(content.length).putInt(checksum(content)).put(content);
        return block.array();
    }

    /** Returns null if no valid block begins at the offset. */
    private static byte[] contentAt(byte[] file, int offset) {
        int start = offset + HEADER_BYTES;
        int length = start <= file.length ? ByteBuffer.wrap(file).getInt(offset) : 0;
        if (length <= 0 || length > file.length - start) {
            return null;
        }
        byte[] content = Arrays.copyOfRange(file, start, start + length);
        return checksum(content) == ByteBuffer.wrap(file).getInt(offset + Integer.BYTES) ? content : null;
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
