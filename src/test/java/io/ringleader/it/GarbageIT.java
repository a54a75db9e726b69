package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A node answers invalid input with an error or closes the connection. It needs no more memory, and continues to serve.
 */
@Timeout(120)
class GarbageIT {
    private static final int HEAP_MIB = 96;
    /** Resident memory: the heap, and what a Java virtual machine needs besides. */
    private static final long RESIDENT_MIB_AT_MOST = HEAP_MIB + 200;

    private static final int MAX_CONNECTIONS = 300;
    private static final int STRANGERS = 400;
    /** Reads of a megabyte each. Together, the answers need three times the heap. */
    private static final int LARGE_READS = 3 * HEAP_MIB;

    private static final int RANDOM_SAMPLES = 60;
    private static final int RANDOM_BYTES_AT_MOST = 100_000;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final Random random = new Random(20);
    private final List<SocketClient> open = new ArrayList<>();
    private ProcessCluster cluster;
    private ProcessNode target;

    @BeforeEach
    void start() throws IOException {
        cluster = new ProcessCluster(
                processes,
                Map.of("limits.max_connections", MAX_CONNECTIONS, "limits.memory_bytes", HEAP_MIB / 3 << 20));
        cluster.nodes.forEach(node -> node.withHeapMiB(HEAP_MIB));
        cluster.startAll();
        cluster.awaitReady();
        target = cluster.node(1);
    }

    @AfterEach
    void closeAll() throws IOException {
        for (SocketClient client : open) {
            client.close();
        }
    }

    private SocketClient open(int port) throws IOException {
        SocketClient client = new SocketClient(port);
        open.add(client);
        return client;
    }

    private void requireItServes() throws IOException {
        try (SocketClient client = target.connect()) {
            String value = Long.toString(random.nextLong());
            for (String key : cluster.keyOfEachPartition("alive").values()) {
                assertThat(client.set(key, value)).isEqualTo("STORED");
                assertThat(client.get(key)).contains(value);
            }
        }
        for (String line : Files.readAllLines(Path.of("/proc/" + target.pid() + "/status"))) {
            if (line.startsWith("VmRSS:")) {
                long mib = Long.parseLong(line.replaceAll("\\D", "")) >> 10;
                assertThat(mib).as("resident MiB").isLessThan(RESIDENT_MIB_AT_MOST);
            }
        }
        assertThat(target.log()).doesNotContain("ERROR");
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** The first bytes of a browser, a TLS client, and others. */
    private static Map<String, byte[]> otherProtocols() {
        Map<String, byte[]> samples = new LinkedHashMap<>();
        samples.put("HTTP", ascii("GET / HTTP/1.1\r\nHost: localhost\r\nUser-Agent: x\r\nAccept: */*\r\n\r\n"));
        samples.put(
                "TLS",
                ascii("\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003" + "\u0017".repeat(500)));
        samples.put("SSH", ascii("SSH-2.0-OpenSSH_9.2\r\n"));
        samples.put("zeros", new byte[10_000]);
        samples.put("lines", ascii("\r\n".repeat(5_000)));
        samples.put("no line end", ascii("x".repeat(100_000)));
        return samples;
    }

    private byte[] randomBytes() {
        byte[] bytes = new byte[1 + random.nextInt(RANDOM_BYTES_AT_MOST)];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void garbageForClientsGetsAnErrorOrIsCutOff() throws IOException {
        Map<String, byte[]> samples = otherProtocols();
        samples.put("a long key", ascii("get " + "k".repeat(251) + "\r\n"));
        samples.put("many bytes announced", ascii("set k 0 0 2147483647\r\nx"));
        samples.put("more than a number holds", ascii("set k 0 0 99999999999999999999\r\nx\r\n"));
        samples.put("a negative length", ascii("set k 0 0 -1\r\nx\r\n"));
        samples.put("a bad end of a value", ascii("set k 0 0 1\r\nxyz\r\n"));
        samples.put("no such command", ascii("drop table k\r\nincr k many\r\n"));
        for (Map.Entry<String, byte[]> sample : samples.entrySet()) {
            String answer = everythingAnswered(target.clientPort, sample.getValue());
            assertThat(answer.lines())
                    .as("answers to %s", sample.getKey())
                    .allMatch(line -> line.matches("(ERROR|CLIENT_ERROR .+|SERVER_ERROR .+)"));
        }
        for (int i = 0; i < RANDOM_SAMPLES; i++) {
            everythingAnswered(target.clientPort, randomBytes());
        }
        requireItServes();
    }

    /** Returns all answers. The node must close the connection, either at once or after its answers. */
    private static String everythingAnswered(int port, byte[] bytes) throws IOException {
        try (SocketClient client = new SocketClient(port)) {
            try {
                client.send(bytes);
                client.endOutput();
            } catch (IOException e) {
                // the node closed the connection before it had received everything
                return "";
            }
            return client.rest();
        }
    }

    @Test
    void abandonedConnectionsKeepNoClientOut() throws IOException {
        for (int i = 0; i < STRANGERS; i++) {
            SocketClient peer = open(target.peerPort);
            peer.send(i % 2 == 0 ? "RNGL" : "");
        }
        // a node that has just started must be able to connect in spite of all these connections
        cluster.node(3).kill();
        cluster.node(3).start();
        for (int i = 0; i < STRANGERS; i++) {
            open(target.peerPort);
        }
        cluster.awaitReady();
        requireItServes();

        for (int i = 0; i < MAX_CONNECTIONS / 2; i++) {
            SocketClient client = open(target.clientPort);
            client.send("set left" + i + " 0 0 1000000\r\n" + "x".repeat(10_000));
        }
        requireItServes();
    }

    @Test
    void aLateReaderReceivesMoreThanFitsIntoTheHeap() throws IOException {
        Map<String, String> expected = Map.of("large", "0123456789".repeat(100_000));
        try (SocketClient client = target.connect()) {
            assertThat(client.set("large", expected.get("large"))).isEqualTo("STORED");
            client.send("get large\r\n".repeat(LARGE_READS));
            requireItServes();
            for (int i = 0; i < LARGE_READS; i++) {
                assertThat(client.values()).isEqualTo(expected);
            }
        }
        requireItServes();
    }

    @Test
    void newClientsAreServedWhenOthersHaveLeft() throws IOException {
        List<SocketClient> clients = new ArrayList<>();
        for (int i = 0; i < MAX_CONNECTIONS; i++) {
            clients.add(open(target.clientPort));
        }
        for (SocketClient client : clients) {
            assertThat(client.command("version")).startsWith("VERSION");
        }
        for (int i = 0; i < 10; i++) {
            assertThat(open(target.clientPort).command("get key")).isEqualTo("SERVER_ERROR too many open connections");
        }
        assertThat(clients.get(0).set("key", "value")).isEqualTo("STORED");
        for (SocketClient client : clients) {
            client.close();
        }
        Await.until("a client is let in", Duration.ofSeconds(10), () -> {
            try (SocketClient client = target.connect()) {
                return client.command("version").startsWith("VERSION");
            }
        });
        requireItServes();
    }
}
