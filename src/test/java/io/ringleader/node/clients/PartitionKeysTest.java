package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;

class PartitionKeysTest {
    @Test
    void aTransactionWithOnePartitionKeyHasOnePart() {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.hasPartitionKeys = true);
        StringBuilder commands = new StringBuilder("once pay:{17}:4711 60\r\n");
        for (int i = 0; i < 10; i++) {
            commands.append(TextClient.set(i + ":{17}", 0, "x")).append("\r\n");
        }

        assertThat(cluster.client(1).ask(TextClient.transaction(commands.toString())))
                .isEqualTo("STORED");

        cluster.runMillis(2_000);
        assertThat(cluster.stats(1, "stats transactions")).containsEntry("parts_committed", "1");
    }

    /** With {@code apply --force}, only the nodes check the ring. */
    @Test
    void theNodesRefuseARingThatTurnsPartitionKeysOn() {
        OneThreadCluster cluster = OneThreadCluster.onePartition(1);
        cluster.runMillis(2_000);
        RingRecord next = cluster.config().ringRecord().withVersion(2);

        assertThat(cluster.order(1, next.withPartitionKeys())).contains("the cluster has no partition keys");
        assertThat(cluster.order(1, next)).isEqualTo("STORED");
    }
}
