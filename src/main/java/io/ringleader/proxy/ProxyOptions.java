package io.ringleader.proxy;

import io.ringleader.config.Budgets;
import io.ringleader.config.HostPort;
import io.ringleader.config.Limits;
import io.ringleader.config.Schema;
import java.util.List;
import java.util.Map;

/**
 * How a proxy was started. It learns everything else from the nodes.
 *
 * @param servers the client addresses of some nodes
 * @param passwords the users that may log in at the proxy; empty if clients need no login
 * @param heapBytes the largest heap of the process
 */
public record ProxyOptions(
        List<HostPort> servers, HostPort listen, Map<String, String> passwords, long heapBytes, long maxConnections) {
    /** All budgets and copies together hold at most this many values of the largest size. */
    static final int VALUES_PER_HEAP = 48;

    private static final long ITEM_MAX_BYTES = 256L << 20;
    private static final long CLIENT_BUFFERS_MAX_BYTES = 32L << 20;

    /** Returns the limits for the largest values that the heap allows. The networks need them before any node has answered. */
    public Limits largestLimits() {
        return limits(Math.min(ITEM_MAX_BYTES, heapBytes / VALUES_PER_HEAP));
    }

    Limits limits(long itemMaxBytes) {
        long buffersBytes = Math.min(CLIENT_BUFFERS_MAX_BYTES, heapBytes / 4);
        long transactionBytes = Budgets.TRANSACTION_VALUES * 3 / 2 * itemMaxBytes;
        return Limits.usual(0, itemMaxBytes, maxConnections)
                .with(Schema.CLIENT_BUFFERS, buffersBytes)
                .with(Limits.Size.TRANSACTION_QUEUE, Math.max(buffersBytes / 4, transactionBytes));
    }

    /** Leaves out the passwords, because this text may be logged. */
    @Override
    public String toString() {
        return "a proxy at " + listen + " for " + servers;
    }
}
