package io.ringleader.driver;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Changes of files that survive a power loss. */
final class DurableFiles {
    /** Java copies each write into a buffer outside the heap, and keeps this buffer. */
    private static final int WRITE_MAX_BYTES = 64 << 10;

    private DurableFiles() {}

    /** Syncs once. {@code Files.write} with {@code SYNC} would sync after each 8 KiB, and so delay the heartbeats. */
    static void append(Path file, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, APPEND)) {
            for (int at = 0; at < bytes.length; ) {
                at += channel.write(ByteBuffer.wrap(bytes, at, Math.min(WRITE_MAX_BYTES, bytes.length - at)));
            }
            channel.force(true);
        }
    }

    /** After a crash, the file has its whole old content or the whole content of the draft. */
    static void replace(Path file, Path draft) throws IOException {
        try (FileChannel channel = FileChannel.open(draft, WRITE)) {
            channel.force(true);
        }
        Files.move(draft, file, ATOMIC_MOVE);
        syncDirectory(file.getParent());
    }

    /** Creates the directory, which must be absolute, and its missing parents. */
    static void createDirectories(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (!Files.isDirectory(parent)) {
            createDirectories(parent);
        }
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        syncDirectory(parent);
    }

    private static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }
}
