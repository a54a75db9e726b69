package io.ringleader.net.tcp;

import io.ringleader.budget.Budget;

/**
 * The limits of a {@link TcpNetwork}. They keep clients and other nodes from using up the memory and the file
 * descriptors of this process.
 *
 * @param maxConnections the maximum number of open connections that this node has accepted, at least 1. Connections
 *     that this node has dialled do not count
 * @param inputMaxBytes the most bytes of input that one connection keeps until its handler consumes them, at least
 *     {@code readChunkBytes}. If a handler asks for more, its connection is closed
 * @param outputMaxBytes the most unsent output of one connection, at least 1. A write that would exceed this limit
 *     closes the connection, so a handler should slow down in time
 * @param input the budget for the input that all connections keep. A connection that needs more waits
 * @param maxWaitNanos how long a connection waits for this budget until its handler is notified
 * @param buffersMaxBytes the most memory for the output of all connections together, at least 1. If they need more,
 *     the network first sends all output that the kernel takes. If this is not enough, it closes the connection with
 *     the most output, and repeats this until the other connections fit
 * @param readChunkBytes the most bytes that are read from one connection in one turn of the loop, at least 512
 * @param outputChunkBytes the size of one output buffer, at least 512. A connection with unsent output needs at least
 *     one such buffer
 * @param pooledMaxBytes the most bytes in free buffers that are kept for reuse, at least 0. Input buffers and output
 *     buffers are counted separately, and each kind has this limit
 * @param connectTimeoutMillis how long an attempt to connect may take, at least 1
 */
public record NetLimits(
        int maxConnections,
        int inputMaxBytes,
        long outputMaxBytes,
        Budget.Size input,
        long maxWaitNanos,
        long buffersMaxBytes,
        int readChunkBytes,
        int outputChunkBytes,
        long pooledMaxBytes,
        int connectTimeoutMillis) {
    /**
     * Returns the given limits, together with the usual values of the other limits: reads of at most 64 KiB, output
     * buffers of 16 KiB, and 3 s to connect.
     */
    public static NetLimits of(
            int maxConnections,
            int inputMaxBytes,
            long outputMaxBytes,
            Budget.Size input,
            long maxWaitNanos,
            long buffersMaxBytes,
            long pooledMaxBytes) {
        int readChunkBytes = Math.min(inputMaxBytes, 64 << 10);
        return new NetLimits(
                maxConnections,
                inputMaxBytes,
                outputMaxBytes,
                input,
                maxWaitNanos,
                buffersMaxBytes,
                readChunkBytes,
                16 << 10,
                pooledMaxBytes,
                3_000);
    }
}
