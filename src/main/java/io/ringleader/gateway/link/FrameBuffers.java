package io.ringleader.gateway.link;

import static io.ringleader.invariant.Invariant.isAudited;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Regions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * A pool of the buffers in which long frames arrive. A new buffer for each frame would often outlive a young collection,
 * and only a full collection would free it. All links of a loop share one pool. This class is not thread-safe.
 *
 * <p>The pool keeps free buffers only {@linkplain #keepIn in a budget}, and drops them when another holder needs the room.
 */
public final class FrameBuffers {
    /** A buffer is longer than its first frame by 1 / SLACK_SHARE, so that slightly longer frames fit, too. */
    private static final int SLACK_SHARE = 32;

    /** The smallest buffer is first. */
    private final List<ByteBuffer> free = new ArrayList<>();

    private long keptMaxBytes;
    /** Counts the free buffers in regions; null while the pool has no budget. */
    private Budget.Claim claim;

    /** @param maxBytes the limit for all free buffers together */
    public void keepIn(Budget budget, long maxBytes) {
        keptMaxBytes = maxBytes;
        claim = budget.claimForPool(free::clear);
    }

    /** Returns how much of the budget the free buffers take. */
    public long keptBytes() {
        return claim == null ? 0 : claim.bytes();
    }

    /** Returns a buffer with this many remaining bytes. Their content is undefined. */
    ByteBuffer take(int length) {
        for (int i = 0; i < free.size(); i++) {
            if (free.get(i).capacity() >= length) {
                ByteBuffer taken = free.remove(i);
                claim.shrink(claim.bytes() - heapOf(taken));
                return taken.clear().limit(length);
            }
        }
        int withSlack = length + length / SLACK_SHARE;
        return ByteBuffer.allocate(withSlack <= keptMaxBytes ? withSlack : length)
                .limit(length);
    }

    /** Takes back a buffer that nobody reads any more. If the limit or the budget has no room, drops the smallest buffers. */
    void giveBack(ByteBuffer buffer) {
        if (isAudited()) {
            Arrays.fill(buffer.array(), 0, buffer.limit(), (byte) '#'); // so that tests notice a later reader
        }
        if (heapOf(buffer) > keptMaxBytes) {
            return;
        }
        free.add(buffer);
        free.sort(Comparator.comparingInt(ByteBuffer::capacity));
        long bytes = claim.bytes() + heapOf(buffer);
        while (bytes > keptMaxBytes || !claim.growIfSpare(bytes)) {
            bytes -= heapOf(free.remove(0));
        }
        claim.shrink(bytes);
    }

    private static long heapOf(ByteBuffer buffer) {
        return Regions.of(buffer.capacity());
    }
}
