package io.ringleader.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes whose disks have room for their items, but not for as long a log as their limits allow. */
class SmallDiskTest {
    private static final String VALUE = "v".repeat(10_000);

    private static OneThreadCluster cluster(int nodes) {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.nodes = nodes;
            options.replicas = nodes;
            options.partitions = 2;
            options.snapshotLogBytes = 2 << 20;
        });
        cluster.nodes().forEach(node -> cluster.disk(node).faults().setCapacityBytes(4 << 20));
        return cluster;
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theLogLeavesRoomForSnapshotsEvenIfTheyAreSlow(int nodes) {
        OneThreadCluster cluster = cluster(nodes);
        TextClient client = cluster.client(1);
        for (int i = 0; i < 1_200; i++) {
            for (int node : cluster.nodes()) {
                if (!cluster.isStalled(node, "snapshot")) {
                    cluster.stallLoop(node, "snapshot", 500);
                }
            }
            assertThat(client.ask(TextClient.set("key" + i % 100, 0, VALUE)))
                    .as("write %d", i)
                    .isEqualTo("STORED");
        }
    }

    @Test
    void aNodeWhoseLogHasFilledTheDiskFreesRoomWithoutARestart() {
        OneThreadCluster cluster = cluster(1);
        TextClient client = cluster.client(1);
        cluster.stallLoop(1, "snapshot", 20_000);
        String answer = "STORED";
        for (int i = 0; i < 1_000 && answer.equals("STORED"); i++) {
            answer = client.ask(TextClient.set("key" + i % 4, 0, VALUE));
        }
        assertThat(answer).contains("disks are full");

        cluster.runMillis(30_000);
        cluster.set(1, "key", VALUE);
        assertThat(cluster.disk(1).usedBytes()).isLessThan(3 << 20);
    }
}
