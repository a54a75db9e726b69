package io.ringleader.proxy;

import io.ringleader.config.BudgetSizes;
import io.ringleader.config.CommandOrder;
import io.ringleader.config.HostPort;
import io.ringleader.config.Limits;
import io.ringleader.config.Schema;
import io.ringleader.memcached.Credentials;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a proxy was started. It learns everything else from the nodes.
 *
 * @param servers the client addresses of some nodes
 * @param onlyServers whether the proxy dials only {@code servers}, and never the addresses in the ring
 * @param cluster the name that the cluster must have; empty if any name will do
 * @param zone the zone in which the proxy runs; empty if it is not known
 * @param passwords the users that may log in at the proxy; empty if clients need no login
 * @param heapBytes the largest heap of the process
 */
public record ProxyOptions(
        List<HostPort> servers,
        boolean onlyServers,
        Optional<String> cluster,
        Optional<String> zone,
        ProxyListening listen,
        CommandOrder order,
        Map<String, String> passwords,
        long heapBytes,
        long maxConnections) {
    /** All budgets and copies together hold at most this many values of the largest size. */
    static final int VALUES_PER_HEAP = 48;

    private static final long ITEM_MAX_BYTES = 256L << 20;
    private static final long CLIENT_BUFFERS_MAX_BYTES = 32L << 20;

    /** A proxy with one address for clients, and without further options. */
    public ProxyOptions(
            List<HostPort> servers,
            HostPort listen,
            Map<String, String> passwords,
            long heapBytes,
            long maxConnections) {
        this(
                servers,
                false,
                Optional.empty(),
                Optional.empty(),
                new ProxyListening(List.of(listen), List.of(), false),
                CommandOrder.CONNECTION,
                passwords,
                heapBytes,
                maxConnections);
    }

    public ProxyOptions withOnlyServers() {
        return new ProxyOptions(servers, true, cluster, zone, listen, order, passwords, heapBytes, maxConnections);
    }

    public ProxyOptions withCluster(String name) {
        return new ProxyOptions(
                servers, onlyServers, Optional.of(name), zone, listen, order, passwords, heapBytes, maxConnections);
    }

    public ProxyOptions withZone(String name) {
        return new ProxyOptions(
                servers, onlyServers, cluster, Optional.of(name), listen, order, passwords, heapBytes, maxConnections);
    }

    public ProxyOptions withOrder(CommandOrder other) {
        return new ProxyOptions(
                servers, onlyServers, cluster, zone, listen, other, passwords, heapBytes, maxConnections);
    }

    public ProxyOptions withTrustedLocalClients() {
        ProxyListening trusting = new ProxyListening(listen.addresses(), listen.sockets(), true);
        return new ProxyOptions(
                servers, onlyServers, cluster, zone, trusting, order, passwords, heapBytes, maxConnections);
    }

    /** Returns the accounts of clients; empty if there are no logins. */
    Optional<Credentials> credentials() {
        if (passwords.isEmpty()) {
            return Optional.empty();
        }
        Credentials required = new Credentials(passwords);
        return Optional.of(listen.trustsLocalClients() ? required.trustingLocalClients() : required);
    }

    /** Returns the limits for the largest values that the heap allows. The networks need them before any node has answered. */
    public Limits largestLimits() {
        return limits(Math.min(ITEM_MAX_BYTES, heapBytes / VALUES_PER_HEAP));
    }

    /** Returns how many bytes of free buffers the links keep for long frames. */
    long keptFrameBytes() {
        return 2 * largestLimits().budgets().pooledBytes();
    }

    Limits limits(long itemMaxBytes) {
        long buffersBytes = Math.min(CLIENT_BUFFERS_MAX_BYTES, heapBytes / 4);
        long transactionBytes = BudgetSizes.TRANSACTION_VALUES * 3 / 2 * itemMaxBytes;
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
