package io.ringleader.store.command;

import io.ringleader.budget.BlockPool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The access of one store to the {@link BlockPool} of its node. A dropped block returns to the pool only after the present
 * command. Suppose the command has removed an item and still reads it: a thread that loads a snapshot could otherwise take
 * the block, and overwrite the item. This class is not thread-safe.
 */
public final class Blocks {
    private final BlockPool pool;
    private final List<ByteBuffer> dropped = new ArrayList<>();

    public Blocks(BlockPool pool) {
        this.pool = pool;
    }

    /** Returns a block with undefined bytes. */
    public ByteBuffer take(int bytes) {
        return pool.take(bytes);
    }

    /** Called when neither the store nor a capture has the block any more. */
    public void drop(ByteBuffer block) {
        dropped.add(block);
    }

    /** Called between commands. */
    public void returnDropped() {
        if (!dropped.isEmpty()) {
            dropped.forEach(pool::giveBack);
            dropped.clear();
        }
    }

    /** Returns whether the block contains these bytes at this position. */
    public static boolean has(ByteBuffer block, int at, byte[] bytes, int offset, int length) {
        if (length < Long.BYTES) {
            int equal = 0;
            while (equal < length && block.get(at + equal) == bytes[offset + equal]) {
                equal++;
            }
            return equal == length;
        }
        int last = length - Long.BYTES;
        for (int i = 0; i < last; i += Long.BYTES) {
            if (block.getLong(at + i) != ByteWriter.getLong(bytes, offset + i)) {
                return false;
            }
        }
        return block.getLong(at + last) == ByteWriter.getLong(bytes, offset + last);
    }

    public static byte[] copyOf(ByteBuffer block, int at, int length) {
        byte[] bytes = new byte[length];
        block.get(at, bytes);
        return bytes;
    }

    /** Copies bytes, even if both ranges overlap. Does nothing if the bytes are already there. */
    public static void copy(ByteBuffer source, int from, ByteBuffer target, int to, int length) {
        if (!BlockPool.isSame(source, target) || Math.abs(to - from) >= length) {
            target.put(to, source, from, length);
        } else if (to != from) {
            target.put(to, copyOf(source, from, length));
        }
    }

    /** Overwrites the bytes at [from, end). */
    public static void fill(ByteBuffer block, int from, int end, byte filler) {
        for (int at = from; at < end; at++) {
            block.put(at, filler);
        }
    }
}
