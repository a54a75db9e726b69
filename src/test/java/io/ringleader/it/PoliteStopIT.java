package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that is told to stop transfers its leaderships, and answers the commands that it has executed. */
@Tag("long")
class PoliteStopIT {
    private static final int PARTITIONS = 64;
    private static final int ENDED_BY_INT = 130;
    private static final int ENDED_BY_TERM = 143;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private static ProcessCluster started(Processes processes, Map<String, Object> more) throws IOException {
        Map<String, Object> settings = new TreeMap<>(more);
        settings.put("cluster.partitions", PARTITIONS);
        settings.put("limits.snapshot_log_bytes", 1 << 20);
        // The timeouts are long for two reasons: a busy machine must not look like a failed cluster, and a quick
        // election must not hide that a leadership transfer has failed.
        settings.put("timeouts.election_timeout_min_millis", 2_000);
        settings.put("timeouts.election_timeout_max_millis", 4_000);
        ProcessCluster cluster = ProcessCluster.started(processes, settings);
        try (SocketClient client = cluster.node(1).connect()) {
            for (int i = 0; i < PARTITIONS; i++) {
                assertThat(client.set("counter" + i, "0")).isEqualTo("STORED");
            }
        }
        return cluster;
    }

    @Test
    @Timeout(120)
    void aSecondSignalChangesNothing() throws Exception {
        ProcessCluster cluster = started(processes, Map.of());
        ProcessNode node = cluster.busiestLeader();
        try (SocketClient client = node.connect()) {
            String many = "incr counter0 1\r\n".repeat(500);
            client.send(many);
            assertThat(client.line()).isEqualTo("1");
            Children.signal(node.handle(), "TERM", "TERM", "INT");
            long last = client.rest().lines().mapToLong(Long::parseLong).max().orElse(1);
            // The JVM starts a thread for each signal, and the fastest thread decides the exit code.
            assertThat(node.awaitExit()).isIn(ENDED_BY_TERM, ENDED_BY_INT);
            try (SocketClient other = cluster.others(node).get(0).connect()) {
                assertThat(other.get("counter0")).contains(Long.toString(last));
            }
        }
        assertThat(node.log()).containsPattern("Transferred \\d+ partitions").doesNotContain("ERROR");
    }

    @Test
    @Timeout(120)
    void theShutdownCommandIsAsPolite() throws Exception {
        ProcessCluster cluster = started(processes, Map.of("cluster.allow_shutdown_command", true));
        ProcessNode node = cluster.busiestLeader();
        try (SocketClient client = node.connect();
                SocketClient idle = node.connect()) {
            client.send("incr counter1 5\r\nshutdown\r\n");
            assertThat(client.rest()).isEqualTo("5\r\n");
            assertThat(idle.rest()).isEmpty();
        }
        assertThat(node.awaitExit()).isZero();
        assertThat(node.log()).containsPattern("Transferred \\d+ partitions in \\d+ ms\\R");
        try (SocketClient other = cluster.others(node).get(0).connect()) {
            assertThat(other.get("counter1")).contains("5");
        }
    }
}
