package io.ringleader.node.replica;

import io.ringleader.store.item.UnreadPages;

/**
 * Decides when the entries of a partition wait for its snapshot: while the old versions of items fill their room, see
 * {@link UnreadPages#isCrowded}. So the writes slow down to the pace of the snapshot.
 *
 * <p>A single entry can overflow this room, for example if it touches many large values. Then the store revokes the capture.
 * If that happens again and again, the entries wait for the whole next snapshot. Otherwise the log would grow for ever.
 */
final class SnapshotBackpressure {
    private static final int OVERFLOWS_MAX = 2;

    /** Null unless the entries may wait for these pages. */
    private UnreadPages pages;

    private boolean holdsAll;
    /** How many snapshots in a row the store has revoked. */
    private int overflows;

    boolean holdsBackStore() {
        return holdsAll || (pages != null && pages.isCrowded());
    }

    /** Called when the store is asked for a capture. */
    void onBegun() {
        holdsAll = overflows >= OVERFLOWS_MAX;
    }

    void onCaptured(UnreadPages captured) {
        pages = captured;
    }

    /** Called when the snapshot makes no progress. The entries continue without it. */
    void giveUp() {
        if (pages != null) {
            pages.revoke();
        }
        pages = null;
        onEnded();
    }

    /** Called when the snapshot is complete or has failed. */
    void onEnded() {
        overflows = pages != null && pages.isRevoked() ? overflows + 1 : 0;
        pages = null;
        holdsAll = false;
    }
}
