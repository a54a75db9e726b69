package io.ringleader.store.command;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.require;

import java.util.ArrayDeque;

/**
 * Keeps pieces of removed {@link LargeValue}s for the next values of the partition. Otherwise the garbage collector would
 * copy each new value, and compact the heap around each old value. In a full cache, it would fall behind and stop the node.
 *
 * <p>The pieces count against no limit for items, because they fit into the room of the collector.
 * This class is not thread-safe.
 */
public final class SparePieces {
    /** There is at most one spare piece for this many pieces in use. */
    private static final int USED_PER_SPARE = 32;

    private final ArrayDeque<byte[]> pieces = new ArrayDeque<>();
    private long used;

    /** Returns a piece with undefined bytes. */
    byte[] take(int length) {
        if (length < LargeValue.PIECE_BYTES) {
            return new byte[length];
        }
        used++;
        return pieces.isEmpty() ? new byte[length] : pieces.removeLast();
    }

    /** @param isReusable false if a capture may still read the piece */
    void giveBack(byte[] piece, boolean isReusable) {
        if (piece.length < LargeValue.PIECE_BYTES) {
            return;
        }
        used--;
        require(used >= 0, "only pieces in use are given back");
        audit(() -> !pieces.contains(piece), "a piece is given back only once");
        if (isReusable) {
            pieces.addLast(piece);
        }
        while (pieces.size() > used / USED_PER_SPARE) {
            pieces.removeLast();
        }
    }
}
