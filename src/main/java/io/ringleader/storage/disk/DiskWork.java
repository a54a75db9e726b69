package io.ringleader.storage.disk;

import io.ringleader.loop.Loop;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Work on the disk that must succeed before the node can continue. While the disk is full, the work is repeated. */
public interface DiskWork {
    Logger LOG = LoggerFactory.getLogger(DiskWork.class);
    long AGAIN_NANOS = 1_000_000_000L;

    void run() throws IOException;

    /**
     * Does the work now. If the disk is full, tries again every second until there is space. Called on the loop.
     *
     * @param otherwise a text for the log of the node. It says what the node cannot do before this work is done, such
     *     as "The new ring cannot be kept"
     */
    static void onceThereIsSpace(Loop loop, String otherwise, DiskWork work) {
        try {
            work.run();
        } catch (DiskFullException e) {
            if (!(e instanceof FileGoneException)) { // a line per second would bury the alarm of WatchedDisk
                LOG.warn("{} yet. {}", otherwise, e.getMessage());
            }
            loop.schedule(AGAIN_NANOS, () -> onceThereIsSpace(loop, otherwise, work));
        } catch (IOException e) {
            throw new UncheckedIOException(otherwise + ": the disk fails.", e);
        }
    }
}
