package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node lacks file descriptors, heap or the lock of its data directory. */
@Tag("long")
class ResourcesIT {
    private static final int OPEN_FILES = 150;
    private static final int HEAP_MIB = 96;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    @Test
    void leakedConnectionsDoNotStopTheLog() throws IOException {
        ProcessCluster cluster = ProcessCluster.alone(processes, Map.of("limits.snapshot_log_bytes", 1 << 20));
        cluster.node(1).withOpenFiles(OPEN_FILES);
        ProcessNode node = cluster.start().node(1);
        List<SocketClient> leaked = new ArrayList<>();
        try (SocketClient writer = node.connect()) {
            // to refuse connections, the node must load classes that it has not used before
            for (int i = 0; i < 2 * OPEN_FILES; i++) {
                leaked.add(new SocketClient(node.clientPort));
            }
            String value = "v".repeat(500_000);
            for (int i = 0; i < 50; i++) {
                assertThat(writer.set("key" + i % 10, value)).isEqualTo("STORED");
            }
            // While a node still closes many refused connections, it closes new connections without an answer.
            Await.until(
                    "stats count the refusals",
                    PATIENCE,
                    () -> !node.stats("").get("rejected_connections").equals("0"));
            Await.until("a late client learns why it is refused", PATIENCE, () -> {
                try (SocketClient late = node.connect()) {
                    return late.command("get key1").equals("SERVER_ERROR too many open connections");
                }
            });
        } finally {
            for (SocketClient client : leaked) {
                client.close();
            }
        }
        assertThat(node.isAlive()).isTrue();
        assertThat(node.log()).contains("clients instead of 10000").doesNotContain("Too many open files");
    }

    /** The halves of these values are several times as large as the budget for requests. */
    @Test
    void clientsThatFreezeWithinLargeSetsNeedNotBeClosedWhileItemsLeaveRoom() throws IOException {
        ProcessNode node = ProcessCluster.startedAlone(processes).node(1);
        String half = "v".repeat(200_000);
        List<SocketClient> frozen = new ArrayList<>();
        try (SocketClient other = node.connect()) {
            for (int i = 0; i < 50; i++) {
                frozen.add(node.connect());
                frozen.get(i).send("set frozen 0 0 400000\r\n" + half);
            }
            assertThat(other.set("other", half)).isEqualTo("STORED");
            for (SocketClient client : frozen) {
                assertThat(client.command(half)).isEqualTo("STORED");
            }
        } finally {
            for (SocketClient client : frozen) {
                client.close();
            }
        }
    }

    @Test
    void aNodeWithTooFewDescriptorsSaysWhatItNeeds() throws IOException {
        ProcessNode node = ProcessCluster.alone(processes, Map.of()).node(1).withOpenFiles(40);
        node.start();
        assertThat(node.awaitExit()).isEqualTo(1);
        assertThat(node.log()).contains("may open 40 files and sockets", "ulimit -n");
    }

    @Test
    void aDataDirectoryThatIsInUseIsRefused() throws IOException {
        ProcessCluster cluster = ProcessCluster.startedAlone(processes);
        assertThat(processes
                        .ringleader("serve", "--config", cluster.config(), "--node", "1")
                        .with(1))
                .contains("Node 1 cannot start. The data directory " + cluster.node(1).data + " is in use")
                .doesNotContain("at io.");
    }

    @Test
    void aNodeWhoseHeapAFewItemsWouldFillDoesNotStart() throws IOException {
        ProcessNode node = ProcessCluster.alone(
                        processes,
                        Map.of(
                                "limits.item_max_bytes", 64 << 20,
                                "limits.memory_bytes", 1 << 30,
                                "limits.wal_max_bytes", 1 << 30))
                .node(1)
                .withHeapMiB(HEAP_MIB);
        node.start();
        assertThat(node.awaitExit()).isEqualTo(1);
        assertThat(node.log()).contains("An item may have 64 MiB", "Start the node with -Xmx");
    }

    @Test
    void writesAreRefusedBeforeTheHeapIsFull() throws IOException {
        ProcessCluster cluster = ProcessCluster.alone(processes, Map.of("limits.memory_bytes", 512 << 20));
        cluster.node(1).withHeapMiB(HEAP_MIB);
        ProcessNode node = cluster.start().node(1);
        String value = "v".repeat(20_000);
        int refused = 0;
        try (SocketClient client = node.connect()) {
            for (int i = 0; i < (HEAP_MIB << 20) / value.length() && refused < 100; i++) {
                refused += client.set("key" + i, value).equals("SERVER_ERROR out of memory storing object") ? 1 : 0;
            }
        }
        assertThat(refused).isEqualTo(100);
        assertThat(Long.parseLong(node.stats("").get("limit_maxbytes"))).isLessThan(HEAP_MIB * 3 / 4 << 20);
        node.awaitLog("instead of 512 (limits.memory_bytes)", "A node is full.");
    }
}
