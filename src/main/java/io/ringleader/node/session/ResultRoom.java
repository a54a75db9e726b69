package io.ringleader.node.session;

/**
 * Limits the memory for results that cannot be sent yet, because an earlier command of the same client has no reply.
 * Suppose a node dies, and 5,000 clients have each sent a get of 100 keys. Until the election ends, this node has to
 * keep all values that the other nodes have sent.
 *
 * <p>All clients share one limit. The results of one client may take at most as much memory as is still free. So there
 * is always some room for a client that needs little, even if other clients need very much.
 */
public final class ResultRoom {
    private final long maxBytes;
    private long bytes;

    public ResultRoom(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds {@code byBytes}, which may be negative, to the size of the waiting results. */
    void add(long byBytes) {
        bytes += byBytes;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns how much room is left; negative if the results take more than the limit. */
    public long freeBytes() {
        return maxBytes - bytes;
    }
}
