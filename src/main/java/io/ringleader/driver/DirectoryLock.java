package io.ringleader.driver;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;

/**
 * Keeps all other replicas out of a directory. The file "lock" keeps out other processes.
 *
 * <p>A second replica in this process must not even open "lock": when it closed the file again, POSIX would release the
 * lock of the first replica. So each replica first locks "lock.jvm". The JVM itself remembers this lock, for all class
 * loaders and all paths to the file.
 */
final class DirectoryLock implements Closeable {
    private final FileChannel inProcess;
    private final FileChannel betweenProcesses;

    DirectoryLock(Path directory) throws IOException {
        inProcess = lock(directory, "lock.jvm");
        try {
            betweenProcesses = lock(directory, "lock");
        } catch (IOException e) {
            inProcess.close();
            throw e;
        }
    }

    private static FileChannel lock(Path directory, String name) throws IOException {
        FileChannel file = FileChannel.open(directory.resolve(name), CREATE, WRITE);
        boolean isLocked = false;
        try {
            isLocked = file.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            // A replica in this process has the lock.
        } catch (IOException e) {
            throw DurableFiles.failure(directory.resolve(name), "locked", e);
        } finally {
            if (!isLocked) {
                file.close();
            }
        }
        if (!isLocked) {
            throw new IOException("Another replica uses " + directory + ". Stop it, or choose another directory.");
        }
        return file;
    }

    @Override
    public void close() throws IOException {
        try (inProcess) {
            betweenProcesses.close();
        }
    }
}
