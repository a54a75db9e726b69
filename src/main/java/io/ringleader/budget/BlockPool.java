package io.ringleader.budget;

import static io.ringleader.invariant.Invariant.audit;
import static io.ringleader.invariant.Invariant.isAudited;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives out the blocks that contain the items of a node, and keeps some returned blocks for the next items. A store
 * does not know whether blocks are in the heap or outside it. It never refuses a block, because a replica must apply each
 * committed entry: leaders limit the items before they propose a write.
 *
 * <p>Nothing is freed by hand. The garbage collector frees the blocks that the pool drops, and the blocks that nobody
 * returns. Any thread may use this class.
 */
public final class BlockPool {
    /** The size of a full piece of a large value. With the header of Java or of the C library, it takes 16 KiB. */
    public static final int PIECE_BYTES = (16 << 10) - Regions.ARRAY_HEADER_BYTES;
    /** The size of a shorter piece is a multiple of this size. */
    public static final int STEP_BYTES = 512;

    /** Before the pool makes a new block, it drops as many spare bytes, unless they are below 1 / MIXED_SHARE of their limit. */
    private static final int MIXED_SHARE = 4;

    private static final byte[] ZEROS = new byte[PIECE_BYTES];

    private final boolean isDirect;
    /** By size. */
    private final Map<Integer, ArrayDeque<ByteBuffer>> spare = new TreeMap<>();

    private long spareBytes;
    private long spareMaxBytes;
    private long droppedBytes;

    /** @param isDirect whether blocks are outside the heap. The pool keeps no blocks until {@link #keepAtMost} */
    public BlockPool(boolean isDirect) {
        this.isDirect = isDirect;
    }

    public static BlockPool inHeap() {
        return new BlockPool(false);
    }

    /**
     * Returns whether many blocks have this size. Other blocks, such as the first pages of a partition, would hardly ever
     * be used again. So they are always in the heap, where garbage is cheaper.
     */
    private static boolean isUsual(int bytes) {
        return roundDown(bytes) == bytes;
    }

    /** Returns the largest size up to this size that the pool reuses. */
    public static int roundDown(int bytes) {
        return bytes < PIECE_BYTES
                ? bytes & -STEP_BYTES
                : Integer.highestOneBit(bytes + Regions.ARRAY_HEADER_BYTES) - Regions.ARRAY_HEADER_BYTES;
    }

    /** Returns a block with undefined bytes. Several threads read a block, so nobody may change its position or limit. */
    public ByteBuffer take(int bytes) {
        ByteBuffer block = isUsual(bytes) ? takeSpare(bytes) : null;
        if (block != null) {
            return block;
        }
        return isDirect && isUsual(bytes) ? allocateDirect(bytes) : ByteBuffer.allocate(bytes);
    }

    private static ByteBuffer allocateDirect(int bytes) {
        try {
            return ByteBuffer.allocateDirect(bytes);
        } catch (
                OutOfMemoryError e) { // Java has collected the garbage, and the direct buffers are still at their limit
            return ByteBuffer.allocate(bytes);
        }
    }

    public boolean isDirect() {
        return isDirect;
    }

    private synchronized ByteBuffer takeSpare(int bytes) {
        ArrayDeque<ByteBuffer> blocks = spare.get(bytes);
        if (blocks == null || blocks.isEmpty()) {
            shrinkTo(Math.max(spareMaxBytes / MIXED_SHARE, spareBytes - bytes));
            return null;
        }
        spareBytes -= bytes;
        return blocks.removeLast();
    }

    /** Called when nobody reads the block any more. Tests and the simulator erase it, so that they notice a late reader. */
    public synchronized void giveBack(ByteBuffer block) {
        int bytes = block.capacity();
        for (int at = 0; isAudited() && at < bytes; at += ZEROS.length) {
            block.put(at, ZEROS, 0, Math.min(ZEROS.length, bytes - at));
        }
        if (isUsual(bytes) && spareBytes + bytes <= spareMaxBytes) {
            ArrayDeque<ByteBuffer> blocks = spare.computeIfAbsent(bytes, any -> new ArrayDeque<>());
            audit(() -> blocks.stream().noneMatch(each -> isSame(each, block)), "a block is given back only once");
            blocks.addLast(block);
            spareBytes += bytes;
        } else if (isUsual(bytes)) {
            droppedBytes += bytes;
        }
    }

    /** {@link ByteBuffer#equals} would compare the bytes. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean isSame(ByteBuffer a, ByteBuffer b) {
        return a == b;
    }

    /** Sets the limit for spare blocks, and drops the blocks above it. */
    public synchronized void keepAtMost(long bytes) {
        spareMaxBytes = bytes;
        shrinkTo(bytes);
    }

    /** Drops blocks of the size that takes the most memory. */
    private void shrinkTo(long bytes) {
        while (spareBytes > bytes) {
            ArrayDeque<ByteBuffer> blocks = spare.values().stream()
                    .max(Comparator.comparingLong(BlockPool::bytesOf))
                    .orElseThrow();
            do {
                int dropped = blocks.removeFirst().capacity();
                spareBytes -= dropped;
                droppedBytes += dropped;
            } while (spareBytes > bytes && !blocks.isEmpty());
        }
    }

    private static long bytesOf(ArrayDeque<ByteBuffer> blocks) {
        return blocks.isEmpty() ? 0 : (long) blocks.size() * blocks.getFirst().capacity();
    }

    public synchronized long spareBytes() {
        return spareBytes;
    }

    /** Returns the size of all blocks of usual sizes that the pool has ever left to the garbage collector. */
    public synchronized long droppedBytes() {
        return droppedBytes;
    }
}
