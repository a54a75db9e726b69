package io.ringleader.node.replica;

import io.ringleader.store.item.UnreadPages;

/**
 * Decides when the entries of a partition wait for its snapshot: while the old versions of items fill their room, see
 * {@link UnreadPages#isCrowded}. So the writes slow down to the pace of the snapshot.
 *
 * <p>The entries that the store has received already can overflow this room, for example if they append to many large values.
 * Then the store revokes the capture. During the next snapshot, the store gets only one entry after each piece. After each
 * further overflow, an entry waits for four times as many pieces. Otherwise the log could grow without limit.
 */
final class SnapshotBackpressure {
    private static final int OVERFLOWS_MAX = 15;

    /** Null unless the entries may wait for these pages. */
    private UnreadPages pages;

    /** Rises when the store revokes a snapshot, and falls after any other snapshot. */
    private int overflows;
    /** 0 unless the entries pass one by one. */
    private int piecesPerEntry;
    /** How many pieces were written since the store got its last entry. */
    private int pieces;

    boolean holdsBackStore() {
        return pieces < piecesPerEntry || (pages != null && pages.isCrowded());
    }

    boolean passesOneByOne() {
        return piecesPerEntry > 0;
    }

    void onEntriesPassed() {
        pieces = 0;
    }

    void onPieceWritten() {
        pieces++;
    }

    /** Called when the store is asked for a capture. */
    void onBegun() {
        piecesPerEntry = (1 << (2 * overflows)) / 4;
        pieces = 0;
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
        overflows = Math.clamp(overflows + (pages != null && pages.isRevoked() ? 1L : -1L), 0, OVERFLOWS_MAX);
        pages = null;
        piecesPerEntry = 0;
    }
}
