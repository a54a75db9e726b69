package io.ringleader.driver;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;

/** Changes of files that survive a power loss. */
final class DurableFiles {
    /** Java copies each write into a buffer outside the heap, and keeps this buffer. */
    private static final int WRITE_MAX_BYTES = 64 << 10;

    private DurableFiles() {}

    /** Syncs once. {@code Files.write} with {@code SYNC} would sync after each 8 KiB, and so delay the heartbeats. */
    static void append(FileChannel channel, byte[] bytes) throws IOException {
        withoutInterruptFlag(() -> {
            for (int at = 0; at < bytes.length; ) {
                at += channel.write(ByteBuffer.wrap(bytes, at, Math.min(WRITE_MAX_BYTES, bytes.length - at)));
            }
            channel.force(true);
        });
    }

    /** After a crash, the file has its whole old content or the whole content of the draft. */
    static void replace(Path file, Path draft) throws IOException {
        sync(draft, WRITE);
        Files.move(draft, file, ATOMIC_MOVE);
        sync(file.getParent(), READ);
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
        sync(parent, READ);
    }

    private static void sync(Path path, OpenOption mode) throws IOException {
        try (FileChannel channel = Descriptors.await(() -> FileChannel.open(path, mode))) {
            withoutInterruptFlag(() -> channel.force(true));
        }
    }

    /** A channel closes itself if the flag is set. So all other classes use the streams of {@code java.io}, which ignore it. */
    private static void withoutInterruptFlag(Task work) throws IOException {
        boolean wasSet = Thread.interrupted();
        try {
            work.run();
        } finally {
            if (wasSet) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
