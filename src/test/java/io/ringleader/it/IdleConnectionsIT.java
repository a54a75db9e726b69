package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node with a small heap continues to serve while others leave connections open, or do not read their answers. */
@Timeout(120)
@Tag("long")
class IdleConnectionsIT {
    private static final int HEAP_MIB = 96;
    /** Resident memory: the heap, and what a Java virtual machine needs besides. */
    private static final long RESIDENT_MIB_AT_MOST = HEAP_MIB + 200;

    private static final int MAX_CONNECTIONS = 300;
    private static final int STRANGERS = 400;
    /** Reads of a megabyte each. Together, the answers need three times the heap. */
    private static final int LARGE_READS = 3 * HEAP_MIB;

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
        cluster.start();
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
}
