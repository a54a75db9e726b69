package io.ringleader.driver;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps all other replicas out of a directory, in this process and in other processes. */
final class DirectoryLock implements Closeable {
    /**
     * The directories that this process has locked. A second replica must not even open the file "lock": when it closed
     * the file again, POSIX would release the lock of the first replica.
     */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private FileChannel file;

    DirectoryLock(Path path) throws IOException {
        directory = path.toRealPath();
        if (!HELD.add(directory)) {
            throw inUse(path);
        }
        boolean isLocked = false;
        try {
            file = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
            isLocked = file.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            // A copy of this library in another class loader has the lock.
        } finally {
            if (!isLocked) {
                close();
            }
        }
        if (!isLocked) {
            throw inUse(path);
        }
    }

    private static IOException inUse(Path path) {
        return new IOException("Another replica uses " + path + ". Stop it, or choose another directory.");
    }

    @Override
    public void close() throws IOException {
        try {
            if (file != null) {
                file.close();
            }
        } finally {
            HELD.remove(directory);
        }
    }
}
