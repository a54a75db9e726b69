package io.ringleader.http;

import static io.ringleader.node.OneThreadCluster.setKeys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ringleader.config.RingOrder;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.TextClient;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the metrics of a node about transactions and moving partitions. */
class ChangesInMetricsTest {
    private final HttpCluster cluster = new HttpCluster(1);

    private static String append(String key, String value) {
        return TextClient.set(key, 0, value).replaceFirst("set", "append");
    }

    private double sum(String metric) {
        return cluster.nodes().stream()
                .mapToDouble(node -> cluster.metric(node, metric).orElse(0))
                .sum();
    }

    @Test
    void transactionsAreCountedByTheirOutcome() {
        TextClient client = cluster.client(1);
        String value = "add a 0 0 1\r\n1\r\nadd b 0 0 1\r\n1\r\nadd c 0 0 1\r\n1\r\nadd d 0 0 1\r\n1\r\n";
        assertThat(client.ask(append("ringleader:transaction", value))).isEqualTo("STORED");
        assertThat(client.ask(append("ringleader:transaction", value))).isEqualTo("NOT_STORED");

        assertThat(sum("ringleader_transactions_total{outcome=\"committed\"}")).isEqualTo(1);
        assertThat(sum("ringleader_transactions_total{outcome=\"refused\"}")).isEqualTo(1);
        assertThat(sum("ringleader_transactions_under_way")).isZero();
        assertThat(sum("ringleader_locked_seconds_total")).isPositive();
        cluster.runMillis(100);
        assertThat(sum("ringleader_locked_keys")).isZero();
    }

    /** Release 0.1.0 has an alert for {@code partition_bytes / partition_limit_bytes > 0.9}. */
    @Test
    void eachPartitionIsAsFullAsItsNode() {
        TextClient client = cluster.client(1);
        setKeys(client, 100, i -> "v".repeat(1_000));
        cluster.runMillis(2_000);

        assertThat(sum("ringleader_partition_bytes{partition=\"0\"}")
                        / sum("ringleader_partition_limit_bytes{partition=\"0\"}"))
                .isCloseTo(sum("ringleader_items_bytes") / sum("ringleader_items_limit_bytes"), withinPercentage(2));
    }

    @Tag("check")
    @Test
    void movingPartitionsAreCountedWithTheirBytes() {
        TextClient client = cluster.client(1);
        setKeys(client, 100, i -> "v");
        assertThat(sum("ringleader_moves")).isZero();
        RingRecord now = cluster.ring();
        RingRecord next = new RingRecord(
                now.version() + 1, now.partitions(), 1, now.virtualNodes(), now.loadFactor(), now.nodes());
        String order = new String(
                RingOrder.of(next, cluster.config().name(), cluster.config().peerSecret()),
                StandardCharsets.ISO_8859_1);
        assertThat(client.ask(append(RingOrder.KEY, order))).isEqualTo("STORED");

        double most = 0;
        double mostBytes = 0;
        for (int looks = 0; looks < 1_000 && (most == 0 || sum("ringleader_moves") > 0); looks++) {
            most = Math.max(most, sum("ringleader_moves"));
            mostBytes = Math.max(mostBytes, sum("ringleader_moves_left_bytes"));
            cluster.runMillis(10);
        }
        assertThat(most).isBetween(1.0, (double) now.partitions());
        assertThat(mostBytes).isPositive();
        assertThat(sum("ringleader_moves")).isZero();
        assertThat(sum("ringleader_moves_left_bytes")).isZero();
    }
}
