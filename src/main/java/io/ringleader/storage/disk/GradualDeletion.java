package io.ringleader.storage.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a large file in small steps. If all blocks of the file were freed at once, every fsync on the same file
 * system would have to wait, even an fsync of another process: some 20 ms for 64 MiB on ext4. So this class deletes
 * only the name at once. A thread then syncs the directory, and shortens the file step by step.
 *
 * <p>The thread frees at most 400 MiB a second, and a node may delete faster. So while the waiting files take more than
 * half as much room as the disk has left, this class frees files at once. Otherwise deleted files could fill the disk.
 *
 * <p>If the process ends before the thread has finished, the operating system frees the remaining blocks.
 */
final class GradualDeletion {
    private static final Logger LOG = LoggerFactory.getLogger(GradualDeletion.class);

    private static final long STEP_BYTES = 4L << 20;
    private static final long PAUSE_NANOS = 10_000_000L;
    private static final long IDLE_SECONDS = 1;

    /** One thread for all files. It ends when there are no more files. */
    private static final ExecutorService THREAD = new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("deletion").factory());

    /** Makes the deletion of a name durable. */
    interface DirectorySync {
        void sync(Path directory) throws IOException;
    }

    private final LongSupplier usableBytes;
    private final DirectorySync directorySync;
    /** The size of the files that the thread has not freed completely. */
    private final AtomicLong waitingBytes = new AtomicLong();

    GradualDeletion(LongSupplier usableBytes, DirectorySync directorySync) {
        this.usableBytes = usableBytes;
        this.directorySync = directorySync;
    }

    void delete(Path path) throws IOException {
        long bytes = Files.size(path);
        if (bytes <= STEP_BYTES || isRoomShort(bytes)) {
            Files.delete(path);
            return;
        }
        // Rename the file first: otherwise a backup could still create a hard link to it after the check for other
        // names. If the process crashes here, the loader deletes the renamed file.
        Path hidden = path.resolveSibling(path.getFileName() + Disk.TEMPORARY_SUFFIX);
        Files.move(path, hidden, StandardCopyOption.ATOMIC_MOVE);
        FileChannel file = hasOtherNames(hidden) ? null : open(hidden);
        Files.delete(hidden);
        if (file != null) {
            waitingBytes.addAndGet(bytes);
            THREAD.execute(() -> free(file, bytes, path.getParent()));
        }
    }

    /** @param moreBytes the size of a file that would have to wait, too */
    private boolean isRoomShort(long moreBytes) {
        return waitingBytes.get() + moreBytes > usableBytes.getAsLong() / 2;
    }

    /**
     * Whether the file has another name, for example in a backup that consists of hard links. Then the file must not be
     * shortened, because it is still in use under the other name.
     */
    static boolean hasOtherNames(Path path) throws IOException {
        try {
            return !Files.getAttribute(path, "unix:nlink").equals(1);
        } catch (UnsupportedOperationException | IllegalArgumentException unknown) {
            return true;
        }
    }

    /**
     * Opens the file to shorten it.
     *
     * @return null if the file cannot be opened, for example because there is no file descriptor left
     */
    private static FileChannel open(Path path) {
        try {
            return FileChannel.open(path, StandardOpenOption.WRITE);
        } catch (IOException failure) {
            return null;
        }
    }

    static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private void free(FileChannel file, long bytes, Path directory) {
        try (file) {
            // Until this sync, a power loss may undo the deletion. The file must then still have all its bytes:
            // otherwise the log would seem to be damaged.
            directorySync.sync(directory);
            for (long size = bytes - STEP_BYTES; size > 0 && !isRoomShort(0); size -= STEP_BYTES) {
                file.truncate(size);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (IOException failure) {
            LOG.warn("A deleted file could not be shortened; closing it frees its room: {}", failure.getMessage());
        } finally {
            waitingBytes.addAndGet(-bytes);
        }
    }
}
