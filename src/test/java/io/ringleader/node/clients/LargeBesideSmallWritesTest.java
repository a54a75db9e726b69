package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeBesideSmallWritesTest {
    private static final int LARGE_WRITES = 4;

    /** The small writes overlap, so the leader always has an uncommitted entry. */
    @Tag("check")
    @ParameterizedTest
    @ValueSource(longs = {128, 512})
    void aFullBatchDoesNotWaitUntilAllSmallWritesAreCommitted(long heapMib) {
        ClusterOptions options = new ClusterOptions();
        options.partitions = 1;
        options.useDefaults(heapMib << 20);
        SimCluster cluster = new SimCluster(1, options).start().awaitLeaders();
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 4));
        for (int i = 0; i < 24; i++) {
            keepWriting(cluster.client(2 + i % 2), "small" + i);
            cluster.runMillis(1);
        }

        List<String> answers = new ArrayList<>();
        for (int i = 0; i < LARGE_WRITES; i++) {
            cluster.client(1).send(TextClient.set("large" + i, 0, "x".repeat(1_048_500)), answers::add);
        }
        cluster.runMillis(500);

        assertThat(answers).isEqualTo(Collections.nCopies(LARGE_WRITES, "STORED"));
    }

    private static void keepWriting(TextClient client, String key) {
        client.send(TextClient.set(key, 0, "x".repeat(1_000)), answer -> keepWriting(client, key));
    }
}
