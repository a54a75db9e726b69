package io.ringleader.it;

import io.ringleader.lab.common.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import net.spy.memcached.ConnectionFactoryBuilder;
import net.spy.memcached.ConnectionFactoryBuilder.Protocol;
import net.spy.memcached.FailureMode;
import net.spy.memcached.MemcachedClient;

/** Creates clients of the library spymemcached, each for one node. */
final class SpyClients {
    /** The limit for one operation. Nodes answer long before this. */
    static final long TIMEOUT_MILLIS = 30_000;

    private static final Duration CONNECTED = Duration.ofSeconds(60);

    /** Keeps the logger alive. Otherwise the garbage collector would discard it together with its level. */
    private static final Logger LOGGER = Logger.getLogger("net.spy");

    static {
        // the library logs a line for each operation that is lost with its node, which would hide important lines
        System.setProperty("net.spy.log.LoggerImpl", "net.spy.memcached.compat.log.SunLogger");
        LOGGER.setLevel(Level.OFF);
    }

    private SpyClients() {}

    /**
     * Returns a connected client. When its node dies, the operations under way fail, and the client does not repeat
     * them.
     */
    static MemcachedClient connect(ProcessNode node, Protocol protocol) throws IOException {
        MemcachedClient client = new MemcachedClient(
                new ConnectionFactoryBuilder()
                        .setProtocol(protocol)
                        .setFailureMode(FailureMode.Cancel)
                        .setOpTimeout(TIMEOUT_MILLIS)
                        .setOpQueueMaxBlockTime(TIMEOUT_MILLIS)
                        .build(),
                List.of(address(node)));
        Await.until(
                "the client of " + node + " is connected",
                CONNECTED,
                () -> !client.getAvailableServers().isEmpty());
        return client;
    }

    static InetSocketAddress address(ProcessNode node) {
        return new InetSocketAddress("127.0.0.1", node.clientPort);
    }
}
