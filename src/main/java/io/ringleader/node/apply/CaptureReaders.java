package io.ringleader.node.apply;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.mark.Marks;
import io.ringleader.store.SnapshotCapture;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The captures that backups, lists of keys and the comparison of replicas read. While a capture is read, the store keeps
 * the old version of each item that clients change or that is evicted. Suppose a backup hangs while clients overwrite
 * all items: the old versions would need as much memory as the items themselves. So if memory is short, a reader must
 * omit its cached items, or end. Only the store loop uses this class.
 */
final class CaptureReaders {
    private static final class Reader {
        final SnapshotCapture capture;
        /** Null if the reader needs all items. */
        final Runnable omit;
        /** Null once the reader was told to end. */
        Runnable end;

        boolean isToldToOmit;

        Reader(SnapshotCapture capture, Runnable omit, Runnable end) {
            this.capture = capture;
            this.omit = omit;
            this.end = end;
        }

        boolean isFreeingMemory() {
            return end == null || (isToldToOmit && !capture.omitsCached());
        }
    }

    private final ArrayDeque<Reader> readers = new ArrayDeque<>();

    /**
     * Both tasks make the reader release memory, on the loop where it reads.
     *
     * @param omit leads to {@link SnapshotCapture#omitCached}; null if the reader needs all items
     * @param end leads to {@link SnapshotCapture#release}
     */
    void add(SnapshotCapture capture, Runnable omit, Runnable end) {
        require(!capture.isReleased(), "nobody reads a released capture");
        readers.add(new Reader(capture, capture.hasCache() ? omit : null, end));
    }

    void forgetReleased() {
        readers.removeIf(reader -> reader.capture.isReleased());
    }

    boolean isEmpty() {
        return readers.isEmpty();
    }

    /**
     * Makes one reader release memory. Does nothing while an earlier reader has not done so yet: perhaps its memory is
     * enough.
     *
     * @param canEvict whether evictions can make room for the old versions of durable items
     */
    void freeMemory(boolean canEvict) {
        if (readers.stream().anyMatch(Reader::isFreeingMemory) || askNewestToOmitCache()) {
            return;
        }
        // A reader that omits cached items may continue while evictions can make room for it.
        Optional<Reader> oldest = readers.stream()
                .filter(reader -> !canEvict || !reader.capture.omitsCached())
                .findFirst();
        if (oldest.isPresent()) {
            Marks.reached("a backup or list is ended to make room");
            oldest.get().end.run();
            oldest.get().end = null;
        }
    }

    /**
     * Tells the newest reader that may omit cached items to do so, because a backup reads this partition last. Returns
     * whether there is such a reader.
     */
    boolean askNewestToOmitCache() {
        Optional<Reader> newest = readers.stream()
                .filter(reader -> reader.omit != null && !reader.capture.omitsCached())
                .reduce((older, newer) -> newer);
        if (newest.isPresent() && !newest.get().isToldToOmit) {
            Marks.reached("a backup omits cached items to make room");
            newest.get().isToldToOmit = true;
            newest.get().omit.run();
        }
        return newest.isPresent();
    }
}
