package io.ringleader.driver;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Objects;

/** Changes of files that survive a power loss. */
final class DurableFiles {
    /** Java copies each write into a buffer outside the heap, and keeps this buffer. */
    private static final int WRITE_MAX_BYTES = 64 << 10;

    private DurableFiles() {}

    /** Syncs once. {@code Files.write} with {@code SYNC} would sync after each 8 KiB, and so delay the heartbeats. */
    static void append(Path file, FileChannel channel, byte[] bytes) throws IOException {
        naming(
                file,
                "written",
                () -> withoutInterruptFlag(() -> {
                    for (int at = 0; at < bytes.length; ) {
                        at += channel.write(ByteBuffer.wrap(bytes, at, Math.min(WRITE_MAX_BYTES, bytes.length - at)));
                    }
                    channel.force(true);
                }));
    }

    /** Opens a stream whose failures name the file. */
    static OutputStream output(Path file, boolean appends) throws IOException {
        return Descriptors.await(() -> new FileOutputStream(file.toFile(), appends) {
            @Override
            public void write(byte[] bytes) throws IOException {
                write(bytes, 0, bytes.length);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                naming(file, "written", () -> super.write(bytes, offset, length));
            }
        });
    }

    /**
     * Adds the path and the step to a failure of an open file. The JDK may say only "Invalid argument".
     *
     * @param step continues "cannot be", such as "synced"
     */
    static IOException failure(Path path, String step, IOException cause) {
        String reason =
                Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
        return new IOException(
                path + " cannot be " + step + ": " + reason
                        + ". A replica needs a working disk with room, and a file system such as ext4 or XFS.",
                cause);
    }

    private static void naming(Path path, String step, Task work) throws IOException {
        try {
            work.run();
        } catch (ClosedChannelException e) {
            throw e; // an interrupt is no fault of the file
        } catch (IOException e) {
            throw failure(path, step, e);
        }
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
            naming(path, "synced", () -> withoutInterruptFlag(() -> channel.force(true)));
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
