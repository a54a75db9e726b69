package io.ringleader.store.command;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.budget.Regions;
import java.util.Arrays;

/**
 * A value in pieces of 16 KiB, so that it takes about its length in the heap. As one array, it could take twice its
 * length, see {@link Regions}. Nothing that replicas exchange or compare depends on the pieces. This class is not
 * thread-safe.
 */
public final class LargeValue {
    public static final int PIECE_BYTES = (16 << 10) - Regions.ARRAY_HEADER_BYTES;
    /** The last piece grows in steps of this size, so that most small appends copy nothing. */
    private static final int STEP_BYTES = 512;

    private byte[][] pieces = {};
    private int length;

    /** Receives a value from its first byte to its last. */
    interface Reader<E extends Exception> {
        void read(byte[] bytes, int offset, int length) throws E;
    }

    public int length() {
        return length;
    }

    /** Returns the most heap that a value of this length takes. */
    public static long heapBytes(int length) {
        return length + STEP_BYTES + (length / PIECE_BYTES + 3L) * (Regions.ARRAY_HEADER_BYTES + Long.BYTES);
    }

    /** Cuts the value, or extends it by undefined bytes. */
    public void setLength(int newLength, SparePieces spare) {
        int count = Math.ceilDiv(newLength, PIECE_BYTES);
        int firstChanged = Math.max(0, Math.min(count, pieces.length) - 1);
        for (int i = count; i < pieces.length; i++) {
            spare.giveBack(pieces[i], true);
        }
        pieces = count == pieces.length ? pieces : Arrays.copyOf(pieces, count);
        length = newLength;
        for (int i = firstChanged; i < count; i++) {
            int capacity = Math.min(PIECE_BYTES, (lengthOf(i) + STEP_BYTES - 1) & -STEP_BYTES);
            if (pieces[i] == null) {
                pieces[i] = spare.take(capacity);
            } else if (pieces[i].length != capacity) {
                byte[] old = pieces[i];
                pieces[i] = spare.take(capacity);
                System.arraycopy(old, 0, pieces[i], 0, Math.min(old.length, capacity));
                spare.giveBack(old, true);
            }
        }
    }

    /** Called when the store removes this value. The bytes stay as they are until another value takes the pieces. */
    public void giveBack(SparePieces spare, boolean isReusable) {
        for (byte[] piece : pieces) {
            spare.giveBack(piece, isReusable);
        }
    }

    private int lengthOf(int piece) {
        return Math.min(PIECE_BYTES, length - piece * PIECE_BYTES);
    }

    /** Overwrites {@code count} bytes of this value. Begins with the last piece, for {@link #copyTo(LargeValue, int, int)}. */
    public void write(int at, byte[] bytes, int offset, int count) {
        require(at + count <= length, "a write stays within its large value");
        for (int end = at + count, from; end > at; end = from) {
            int piece = (end - 1) / PIECE_BYTES;
            from = Math.max(at, piece * PIECE_BYTES);
            System.arraycopy(bytes, offset + from - at, pieces[piece], from - piece * PIECE_BYTES, end - from);
        }
    }

    /** Overwrites the value from this position to its end. */
    public void fillFrom(int at, byte filler) {
        for (int i = at / PIECE_BYTES; i < pieces.length; i++) {
            Arrays.fill(pieces[i], Math.max(0, at - i * PIECE_BYTES), lengthOf(i), filler);
        }
    }

    /** Copies the first {@code count} bytes. Begins with the last piece, because a prepend moves a value within itself. */
    public void copyTo(LargeValue target, int at, int count) {
        for (int i = (count - 1) / PIECE_BYTES; i >= 0; i--) {
            target.write(at + i * PIECE_BYTES, pieces[i], 0, Math.min(PIECE_BYTES, count - i * PIECE_BYTES));
        }
    }

    public void copyTo(byte[] target, int at) {
        for (int i = 0; i < pieces.length; i++) {
            System.arraycopy(pieces[i], 0, target, at + i * PIECE_BYTES, lengthOf(i));
        }
    }

    <E extends Exception> void readWith(Reader<E> reader) throws E {
        for (int i = 0; i < pieces.length; i++) {
            reader.read(pieces[i], 0, lengthOf(i));
        }
    }

    /** The caller must not change the array. */
    public byte[] firstPiece() {
        return pieces[0];
    }

    /** Returns whether the array contains this value at the offset. */
    public boolean isAt(byte[] bytes, int offset) {
        for (int i = 0, from = offset; i < pieces.length; i++, from += PIECE_BYTES) {
            if (!Arrays.equals(pieces[i], 0, lengthOf(i), bytes, from, from + lengthOf(i))) {
                return false;
            }
        }
        return true;
    }
}
