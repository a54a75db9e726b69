package io.ringleader.driver;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.ZoneId;

/** Lets a replica wait while its program has used up all file descriptors, for example in a storm of connections. */
final class Descriptors {
    private static final System.Logger LOG = System.getLogger(Descriptors.class.getName());

    /** Another thread may free a descriptor just after a failure. So one failure does not prove that the disk is broken. */
    private static final int UNEXPLAINED_FAILURES_MAX = 20;

    interface Opening<T> {
        T open() throws IOException;
    }

    private Descriptors() {}

    /** Java's logger reads the time zones for its first message. Without a free descriptor, it would throw an error. */
    static void prepareLogger() {
        var unused = ZoneId.systemDefault();
    }

    /** Opens a file. Only the threads of a replica wait, so {@link Replica#start} fails instead of hanging. */
    static <T> T await(Opening<T> opening) throws IOException {
        boolean hasWarned = false;
        int unexplained = 0;
        while (true) {
            try {
                return opening.open();
            } catch (IOException e) {
                unexplained = areUsedUp() ? 0 : unexplained + 1;
                if (!Threads.isOfReplica() || unexplained == UNEXPLAINED_FAILURES_MAX) {
                    throw e;
                }
                if (unexplained == 0 && !hasWarned) {
                    hasWarned = true;
                    long replica = Threads.presentReplica();
                    LOG.log(WARNING, "Replica " + replica + " waits for a free file descriptor: " + e.getMessage());
                }
                Threads.pause();
            }
        }
    }

    /** Tries another file, because Java has no exception for this case, and the message depends on the language. */
    private static boolean areUsedUp() {
        Path other = Path.of("/dev/null");
        try {
            FileChannel first = FileChannel.open(other);
            try (first) {
                FileChannel.open(other).close(); // Java needs two descriptors to list a directory
            }
            return false;
        } catch (IOException e) {
            return e.getClass() == FileSystemException.class; // the subclasses mean a missing or forbidden file
        }
    }
}
