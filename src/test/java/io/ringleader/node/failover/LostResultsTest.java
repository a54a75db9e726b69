package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a router does not wait for a result that was lost with a connection. */
class LostResultsTest {
    private OneThreadCluster cluster;
    private long longestMillis;

    @Tag("check")
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void aResetConnectionCostsLessThanAnElectionTimeout(int nodes) {
        cluster = OneThreadCluster.running(1, options -> {
                    options.nodes = nodes;
                    options.replicas = 1;
                    options.partitions = 1;
                })
                .withLatency();
        cluster.runMillis(1_000);
        int leader = cluster.leaderOf(0);
        keepWriting(cluster.client(cluster.followerOf(0)));
        for (int round = 0; round < 12; round++) {
            for (int node : cluster.nodes()) {
                if (node != leader) {
                    cluster.world().loseConnection(SimCluster.host(leader), SimCluster.host(node));
                    cluster.runMillis(round * 3L);
                }
            }
            cluster.runMillis(2_000);
        }
        assertThat(longestMillis).isBetween(1L, 2 * cluster.options().electionTimeoutMillis - 1);
    }

    private void keepWriting(TextClient client) {
        long sentMillis = cluster.nowMillis();
        client.send(TextClient.set("key", 0, "v"), answer -> {
            assertThat(answer).isEqualTo("STORED");
            longestMillis = Math.max(longestMillis, cluster.nowMillis() - sentMillis);
            cluster.world().after(10, () -> keepWriting(client));
        });
    }
}
