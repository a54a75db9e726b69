package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows "After a disaster" in docs/disasters.md with real processes. */
class RecoverIT {
    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    /** Node 1 starts with an empty directory. Node 2 stays down, and returns later with its old directory. */
    @Test
    @Timeout(180)
    void theClusterContinuesFromItsLastDisk() throws Exception {
        ProcessCluster cluster = ProcessCluster.started(processes, Map.of());
        List<String> keys = List.copyOf(cluster.keyOfEachPartition("kept").values());
        try (SocketClient client = cluster.node(3).connect()) {
            for (String key : keys) {
                assertThat(client.set(key, "value of " + key)).isEqualTo("STORED");
            }
        }
        cluster.awaitEqualReplicas();
        cluster.killAll();
        Files.move(cluster.node(1).data, cluster.directory.resolve("lost"));
        cluster.node(1).start();
        cluster.node(3).start();
        cluster.node(1).awaitLog("Created replicas of");
        cluster.node(3).awaitLog("ringleader recover --config");

        assertThat(processes.ringleader("status", "--config", cluster.config()).with(1))
                .contains("ringleader recover --config " + cluster.config());
        assertThat(processes
                        .ringleader("recover", "--config", cluster.config(), "--yes")
                        .with(0))
                .contains(
                        "8 of 8 partitions have no majority", "Node 2 does not take part", "The cluster serves again");

        cluster.node(2).start();
        cluster.node(2).awaitLog("THE CLUSTER WAS RECOVERED WITHOUT THIS NODE");
        cluster.awaitVoter(cluster.node(2));
        try (SocketClient client = cluster.node(2).connect()) {
            for (String key : keys) {
                assertThat(client.get(key)).contains("value of " + key);
            }
        }
        String trash = cluster.node(2).data.resolve("trash").toString();
        String backup = cluster.directory.resolve("removed.backup").toString();
        assertThat(processes
                        .ringleader("backup", "--data", trash, "--out", backup)
                        .with(0))
                .contains("has 8 items");
    }
}
