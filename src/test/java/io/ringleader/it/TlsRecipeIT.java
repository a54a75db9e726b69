package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringleader.embedded.EmbeddedCluster;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the recipe for TLS in docs/tls.md with real HAProxies. Only addresses and directories are replaced. */
@Timeout(120)
@Tag("long")
class TlsRecipeIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final List<Integer> TLS_PORTS = List.of(Ports.free(), Ports.free(), Ports.free());

    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static EmbeddedCluster cluster;
    private static Path certificates;

    private record Proxy(int port, Path log, Process process) {
        void awaitLog(String text) {
            Await.untilPasses(
                    "HAProxy logs " + text,
                    SOON,
                    () -> assertThat(log).content().contains(text));
        }
    }

    @BeforeAll
    static void startTheNodesAndTheirProxies() throws IOException {
        assumeTrue(
                PROCESSES
                                .run(List.of("sh", "-c", "haproxy -v && openssl version"))
                                .exitCode()
                        == 0,
                "haproxy or openssl is not installed");
        certificates = newCertificates();
        cluster = EmbeddedCluster.start(3);
        for (int i = 0; i < 3; i++) {
            startProxyOfNode(TLS_PORTS.get(i), cluster.addresses().get(i).getPort());
        }
    }

    private static Proxy startProxyOfNode(int tlsPort, int nodePort) throws IOException {
        String configuration = blockWith("listen ringleader-tls")
                .replace("10.0.0.1:11443", loopback(tlsPort))
                .replace("10.0.0.1:11211", loopback(nodePort));
        return startProxy(configuration, tlsPort);
    }

    @AfterAll
    static void stopTheNodes() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void anApplicationReadsItsValueThroughTlsEvenAfterANodeHasFailed() throws IOException {
        Proxy proxy = startProxyOfApplication(blockWith("default-server"));
        // On a busy machine, health checks and commands may time out.
        Await.untilPasses("the value is stored", SOON, () -> {
            try (SocketClient client = new SocketClient(proxy.port())) {
                assertThat(client.set("hello", "world")).isEqualTo("STORED");
            }
        });

        cluster.stop(3);
        proxy.awaitLog("ringleader/node3 is DOWN");

        Await.untilPasses("three connections in a row read the value", SOON, () -> {
            for (int connection = 0; connection < 3; connection++) {
                try (SocketClient client = new SocketClient(proxy.port())) {
                    assertThat(client.get("hello")).contains("world");
                }
            }
        });
    }

    @Test
    void anApplicationWithoutACertificateIsRefused() throws IOException {
        assertNoNodeAnswers(blockWith("default-server").replace(" crt /etc/haproxy/app.pem", ""));
    }

    @Test
    void anApplicationRefusesNodesWithAnUnknownCertificate() throws IOException {
        assertNoNodeAnswers(
                blockWith("default-server").replace("/etc/haproxy/node.crt", newCertificates() + "/node.crt"));
    }

    /** The cluster has only the first node of the recipe, so the other two tunnels lead nowhere. */
    @ParameterizedTest
    @ValueSource(strings = {" --only-servers", ""})
    void theProxyOfRingleaderServesThroughItsTunnelsAndNeverDialsAroundThem(String option) throws IOException {
        ProcessCluster single =
                ProcessCluster.alone(PROCESSES, Map.of("cluster.allow_proxies", true, "cluster.name", "\"shop\""));
        List<Integer> tlsPorts = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Integer> tunnelPorts = List.of(Ports.free(), Ports.free(), Ports.free());
        String tunnels = blockWith("listen to-node1");
        String command = blockWith("--only-servers").strip().replace(" --only-servers", option);
        for (int node = 1; node <= 3; node++) {
            String tunnel = loopback(tunnelPorts.get(node - 1));
            tunnels = tunnels.replace("127.0.0.1:1144" + node, tunnel)
                    .replace("10.0.0." + node + ":11443", loopback(tlsPorts.get(node - 1)));
            command = command.replace("127.0.0.1:1144" + node, tunnel);
        }
        Proxy ofNode = startProxyOfNode(tlsPorts.get(0), single.node(1).clientPort);
        startProxy(tunnels, tunnelPorts.get(0));
        int port = Ports.free();
        int http = Ports.free();
        command += " --listen " + loopback(port) + " --http " + loopback(http);
        Path log = PROCESSES.directory().resolve("proxy.log");
        PROCESSES.start(
                Processes.java(64, command.replaceFirst("^ringleader ", "").split(" ", -1)), log);
        single.start();
        Await.until(
                "the proxy is ready",
                SOON,
                () -> ProcessProxy.http(http, "/readyz").startsWith("200"));
        try (SocketClient client = new SocketClient(port)) {
            assertThat(client.set("hello", "world")).isEqualTo("STORED");
        }

        ofNode.process().destroyForcibly();
        Await.until(
                "the proxy reaches no node",
                SOON,
                () -> ProcessProxy.http(http, "/readyz").startsWith("503"));
        assertThat(log).content().doesNotContainPattern("(at|link to) " + loopback(single.node(1).clientPort));
    }

    private static void assertNoNodeAnswers(String servers) throws IOException {
        Proxy proxy = startProxyOfApplication(servers);
        proxy.awaitLog("has no server available");
        try (SocketClient client = new SocketClient(proxy.port())) {
            assertThatIOException().isThrownBy(() -> client.command("version"));
        }
    }

    private static Path newCertificates() throws IOException {
        Path directory = PROCESSES.directory();
        PROCESSES
                .run(List.of("sh", "-ec", "cd \"$0\"\n" + blockWith("openssl req"), directory.toString()))
                .with(0);
        return directory;
    }

    private static Proxy startProxyOfApplication(String servers) throws IOException {
        int port = Ports.free();
        String configuration = Files.readString(Path.of("deploy/haproxy.cfg"))
                        .replaceAll("(?m)^ +server .*\n", "")
                        .replace("127.0.0.1:11211", loopback(port))
                + servers;
        for (int node = 1; node <= 3; node++) {
            configuration = configuration.replace("10.0.0." + node + ":11443", loopback(TLS_PORTS.get(node - 1)));
        }
        return startProxy(configuration, port);
    }

    private static Proxy startProxy(String configuration, int port) throws IOException {
        assertThat(configuration.lines().filter(line -> line.matches(" *(bind|server) .*")))
                .allMatch(line -> line.contains(" 127.0.0.1:"), "stays on this machine");
        Path file = PROCESSES.directory().resolve("haproxy.cfg");
        Files.writeString(file, configuration.replace("/etc/haproxy", certificates.toString()));
        Path log = file.resolveSibling("haproxy.log");
        Process process = PROCESSES.start(List.of("haproxy", "-n", "100", "-f", file.toString()), log);
        Await.untilPasses("HAProxy listens", SOON, () -> new SocketClient(port).close());
        return new Proxy(port, log, process);
    }

    private static String loopback(int port) {
        return "127.0.0.1:" + port;
    }

    /** Returns the block of code in the manual that contains the text. */
    private static String blockWith(String text) throws IOException {
        return Pattern.compile("(?s)```\\w*\n(.*?)```")
                .matcher(Files.readString(Path.of("docs/tls.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }
}
