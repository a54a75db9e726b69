package io.ringleader.node.apply;

import io.ringleader.mark.Marks;
import io.ringleader.store.SnapshotCapture;
import java.util.ArrayDeque;

/**
 * The captures that backups, lists of keys and the comparison of replicas read. While a capture is read, the store keeps
 * the old version of each item that clients change. Suppose a backup hangs while clients overwrite all items: the old
 * versions would need as much memory as the items themselves. So if memory is short, the store ends the oldest reader.
 * Only the store loop uses this class.
 */
final class CaptureReaders {
    private static final class Reader {
        final SnapshotCapture capture;
        /** Null once the reader was told to end. */
        Runnable end;

        Reader(SnapshotCapture capture, Runnable end) {
            this.capture = capture;
            this.end = end;
        }
    }

    private final ArrayDeque<Reader> readers = new ArrayDeque<>();

    /** @param end makes the reader release the capture, on the loop where it reads */
    void add(SnapshotCapture capture, Runnable end) {
        readers.add(new Reader(capture, end));
    }

    boolean isEmpty() {
        readers.removeIf(reader -> reader.capture.isReleased());
        return readers.isEmpty();
    }

    /**
     * Ends the oldest reader. Does nothing while an earlier reader was told to end, but has not released its capture
     * yet: perhaps its memory is enough.
     */
    void endOldest() {
        Reader oldest = readers.peek();
        if (oldest != null && oldest.end != null) {
            Marks.reached("a backup or list is ended to make room");
            oldest.end.run();
            oldest.end = null;
        }
    }
}
