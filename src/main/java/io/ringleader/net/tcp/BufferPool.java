package io.ringleader.net.tcp;

import io.ringleader.budget.Regions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps free buffers for reuse. The size of a small buffer is a power of two, and a large buffer fills whole regions of
 * the heap. Only one loop uses a pool, but any thread may call {@link #inUseBytes}.
 *
 * <p>A caller that gives a buffer back must forget its own reference to the buffer at once. Otherwise it could write
 * into a buffer that somebody else uses by then.
 */
final class BufferPool {
    private static final int SIZE_CLASSES = 31;
    private static final int SMALL_MAX_BYTES = Regions.REGION_BYTES / 8;
    /** Larger buffers have too many different sizes to be kept. */
    private static final int POOLED_MAX_BYTES = 2 * Regions.REGION_BYTES;

    private final boolean direct;
    private final int bufferMinBytes;
    private final long pooledMaxBytes;
    private final List<List<ByteBuffer>> free = new ArrayList<>(SIZE_CLASSES);
    private long pooledBytes;
    private volatile long inUseBytes;

    /**
     * @param direct whether the buffers are outside the heap, where the kernel can read them without a copy
     * @param bufferMinBytes the size of the smallest buffer, rounded up to a power of two
     * @param pooledMaxBytes the maximum total size of the free buffers that the pool keeps. Buffers beyond this size
     *     are left to the garbage collector
     */
    BufferPool(boolean direct, int bufferMinBytes, long pooledMaxBytes) {
        this.direct = direct;
        this.bufferMinBytes = bufferMinBytes;
        this.pooledMaxBytes = pooledMaxBytes;
        for (int sizeClass = 0; sizeClass < SIZE_CLASSES; sizeClass++) {
            free.add(new ArrayList<>());
        }
    }

    /** Returns an empty buffer with space for at least the given number of bytes, which must be 1 to 2^30. */
    ByteBuffer take(int bytes) {
        if (bytes < 1 || bytes > 1 << SIZE_CLASSES - 1) {
            throw new IllegalArgumentException("A buffer cannot have " + bytes + " bytes.");
        }
        int capacity = capacityFor(bytes);
        List<ByteBuffer> candidates = free.get(sizeClass(capacity));
        ByteBuffer buffer;
        if (candidates.isEmpty()) {
            buffer = direct ? ByteBuffer.allocateDirect(capacity) : ByteBuffer.allocate(capacity);
        } else {
            buffer = candidates.removeLast();
            pooledBytes -= buffer.capacity();
        }
        inUseBytes = inUseBytes + buffer.capacity();
        return buffer.clear();
    }

    /** Returns the capacity of the buffer that {@link #take} returns for this many bytes. */
    int capacityFor(int bytes) {
        int wanted = Math.max(bytes, bufferMinBytes);
        if (direct || wanted <= SMALL_MAX_BYTES) {
            return 1 << sizeClass(wanted);
        }
        long heapBytes = wanted > Regions.REGION_BYTES / 2
                ? Regions.of(wanted)
                : 1L << sizeClass(wanted + Regions.ARRAY_HEADER_BYTES);
        return (int) heapBytes - Regions.ARRAY_HEADER_BYTES;
    }

    void give(ByteBuffer buffer) {
        long stillInUseBytes = inUseBytes - buffer.capacity();
        if (stillInUseBytes < 0) {
            throw new IllegalStateException("A buffer of " + buffer.capacity() + " bytes was given back, but only "
                    + inUseBytes + " bytes are in use: one was given back twice.");
        }
        inUseBytes = stillInUseBytes;
        if (direct && pooledBytes + buffer.capacity() > pooledMaxBytes) {
            dropOneOfAnotherSize(sizeClass(buffer.capacity()));
        }
        if (buffer.capacity() <= POOLED_MAX_BYTES && pooledBytes + buffer.capacity() <= pooledMaxBytes) {
            pooledBytes += buffer.capacity();
            free.get(sizeClass(buffer.capacity())).add(buffer);
        }
    }

    /** A direct buffer is expensive to create, so buffers that nobody asks for any more must not fill the pool. */
    private void dropOneOfAnotherSize(int sizeClass) {
        for (int other = SIZE_CLASSES - 1; other >= 0; other--) {
            List<ByteBuffer> buffers = free.get(other);
            if (other != sizeClass && !buffers.isEmpty()) {
                pooledBytes -= buffers.removeLast().capacity();
                return;
            }
        }
    }

    long inUseBytes() {
        return inUseBytes;
    }

    private static int sizeClass(int bytes) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(bytes - 1);
    }
}
