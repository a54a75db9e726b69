package io.ringleader.net.tcp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.GatheringByteChannel;
import java.util.Arrays;

/**
 * The output of one connection that the kernel has not taken yet. The queue stores it in buffers from a pool, and needs
 * no buffer while it is empty. This class is not thread-safe.
 *
 * <p>In every buffer, the bytes between position and limit are unsent, and the space behind the limit is free.
 */
final class OutputQueue {
    /**
     * The most buffers that one system call passes to the kernel. {@link #writeTo} makes further calls if there are
     * more.
     */
    private static final int GATHER_MAX = 64;

    private final BufferPool pool;
    private final int chunkBytes;

    /** Null unless a socket loop sends the output. */
    private ShortOutput shortOutput;

    /** How many pending bytes are in {@link #shortOutput}. If there are any, the queue has no other output. */
    private int shortBytes;

    private ByteBuffer[] chunks = new ByteBuffer[2];
    private int head;
    private int tail;
    private long pendingBytes;
    /** How many buffers at the head another thread is sending. The queue does not touch these buffers. */
    private int lent;

    private final ByteBuffer[] onlyOne = new ByteBuffer[1];

    OutputQueue(BufferPool pool, int chunkBytes) {
        this.pool = pool;
        this.chunkBytes = chunkBytes;
    }

    /**
     * Gathers output in the given buffer, as long as it fits. Other output then begins in a buffer that is only as large
     * as necessary. Suppose 1,000 clients get a reply of 1 KB at once, and each buffer is lent for a moment: with buffers
     * of the full size, the pool would be too small for them.
     */
    void beginIn(ShortOutput buffer) {
        shortOutput = buffer;
    }

    /** Whether the socket loop still has short output, which must reach the kernel before any pending output. */
    boolean isShortUnderWay() {
        return shortOutput != null && shortOutput.isHandedOver();
    }

    /** If all output is in the {@link ShortOutput}, hands it over and returns its length. Otherwise returns 0. */
    int handOverShort() {
        int bytes = shortBytes;
        if (bytes > 0) {
            shortOutput.handOver(bytes);
            shortBytes = 0;
            pendingBytes = 0;
        }
        return bytes;
    }

    long pendingBytes() {
        return pendingBytes;
    }

    void append(byte[] source, int offset, int length) {
        pendingBytes += length;
        if (shortOutput != null && head == tail && pendingBytes <= ShortOutput.BYTES && !shortOutput.isHandedOver()) {
            System.arraycopy(source, offset, shortOutput.array(), shortBytes, length);
            shortBytes += length;
            return;
        }
        if (shortBytes > 0) {
            appendToChunks(shortOutput.array(), 0, shortBytes);
            shortBytes = 0;
        }
        appendToChunks(source, offset, length);
    }

    private void appendToChunks(byte[] source, int offset, int length) {
        int from = offset;
        int left = length;
        while (left > 0) {
            ByteBuffer chunk = chunkWithSpace(left);
            int end = chunk.limit();
            int count = Math.min(left, chunk.capacity() - end);
            chunk.limit(end + count);
            chunk.put(end, source, from, count);
            from += count;
            left -= count;
        }
    }

    private ByteBuffer chunkWithSpace(int wantedBytes) {
        if (tail > head + lent) {
            ByteBuffer last = chunks[tail - 1];
            if (last.limit() < last.capacity()) {
                return last;
            }
        }
        if (tail == chunks.length) {
            makeSpaceAtTail();
        }
        ByteBuffer fresh = pool.take(
                        shortOutput != null && tail == head + lent ? Math.min(wantedBytes, chunkBytes) : chunkBytes)
                .limit(0);
        chunks[tail++] = fresh;
        return fresh;
    }

    private void makeSpaceAtTail() {
        int count = tail - head;
        ByteBuffer[] target = count > chunks.length / 2 ? new ByteBuffer[chunks.length * 2] : chunks;
        System.arraycopy(chunks, head, target, 0, count);
        if (target == chunks) {
            Arrays.fill(chunks, count, tail, null);
        }
        chunks = target;
        head = 0;
        tail = count;
    }

    /**
     * Passes output to the channel, until everything is sent or the channel takes no more. Returns how many bytes the
     * channel has taken.
     */
    long writeTo(GatheringByteChannel channel) throws IOException {
        long totalBytes = 0;
        while (head < tail && !isShortUnderWay()) {
            int count = Math.min(tail - head, GATHER_MAX);
            long written = count == 1 ? channel.write(chunks[head]) : channel.write(chunks, head, count);
            if (written <= 0) {
                break;
            }
            totalBytes += written;
            pendingBytes -= written;
            releaseSent();
        }
        return totalBytes;
    }

    /** Returns the first buffers, for another thread that sends them. The queue must not be empty. */
    ByteBuffer[] lend(long buffersMax) {
        lent = (int) Math.min(tail - head, Math.min(buffersMax, GATHER_MAX));
        if (lent > 1) {
            return Arrays.copyOfRange(chunks, head, head + lent);
        }
        onlyOne[0] = chunks[head];
        return onlyOne;
    }

    /** Called when the other thread has sent this many bytes of the lent buffers, and no longer uses them. */
    void takeBack(long sentBytes) {
        lent = 0;
        onlyOne[0] = null;
        pendingBytes -= sentBytes;
        releaseSent();
    }

    private void releaseSent() {
        while (head < tail && !chunks[head].hasRemaining()) {
            releaseHead();
        }
        if (head == tail) {
            empty();
        }
    }

    private void empty() {
        head = 0;
        tail = 0;
        if (chunks.length > GATHER_MAX) {
            chunks = new ByteBuffer[2]; // so that an idle connection needs little memory
        }
    }

    /** Drops everything, and returns all buffers to the pool that are not lent. */
    void clear() {
        while (tail > head + lent) {
            pool.give(chunks[--tail]);
            chunks[tail] = null;
        }
        if (lent == 0) {
            empty();
        }
        pendingBytes = 0;
        shortBytes = 0;
    }

    private void releaseHead() {
        ByteBuffer sent = chunks[head];
        chunks[head++] = null;
        pool.give(sent);
    }
}
