package io.ringleader.store.command;

import java.lang.ref.SoftReference;
import java.util.ArrayDeque;

/**
 * Keeps pieces of removed {@link LargeValue}s for the next values of the partition. Otherwise the garbage collector would
 * copy each new value, and compact the heap around each old value. In a full cache, it would fall behind and stop the node.
 *
 * <p>The pieces count against no limit for items, because the collector may free them. This class is not thread-safe.
 */
public final class SparePieces {
    /** There is at most one spare piece for this many pieces in use. */
    private static final int USED_PER_SPARE = 8;

    private SoftReference<ArrayDeque<byte[]>> spare = new SoftReference<>(null);
    private long used;

    /** Returns a piece with undefined bytes. */
    byte[] take(int length) {
        if (length < LargeValue.PIECE_BYTES) {
            return new byte[length];
        }
        used++;
        ArrayDeque<byte[]> pieces = pieces();
        return pieces.isEmpty() ? new byte[length] : pieces.removeLast();
    }

    /** @param isReusable false if a capture may still read the piece */
    void giveBack(byte[] piece, boolean isReusable) {
        if (piece.length < LargeValue.PIECE_BYTES) {
            return;
        }
        used--;
        ArrayDeque<byte[]> pieces = pieces();
        if (isReusable) {
            pieces.addLast(piece);
        }
        while (pieces.size() > used / USED_PER_SPARE) {
            pieces.removeLast();
        }
    }

    private ArrayDeque<byte[]> pieces() {
        ArrayDeque<byte[]> pieces = spare.get();
        if (pieces == null) {
            pieces = new ArrayDeque<>();
            spare = new SoftReference<>(pieces);
        }
        return pieces;
    }
}
