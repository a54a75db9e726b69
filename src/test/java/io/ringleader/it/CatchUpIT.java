package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A node is down until the other nodes have deleted log entries that it needs. When it is back, it receives snapshots.
 * Then its replicas equal those of the other nodes byte for byte.
 */
@Tag("long")
class CatchUpIT {
    private static final int SNAPSHOT_LOG_BYTES = 64 << 10;
    /** Large enough that a snapshot of a partition takes several messages. */
    private static final int VALUE_BYTES = 4_000;

    private static final int KEYS = 2_000;
    /** Commands in one pipeline. */
    private static final int WRITES_AT_ONCE = 200;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final Random random = new Random(1);
    private final Map<String, String> expected = new HashMap<>();

    @Test
    @Timeout(180)
    void aNodeThatWasAwayTooLongForTheLogCatchesUpBySnapshots() throws Exception {
        ProcessCluster cluster = ProcessCluster.started(
                processes, Map.of("limits.snapshot_log_bytes", SNAPSHOT_LOG_BYTES, "limits.loop_threads", 2));
        ProcessNode away = cluster.node(3);
        write(cluster.node(1), 1_000);
        cluster.awaitEqualReplicas();
        Map<String, String> before = away.stats("raft");
        away.kill();
        cluster.awaitReady();
        writeUntilBeyond(cluster, before);
        // When a node takes a snapshot, it keeps as many bytes of older log entries as the snapshot has. After these
        // writes and one more snapshot, the nodes have deleted the entries that node 3 needs.
        for (int i = 0; i < 4 * KEYS / WRITES_AT_ONCE; i++) {
            write(cluster.node(1), WRITES_AT_ONCE);
        }
        writeUntilBeyond(cluster, cluster.node(1).stats("raft"));

        away.start();
        cluster.awaitReady();
        try (Workers workers = new Workers()) {
            workers.start(() -> {
                while (!workers.isStopping()) {
                    write(cluster.node(2), WRITES_AT_ONCE);
                }
            });
            Await.until("node 3 has received a snapshot of each partition", Duration.ofSeconds(60), () -> {
                workers.requireNoFailure();
                for (int partition = 0; partition < ProcessCluster.PARTITIONS; partition++) {
                    if (!away.log().contains("Partition " + partition + ": received the snapshot at ")) {
                        return false;
                    }
                }
                return true;
            });
            workers.join();
        }
        cluster.awaitEqualReplicas();
        verify(away);

        away.kill();
        away.start();
        cluster.awaitReady();
        cluster.awaitEqualReplicas();
        verify(away);
    }

    /** Writes until the two other nodes have a newer snapshot of each partition. */
    private void writeUntilBeyond(ProcessCluster cluster, Map<String, String> before) throws IOException {
        while (!isBeyond(cluster.node(1), before) || !isBeyond(cluster.node(2), before)) {
            write(cluster.node(1), WRITES_AT_ONCE);
        }
    }

    private static boolean isBeyond(ProcessNode node, Map<String, String> before) throws IOException {
        Map<String, String> now = node.stats("raft");
        for (int partition = 0; partition < ProcessCluster.PARTITIONS; partition++) {
            long last = Long.parseLong(before.get(partition + ":last_index"));
            if (Long.parseLong(now.get(partition + ":snapshot_index")) <= last) {
                return false;
            }
        }
        return true;
    }

    /** Only one thread at a time may call this method. */
    private void write(ProcessNode node, int count) throws IOException {
        StringBuilder commands = new StringBuilder();
        for (int i = 0; i < count; i++) {
            String key = "key" + random.nextInt(KEYS);
            String value = Integer.toString(random.nextInt(10)).repeat(VALUE_BYTES);
            commands.append("set " + key + " 7 0 " + VALUE_BYTES + "\r\n" + value + "\r\n");
            expected.put(key, value);
        }
        String answers = "STORED\r\n".repeat(count);
        try (SocketClient client = node.connect()) {
            client.send(commands.toString());
            assertThat(client.block(answers.length())).isEqualTo(answers);
        }
    }

    private void verify(ProcessNode node) throws IOException {
        String[] keys = IntStream.range(0, KEYS).mapToObj(i -> "key" + i).toArray(String[]::new);
        try (SocketClient client = node.connect()) {
            assertThat(client.getAll(keys)).isEqualTo(expected);
        }
    }
}
