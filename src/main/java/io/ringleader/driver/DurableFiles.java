package io.ringleader.driver;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** Changes of files that survive a power loss. */
final class DurableFiles {
    private DurableFiles() {}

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
