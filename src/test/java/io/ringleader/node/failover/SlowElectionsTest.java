package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests elections while each sync takes longer than the longest election timeout. */
class SlowElectionsTest {
    private static final long SYNC_MILLIS = 1_000;
    private static final long ELECTED_MILLIS = 40_000;

    private static OneThreadCluster withSlowDisks(long seed) {
        OneThreadCluster cluster = OneThreadCluster.running(seed, options -> options.partitions = 1);
        cluster.runMillis(1_000);
        cluster.nodes().forEach(node -> cluster.syncDelay(node, SYNC_MILLIS));
        return cluster;
    }

    private static void assertThatAnotherNodeLeads(OneThreadCluster cluster, int former) {
        cluster.world().runUntil(() -> cluster.leaderOf(0) != 0 && cluster.leaderOf(0) != former, ELECTED_MILLIS);
        assertThat(cluster.leaderOf(0)).isNotIn(0, former);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aDeadLeaderIsReplaced(long seed) {
        OneThreadCluster cluster = withSlowDisks(seed);
        int leader = cluster.leaderOf(0);
        cluster.kill(leader);
        assertThatAnotherNodeLeads(cluster, leader);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aLeaderWhoseDiskHangsIsReplaced(long seed) {
        OneThreadCluster cluster = withSlowDisks(seed);
        int leader = cluster.leaderOf(0);
        keepWriting(cluster, leader);
        cluster.runMillis(5 * SYNC_MILLIS); // now all nodes have noticed that their disks are slow
        int hanging = cluster.leaderOf(0) == 0 ? leader : cluster.leaderOf(0);
        cluster.stallDisk(hanging, 2 * ELECTED_MILLIS);
        assertThatAnotherNodeLeads(cluster, hanging);
    }

    private static void keepWriting(OneThreadCluster cluster, int node) {
        cluster.client(node).sendOnly("set key 0 0 1 noreply\r\nv\r\n");
        cluster.world().after(SYNC_MILLIS / 2, () -> keepWriting(cluster, node));
    }
}
