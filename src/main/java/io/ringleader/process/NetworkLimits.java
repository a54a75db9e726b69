package io.ringleader.process;

import io.ringleader.config.BudgetSizes;
import io.ringleader.config.Limits;
import io.ringleader.loop.Clock;
import io.ringleader.memcached.ProtocolLimits;
import io.ringleader.net.tcp.NetLimits;
import java.nio.charset.StandardCharsets;

/** The limits of the two networks of a node or a proxy. */
final class NetworkLimits {
    /**
     * The reply to a client if the client port accepts no more connections. This is rare, because the port accepts a
     * few more connections than the node may have clients. On such an additional connection, a client can ask for
     * statistics, and gets the same reply if it sends a command for data.
     */
    static final byte[] FULL = "SERVER_ERROR too many open connections\r\n".getBytes(StandardCharsets.US_ASCII);

    private NetworkLimits() {}

    /**
     * Returns the limits for the connections of clients. The input buffer of a connection has room for the largest
     * request. The output buffer has room for {@code connectionOutputMaxBytes} and one more value, because a reply
     * may begin below this limit and end above it. The sessions keep all output within their budget, so the limit
     * for all output buffers, which are outside the heap, is only a last defence.
     */
    static NetLimits forClients(Limits limits, long commandMillis, int connectionsBeyondClients) {
        BudgetSizes budgets = limits.budgets();
        int requestMaxBytes =
                ProtocolLimits.ofItemMaxBytes((int) limits.itemMaxBytes()).requestMaxBytes();
        long outputMaxBytes = limits.connectionOutputMaxBytes() + limits.itemMaxBytes() + (128 << 10);
        return NetLimits.of(
                (int) limits.maxConnections() + connectionsBeyondClients,
                requestMaxBytes,
                outputMaxBytes,
                budgets.requests(),
                commandMillis * Clock.NANOS_PER_MILLI,
                Runtime.getRuntime().maxMemory() / 2,
                budgets.pooledBytes());
    }

    /**
     * Returns the limits for the connections of peers. Before the handshake, a connection accepts only short messages.
     * Java allows as much memory outside the heap as inside, and the output for clients may take half of it.
     */
    static NetLimits forPeers(Limits limits, long commandMillis) {
        int headroomBytes = 64 << 10;
        return NetLimits.of(
                1024,
                (int) limits.frameMaxBytes() + headroomBytes,
                limits.peerBacklogMaxBytes() + headroomBytes,
                limits.budgets().frames(),
                commandMillis * Clock.NANOS_PER_MILLI,
                Runtime.getRuntime().maxMemory() * 2 / 5,
                limits.budgets().pooledBytes());
    }
}
