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
        final boolean mayOmit;
        /** Null once the reader was told to end. */
        Runnable end;

        Reader(SnapshotCapture capture, boolean mayOmit, Runnable end) {
            this.capture = capture;
            this.mayOmit = mayOmit;
            this.end = end;
        }
    }

    private final ArrayDeque<Reader> readers = new ArrayDeque<>();

    /**
     * @param mayOmit whether the reader can do without the cached items
     * @param end leads to {@link SnapshotCapture#release}, on the loop of the reader. A capture by page is revoked first
     */
    void add(SnapshotCapture capture, boolean mayOmit, Runnable end) {
        require(!capture.isReleased(), "nobody reads a released capture");
        readers.add(new Reader(capture, mayOmit && capture.hasCache(), end));
    }

    void forgetReleased() {
        readers.removeIf(reader -> reader.capture.isReleased() || reader.capture.pages.isRevoked());
    }

    boolean isEmpty() {
        return readers.isEmpty();
    }

    /**
     * Makes one reader release memory. Does nothing while an earlier reader in order has not done so yet: perhaps its
     * memory is enough.
     *
     * @param canEvict whether evictions can make room for the old versions of durable items
     */
    void freeMemory(boolean canEvict) {
        if (readers.stream().anyMatch(reader -> reader.end == null) || askNewestToOmitCache()) {
            return;
        }
        // A reader that omits cached items may continue while evictions can make room for it.
        Optional<Reader> oldest = readers.stream()
                .filter(reader -> !canEvict || !reader.capture.pages.omitsCached())
                .findFirst();
        if (oldest.isPresent()) {
            Marks.reached("a backup or list is ended to make room");
            end(oldest.get());
        }
    }

    void endAll(int partition) {
        readers.stream()
                .filter(reader -> reader.capture.partition() == partition && reader.end != null)
                .toList()
                .forEach(this::end);
    }

    private void end(Reader reader) {
        reader.capture.pages.revoke();
        reader.end.run();
        reader.end = null;
        forgetReleased();
    }

    /**
     * Makes the newest reader that may omit cached items do so, because a backup reads this partition last. Returns
     * whether there is such a reader.
     */
    boolean askNewestToOmitCache() {
        Optional<Reader> newest = readers.stream()
                .filter(reader -> reader.mayOmit && !reader.capture.pages.omitsCached())
                .reduce((older, newer) -> newer);
        if (newest.isPresent()) {
            Marks.reached("a backup omits cached items to make room");
            newest.get().capture.pages.omitCached();
        }
        return newest.isPresent();
    }
}
