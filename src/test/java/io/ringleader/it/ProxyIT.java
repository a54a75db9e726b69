package io.ringleader.it;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.browser.JsonReader;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code ringleader proxy} with real processes, sockets and signals. */
@Timeout(240)
class ProxyIT {
    private static final String COMPOSE = "deploy/compose/compose.yaml";
    private static final String SIDECAR = "deploy/kubernetes/sidecar.yaml";

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    @Test
    void oneConnectionLastsFromBeforeTheClusterUntilSigterm() throws IOException {
        ProcessCluster cluster = new ProcessCluster(processes, Map.of("cluster.allow_proxies", true));
        ProcessProxy proxy = new ProcessProxy(processes, cluster.clientAddresses());
        proxy.awaitReadyz("503 this proxy reaches no node");
        assertThat(proxy.http("/livez")).startsWith("200");
        try (SocketClient client = proxy.connect()) {
            cluster.start();
            proxy.awaitReady();
            requireThreeProtocols(proxy, client);
            requireExactCountDespiteKill(cluster, client);
            Await.untilPasses(
                    "the metrics count",
                    Children.PATIENCE,
                    () -> assertThat(proxy.http("/metrics"))
                            .contains("ringleader_commands_total{command=\"set\",outcome=\"done\"} 2.0"));
            requireAnswerAfterSigterm(cluster, proxy, client);
        }
        assertThat(Children.awaitExit(proxy.process)).isEqualTo(143);

        cluster.killAll();
        List<String> backup = Processes.java(128, "backup", "--out", cluster.directory + "/backup", "--data");
        cluster.nodes.forEach(node -> backup.add(node.data.toString()));
        assertThat(processes.run(backup).with(0)).contains("has 3 items");
    }

    private static void requireThreeProtocols(ProcessProxy proxy, SocketClient client) throws IOException {
        String largest = "x".repeat(1 << 20);
        assertThat(client.set("large", largest)).isEqualTo("STORED");
        assertThat(client.get("large")).contains(largest);
        assertThat(client.command("mg large s")).isEqualTo("HD s1048576");
        try (SocketClient binary = proxy.connect()) {
            String get = "800000050000000000000005" + "00".repeat(12) + "6c61726765";
            String quietQuit = "8017" + "00".repeat(22);
            binary.send(HexFormat.of().parseHex(get + quietQuit));
            assertThat(binary.rest()).hasSize(28 + largest.length()).endsWith(largest);
        }
    }

    /** The leader is paused first, so that commands are in flight when it dies. */
    private static void requireExactCountDespiteKill(ProcessCluster cluster, SocketClient client) throws IOException {
        assertThat(client.set("count", "0")).isEqualTo("STORED");
        ProcessNode leader = cluster.settledLeader(cluster.partitionOf("count"));
        leader.pause();
        sendUntilRead(client, "incr count 1\r\n".repeat(50));
        leader.kill();
        for (int count = 1; count <= 50; count++) {
            assertThat(client.line()).isEqualTo(Integer.toString(count));
        }
    }

    /** The set has no majority until the proxy has the signal. */
    private static void requireAnswerAfterSigterm(ProcessCluster cluster, ProcessProxy proxy, SocketClient client)
            throws IOException {
        ProcessNode needed =
                cluster.nodes.stream().filter(ProcessNode::isAlive).findFirst().orElseThrow();
        needed.pause();
        sendUntilRead(client, "set last 0 0 1\r\nx\r\n");
        proxy.process.toHandle().destroy();
        proxy.awaitReadyz("503", "stop");
        needed.resume();
        assertThat(client.rest()).isEqualTo("STORED\r\n");
    }

    private static void sendUntilRead(SocketClient client, String commands) throws IOException {
        client.send("mn\r\n" + commands);
        assertThat(client.line()).isEqualTo("MN");
    }

    /** Starts a node without a file, and does not wait for it. */
    private InetSocketAddress singleNode(String... options) throws IOException {
        Path directory = processes.directory();
        int port = Ports.free();
        List<String> command =
                Processes.java(ProcessNode.HEAP_MIB, "--allow-proxies", "-p" + port, "--data=" + directory + "/data");
        command.addAll(List.of(options));
        processes.start(command, directory.resolve("node.log"));
        return new InetSocketAddress("127.0.0.1", port);
    }

    @Test
    void aChangedFileCorrectsAWrongLogin() throws IOException {
        Path ofNode = Files.writeString(processes.directory().resolve("users"), "ann:apple\n");
        Path ofProxy = Files.writeString(ofNode.resolveSibling("copy"), "ann:pear\n");
        ProcessProxy proxy = new ProcessProxy(processes, List.of(singleNode("-Y" + ofNode)), "--auth-file=" + ofProxy);
        proxy.awaitReadyz("503", "the login is wrong");
        Files.writeString(ofProxy, "ann:apple\n");
        proxy.awaitReady();
        Files.writeString(ofProxy, "broken");
        Children.signal(proxy.process.toHandle(), "HUP");
        proxy.awaitLog("Received SIGHUP, but the users stay as they were.");
        try (SocketClient client = proxy.connect()) {
            assertThat(client.command("mg some-key")).isEqualTo("CLIENT_ERROR unauthenticated");
            assertThat(client.set("login", "ann pear")).isEqualTo("CLIENT_ERROR authentication failure");
            assertThat(client.set("login", "ann apple")).isEqualTo("STORED");
            assertThat(client.command("mg k")).isEqualTo("EN");
        }
    }

    @Test
    void aProxyLogsInForTrustedClientsOnLoopbackAndOnASocket() throws IOException {
        Path users = Files.writeString(processes.directory().resolve("users"), "ann:apple\n");
        Path socket = users.resolveSibling("socket");
        int port = Ports.free();
        String servers = "--servers=localhost:" + singleNode("-Y" + users).getPort();
        String listen = "--listen=127.0.0.1:" + port + "," + socket;
        processes.start(
                Processes.java(64, "proxy", servers, listen, "--auth-file=" + users, "--trust-local-clients"),
                users.resolveSibling("proxy.log"));
        Await.untilPasses("the proxy serves", Children.PATIENCE, () -> {
            try (SocketClient client = new SocketClient(port)) {
                assertThat(client.set("k", "v")).isEqualTo("STORED");
            }
        });
        try (SocketClient client = new SocketClient(port)) {
            assertThat(client.set("login", "ann apple")).isEqualTo("STORED");
            assertThat(client.get("login")).as("the password as an item").isEmpty();
        }
        try (SocketClient client = new SocketClient(port)) {
            client.send("set note 0 0 11 noreply\r\nann is away\r\n");
            assertThat(client.get("note")).contains("ann is away");
        }
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            client.write(US_ASCII.encode("mg k v\r\nquit\r\n"));
            assertThat(Channels.newInputStream(client)).hasContent("VA 1\r\nv\r\n");
        }
    }

    @Test
    void aProxyServesAtEachAddressAndSocketUntilItStops() throws IOException {
        Path socket = processes.directory().resolve("socket");
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        String listen = "--listen=127.0.0.1:" + ports.get(0) + "," + socket + ",127.0.0.1:" + ports.get(1);
        String servers = "--servers=localhost:" + singleNode().getPort();
        Process proxy = processes.start(
                Processes.java(64, "proxy", servers, "--cluster=main", listen, "--unix-mask=660"),
                socket.resolveSibling("proxy.log"));
        for (int port : ports) {
            Await.untilPasses("port " + port + " serves", Children.PATIENCE, () -> {
                try (SocketClient client = new SocketClient(port)) {
                    assertThat(client.set("k", "v")).isEqualTo("STORED");
                }
            });
        }
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            client.write(US_ASCII.encode("mg k v\r\nquit\r\n"));
            assertThat(Channels.newInputStream(client)).hasContent("VA 1\r\nv\r\n");
        }
        assertThat(Files.getPosixFilePermissions(socket)).isEqualTo(PosixFilePermissions.fromString("rw-rw----"));
        proxy.toHandle().destroy();
        Children.awaitExit(proxy);
        assertThat(socket).doesNotExist();
    }

    @Test
    void aProxyWhoseHeapIsTooSmallSaysSoAndFails() throws IOException {
        ProcessProxy proxy = new ProcessProxy(processes, List.of(singleNode("-I2m")));
        assertThat(Children.awaitExit(proxy.process)).isEqualTo(1);
        proxy.awaitLog("its heap is too small for the nodes' values of 2097152 bytes");
    }

    @Test
    void theExamplesForContainersServeWhenTheirProbesPass() throws IOException {
        Example compose = new Example(COMPOSE, Ports.free(), Ports.free());
        Example sidecar = new Example(SIDECAR, Ports.free(), Ports.free());
        ProcessCluster cluster = ProcessCluster.alone(processes, Map.of("cluster.allow_proxies", true));
        start(compose, "command:", cluster.node(1));
        start(sidecar, "args:", cluster.node(1));
        List<String> check = compose.words("test:").stream().skip(1).toList();
        Await.until(
                "the proxy is alive",
                Children.PATIENCE,
                () -> ProcessProxy.http(compose.http, "/livez").startsWith("200"));
        processes.run(check).with(1);

        cluster.start();
        Await.until(
                "the health check passes",
                Children.PATIENCE,
                () -> processes.run(check).exitCode() == 0);
        for (String probe : List.of("startupProbe", "livenessProbe")) {
            String path = found(SIDECAR, probe + ":\\s+httpGet: . path: (\\S+), port: 15211");
            Await.until(
                    probe + " passes",
                    Children.PATIENCE,
                    () -> ProcessProxy.http(sidecar.http, path).startsWith("200"));
        }
        try (SocketClient writer = new SocketClient(compose.port);
                SocketClient reader = new SocketClient(sidecar.port)) {
            assertThat(writer.set("k", "v")).isEqualTo("STORED");
            assertThat(reader.get("k")).contains("v");
        }
    }

    /** A file with a proxy, and the ports that the test uses instead of the ports in the file. */
    private record Example(String file, int port, int http) {
        List<String> words(String key) throws IOException {
            return list(file, key).stream()
                    .map(word -> word.replace("0.0.0.0", "127.0.0.1").replace("[::]", "127.0.0.1"))
                    .map(word -> word.endsWith(":11211")
                            ? word.replace("11211", "" + port)
                            : word.replace("15211", "" + http))
                    .toList();
        }
    }

    /** Runs the entry point of the image with the arguments and the memory of the example. Only the addresses and the name differ. */
    private void start(Example example, String key, ProcessNode node) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "PATH=" + Path.of("bin").toAbsolutePath() + File.pathSeparator + System.getenv("PATH"),
                "RINGLEADER_JAVA_OPTS=-XX:MaxRAM=" + found(example.file, "(\\d+)(?:m|Mi .) # enough") + "m"));
        command.addAll(list("deploy/Containerfile", "ENTRYPOINT"));
        command.addAll(example.words(key));
        command.set(command.indexOf("--servers") + 1, "127.0.0.1:" + node.clientPort);
        command.set(command.indexOf("--cluster") + 1, "it");
        if (!command.contains("--listen")) {
            command.add("--listen=127.0.0.1:" + example.port);
        }
        processes.start(command, processes.directory().resolve("proxy.log"));
    }

    private static List<String> list(String file, String key) throws IOException {
        return ((List<?>) JsonReader.parse(found(file, key + " (\\[.*])")))
                .stream().map(String.class::cast).toList();
    }

    private static String found(String file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of(file)))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
