package io.ringleader.gateway.link;

import static io.ringleader.invariant.Invariant.isAudited;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * A pool of the buffers in which long frames arrive. A new buffer for each frame would often outlive a young collection,
 * and only a full collection would free it. All links of a loop share one pool. This class is not thread-safe.
 */
public final class FrameBuffers {
    /** A buffer is longer than its first frame by 1 / SLACK_SHARE, so that slightly longer frames fit, too. */
    private static final int SLACK_SHARE = 32;

    private final long keptMaxBytes;

    /** The smallest buffer is first. */
    private final List<ByteBuffer> free = new ArrayList<>();

    private long keptBytes;

    /** @param keptMaxBytes the limit for all free buffers together */
    public FrameBuffers(long keptMaxBytes) {
        this.keptMaxBytes = keptMaxBytes;
    }

    /** Returns a buffer with this many remaining bytes. Their content is undefined. */
    ByteBuffer take(int length) {
        for (int i = 0; i < free.size(); i++) {
            if (free.get(i).capacity() >= length) {
                return remove(i).clear().limit(length);
            }
        }
        int withSlack = length + length / SLACK_SHARE;
        return ByteBuffer.allocate(withSlack <= keptMaxBytes ? withSlack : length)
                .limit(length);
    }

    /** Takes back a buffer that nobody reads any more. Above the limit, drops the smallest buffers. */
    void giveBack(ByteBuffer buffer) {
        if (isAudited()) {
            Arrays.fill(buffer.array(), 0, buffer.limit(), (byte) '#'); // so that tests notice a later reader
        }
        if (buffer.capacity() > keptMaxBytes) {
            return;
        }
        free.add(buffer);
        free.sort(Comparator.comparingInt(ByteBuffer::capacity));
        keptBytes += buffer.capacity();
        while (keptBytes > keptMaxBytes) {
            remove(0);
        }
    }

    private ByteBuffer remove(int index) {
        ByteBuffer removed = free.remove(index);
        keptBytes -= removed.capacity();
        return removed;
    }
}
