package io.ringleader.net;

/**
 * One open connection, as its {@link ConnectionHandler} sees it. All methods must be called on the loop of the
 * {@link Network}. The loop sends written bytes only after it has run the tasks in its queue, so that many small
 * replies leave in one system call. Long output may leave earlier.
 */
public interface Connection {
    /**
     * Queues a copy of the bytes and returns at once. If the unsent output would exceed the limit of the network,
     * closes the connection instead. So a caller should check {@link #pendingOutputBytes} and slow down in time. If the
     * connection is closed already, does nothing.
     */
    void write(byte[] source, int offset, int length);

    /** Returns how many written bytes have not been passed to the kernel, or to a {@code ShortOutput}. */
    long pendingOutputBytes();

    /**
     * Offers the pending output to the kernel again, so that {@link #pendingOutputBytes} soon shows how much the other
     * end has read. Linux reports room only when a third of the send buffer is free, which takes a slow reader seconds.
     */
    default void retryOutput() {}

    /**
     * Turns reading on or off. While reading is off, {@link ConnectionHandler#onBytes} is not called, and TCP soon
     * stops the other end from sending. When reading is turned on again, a later task first gives the handler the bytes
     * that are already in the buffer of this connection.
     */
    void setReading(boolean on);

    /**
     * Sends pending output, then closes. Further writes are ignored, and nothing more is read. If the other end does
     * not read the output within 30 seconds, the connection is closed anyway.
     */
    void closeAfterOutput();

    /**
     * Closes the connection immediately and drops pending output. Later, a task calls
     * {@link ConnectionHandler#onClosed} with the reason. This is the last call to the handler.
     */
    void close(String reason);

    /** Returns whether reading waits for memory, so that the end of the input cannot arrive. */
    default boolean isWaitingForMemory() {
        return false;
    }

    /**
     * Returns whether bytes have arrived at this machine that the handler has not seen yet. For a moment after the handler
     * has seen the last bytes, the answer may still be true. A call can cost a system call.
     */
    default boolean hasUnreadInput() {
        return false;
    }

    /**
     * Acknowledges the input now, although no reply follows. Suppose a client without TCP_NODELAY has written the rest of
     * its request: its kernel sends the rest only after the acknowledgement, which Linux delays by 40 ms.
     */
    default void acknowledgeInput() {}

    /** Makes {@link #close} also drop the output that the kernel has taken. Otherwise the kernel keeps sending it. */
    default void resetOnClose() {}

    /**
     * Replaces the handler, unless the connection is closing. For the old handler, the connection closes. The new handler gets
     * the unconsumed input, and the end of the input. This method calls both handlers, so no handler may call it directly.
     */
    default void handOver(ConnectionHandler next) {
        throw new UnsupportedOperationException("This connection keeps its handler.");
    }

    /** Returns whether the other end is known to have a loopback address or a unix socket. */
    default boolean isLocal() {
        return false;
    }

    /** Returns the address of the other end, for messages. */
    String remoteAddress();
}
