package io.ringleader.net.tcp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * A small buffer between a connection and its socket loop. The bytes count as sent once they are handed over, like the
 * bytes in a buffer of the kernel. So the socket loop need not report the write of a short reply.
 */
final class ShortOutput {
    /** This much is a part of the memory of each connection. */
    static final int BYTES = 512;

    private final byte[] bytes = new byte[BYTES];

    /** While this is not 0, the bytes belong to the socket loop. */
    private volatile int handedBytes;

    /** How many of these bytes the kernel has taken. Only the socket loop uses this field. */
    private int sentBytes;

    // ---- on the loop of the handlers

    /** Returns the array, which the caller may use while it is not {@linkplain #isHandedOver handed over}. */
    byte[] array() {
        return bytes;
    }

    /** Gives the first bytes of the array to the socket loop. */
    void handOver(int length) {
        handedBytes = length;
    }

    boolean isHandedOver() {
        return handedBytes > 0;
    }

    // ---- on the socket loop

    /**
     * Writes the bytes that were handed over, if there are any. Returns whether the kernel has taken all of them.
     *
     * @param scratch has room for {@link #BYTES}. If it is outside the heap, Java needs no further copy
     */
    boolean writeTo(WritableByteChannel channel, ByteBuffer scratch) throws IOException {
        int length = handedBytes;
        if (length > 0) {
            scratch.clear().put(bytes, sentBytes, length - sentBytes).flip();
            sentBytes += channel.write(scratch);
            if (sentBytes < length) {
                return false;
            }
            sentBytes = 0;
            handedBytes = 0;
        }
        return true;
    }
}
