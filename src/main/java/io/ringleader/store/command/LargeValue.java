package io.ringleader.store.command;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.budget.BlockPool;
import io.ringleader.budget.Regions;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * A value in pieces of 16 KiB, so that it takes about its length in the heap. As one array, it could take twice its
 * length, see {@link Regions}. Nothing that replicas exchange or compare depends on the pieces. This class is not
 * thread-safe.
 */
public final class LargeValue {
    public static final int PIECE_BYTES = BlockPool.PIECE_BYTES;
    /** The last piece grows in steps of this size, so that most small appends copy nothing. */
    private static final int STEP_BYTES = BlockPool.STEP_BYTES;
    /** A {@link Reader} gets this many bytes at once. */
    private static final int COPIED_BYTES = 4 << 10;

    private ByteBuffer[] pieces = {};
    private int length;

    /** Receives a value from its first byte to its last. */
    interface Reader<E extends Exception> {
        void read(byte[] bytes, int offset, int length) throws E;
    }

    public int length() {
        return length;
    }

    /** Returns the most memory that the pieces take. Their buffer objects fit into the room of the collector. */
    public static long heapBytes(int length) {
        return length + STEP_BYTES + (length / PIECE_BYTES + 3L) * (Regions.ARRAY_HEADER_BYTES + Long.BYTES);
    }

    /** Cuts the value, or extends it by undefined bytes. */
    public void setLength(int newLength, Blocks blocks) {
        int count = (newLength + PIECE_BYTES - 1) / PIECE_BYTES;
        int firstChanged = Math.max(0, Math.min(count, pieces.length) - 1);
        for (int i = count; i < pieces.length; i++) {
            blocks.drop(pieces[i]);
        }
        pieces = count == pieces.length ? pieces : Arrays.copyOf(pieces, count);
        length = newLength;
        for (int i = firstChanged; i < count; i++) {
            int capacity = Math.min(PIECE_BYTES, (lengthOf(i) + STEP_BYTES - 1) & -STEP_BYTES);
            if (pieces[i] == null) {
                pieces[i] = blocks.take(capacity);
            } else if (pieces[i].capacity() != capacity) {
                ByteBuffer old = pieces[i];
                pieces[i] = blocks.take(capacity);
                Blocks.copy(old, 0, pieces[i], 0, Math.min(old.capacity(), capacity));
                blocks.drop(old);
            }
        }
    }

    public void forEachPiece(Consumer<ByteBuffer> action) {
        Arrays.asList(pieces).forEach(action);
    }

    private int lengthOf(int piece) {
        return Math.min(PIECE_BYTES, length - piece * PIECE_BYTES);
    }

    /** Overwrites {@code count} bytes of this value. Begins with the last piece, for {@link #copyTo(LargeValue, int, int)}. */
    public void write(int at, ByteBuffer bytes, int offset, int count) {
        require(at + count <= length, "a write stays within its large value");
        for (int end = at + count, from; end > at; end = from) {
            int piece = (end - 1) / PIECE_BYTES;
            from = Math.max(at, piece * PIECE_BYTES);
            Blocks.copy(bytes, offset + from - at, pieces[piece], from - piece * PIECE_BYTES, end - from);
        }
    }

    /** Overwrites the value from this position to its end. */
    public void fillFrom(int at, byte filler) {
        for (int i = at / PIECE_BYTES; i < pieces.length; i++) {
            Blocks.fill(pieces[i], Math.max(0, at - i * PIECE_BYTES), lengthOf(i), filler);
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
            pieces[i].get(0, target, at + i * PIECE_BYTES, lengthOf(i));
        }
    }

    <E extends Exception> void readWith(Reader<E> reader) throws E {
        byte[] copy = new byte[COPIED_BYTES];
        for (int i = 0; i < pieces.length; i++) {
            for (int at = 0; at < lengthOf(i); at += COPIED_BYTES) {
                int count = Math.min(COPIED_BYTES, lengthOf(i) - at);
                pieces[i].get(at, copy, 0, count);
                reader.read(copy, 0, count);
            }
        }
    }

    /** The caller must not change the piece. */
    public ByteBuffer firstPiece() {
        return pieces[0];
    }

    /** Returns whether the array contains this value at the offset. */
    public boolean isAt(byte[] bytes, int offset) {
        for (int i = 0, from = offset; i < pieces.length; i++, from += PIECE_BYTES) {
            if (!Blocks.has(pieces[i], 0, bytes, from, lengthOf(i))) {
                return false;
            }
        }
        return true;
    }
}
