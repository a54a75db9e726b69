package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.rubyeye.xmemcached.XMemcachedClient;
import net.rubyeye.xmemcached.XMemcachedClientBuilder;
import net.rubyeye.xmemcached.auth.AuthInfo;
import net.rubyeye.xmemcached.command.BinaryCommandFactory;
import net.spy.memcached.ConnectionFactoryBuilder;
import net.spy.memcached.ConnectionFactoryBuilder.Protocol;
import net.spy.memcached.MemcachedClient;
import net.spy.memcached.auth.AuthDescriptor;
import net.spy.memcached.auth.PlainCallbackHandler;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In a cluster with an {@code auth_file}, nodes serve only clients that log in, by SASL or in the text protocol. */
@Timeout(60)
@Tag("long")
class ClientLoginIT {
    private static final long TIMEOUT_MILLIS = 20_000;
    private static final String USER = "ann";
    private static final String PASSWORD = "green apple";

    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = ProcessCluster.startedWithUsers(PROCESSES, USER + ":" + PASSWORD + "\nbob:pear\n\u001b[2Jeve:plum\n");
    }

    /** @param mechanisms null to ask the node for its mechanisms */
    private static MemcachedClient spy(int node, String... mechanisms) throws IOException {
        return new MemcachedClient(
                new ConnectionFactoryBuilder()
                        .setProtocol(Protocol.BINARY)
                        .setAuthDescriptor(new AuthDescriptor(mechanisms, new PlainCallbackHandler(USER, PASSWORD)))
                        .setOpTimeout(TIMEOUT_MILLIS)
                        .build(),
                List.of(SpyClients.address(cluster.node(node))));
    }

    @ParameterizedTest(name = "node {0}")
    @ValueSource(ints = {1, 2, 3})
    void spymemcached(int node) throws Exception {
        MemcachedClient client = node == 1 ? spy(node, (String[]) null) : spy(node, "PLAIN");
        try {
            Map<String, Object> many = new HashMap<>();
            for (String key : cluster.keyOfEachPartition("spy" + node + "-").values()) {
                assertThat(client.set(key, 0, "value of " + key).get()).isTrue();
                many.put(key, "value of " + key);
            }
            assertThat(client.getBulk(many.keySet())).isEqualTo(many);
            assertThat(client.incr("spy" + node, 5, 100)).isEqualTo(100);
            assertThat(client.getVersions().values()).allMatch(version -> version.matches("\\d+\\..*"));
            assertThat(client.getStats().get(SpyClients.address(cluster.node(node))))
                    .containsKeys("auth_cmds", "auth_errors");
        } finally {
            client.shutdown();
        }
    }

    @ParameterizedTest(name = "node {0}")
    @ValueSource(ints = {1, 2, 3})
    void xmemcached(int node) throws Exception {
        // xmemcached finds the user by the host name in the address
        InetSocketAddress address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.node(node).clientPort);
        XMemcachedClientBuilder builder = new XMemcachedClientBuilder(List.of(address));
        builder.setOpTimeout(TIMEOUT_MILLIS);
        builder.setCommandFactory(new BinaryCommandFactory());
        builder.addAuthInfo(address, AuthInfo.plain(USER, PASSWORD));
        net.rubyeye.xmemcached.MemcachedClient client = (XMemcachedClient) builder.build();
        try {
            for (String key : cluster.keyOfEachPartition("x" + node + "-").values()) {
                assertThat(client.set(key, 0, "value of " + key)).isTrue();
                assertThat(client.<String>get(key)).isEqualTo("value of " + key);
            }
            assertThat(client.delete("none")).isFalse();
        } finally {
            client.shutdown();
        }
    }

    /** "Clear cache" in a framework removes the items of all programs. The log tells the operator which user did it. */
    @Test
    void theLogSaysWhoFlushedAllItems() throws Exception {
        try (SocketClient client = cluster.node(1).connect()) {
            assertThat(client.command("flush_all")).isEqualTo("OK");
        }
        Await.until(
                "the log names the user",
                Duration.ofSeconds(30),
                () -> cluster.node(1).log().matches("(?s).*flush_all by 127\\.0\\.0\\.1:\\d+, user " + USER + "\n.*"));
    }

    @Test
    void strangersAreLoggedButCannotFillTheLog() throws Exception {
        ProcessNode node = cluster.node(2);
        List<SocketClient> strangers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            SocketClient stranger = new SocketClient(node.clientPort);
            strangers.add(stranger);
            // a wrong password, or a binary request without a login
            stranger.send(i % 2 == 0 ? "set login 0 0 9\r\nann wrong\r\nx\r\n" : "\u0080\n" + "\0".repeat(22));
        }
        for (SocketClient stranger : strangers) {
            stranger.rest();
            stranger.close();
        }
        node.awaitLog("Refusing the login of 127.0.0.1:", "has not logged in sent a request");
        assertThat(node.log().lines().filter(line -> line.matches(".*(login|connection) of 127.*")))
                .hasSizeLessThan(10)
                .noneMatch(line -> line.contains(" ann"));
    }

    @Test
    void anEscapeSequenceInANameDoesNotReachTheLog() throws Exception {
        try (SocketClient client = new SocketClient(cluster.node(3).clientPort)) {
            assertThat(client.set("login", "\u001b[2Jeve plum")).isEqualTo("STORED");
            assertThat(client.command("flush_all")).isEqualTo("OK");
        }
        cluster.node(3).awaitLog(", user ?[2Jeve\n");
    }
}
