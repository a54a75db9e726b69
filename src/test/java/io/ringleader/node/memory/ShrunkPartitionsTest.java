package io.ringleader.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the old snapshots of partitions that have shrunk do not prevent a restart. */
@Tag("long")
class ShrunkPartitionsTest {
    private static final int PARTITIONS = 4;
    private static final String VALUE = "v".repeat(50_000);

    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
        options.nodes = 1;
        options.partitions = PARTITIONS;
        options.useDefaults(64 << 20);
    });

    /** Returns how many items the partition has stored. */
    private int fill(TextClient client, int partition) {
        int count = 0;
        while (client.ask(TextClient.set(cluster.keyOf(partition, count), 0, VALUE))
                .equals("STORED")) {
            count++;
        }
        return count;
    }

    @Test
    void aNodeRestartsWithTheSameHeapAfterEachPartitionHasFilledItInTurn() {
        TextClient client = cluster.client(1);
        for (int partition = 0; partition < PARTITIONS - 1; partition++) {
            for (int number = fill(client, partition) - 1; number >= 0; number--) {
                assertThat(client.ask("delete " + cluster.keyOf(partition, number)))
                        .isEqualTo("DELETED");
            }
        }
        int count = fill(client, PARTITIONS - 1);
        assertThat(count).isGreaterThan(100);

        cluster.kill(1);
        cluster.start(1);
        cluster.awaitLeaders();

        assertThat(cluster.client(1).ask("get " + cluster.keyOf(PARTITIONS - 1, count - 1)))
                .contains(VALUE);
    }
}
