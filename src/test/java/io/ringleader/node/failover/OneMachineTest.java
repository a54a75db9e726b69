package io.ringleader.node.failover;

import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;

/**
 * Tests nodes on the same machine. One of them leads all partitions.
 */
class OneMachineTest {
    private static final long HANDED_HOME_MILLIS = 20_000;

    private static OneThreadCluster cluster(long seed) {
        OneThreadCluster cluster = OneThreadCluster.running(seed, options -> {
            options.oneMachine = true;
            options.partitions = 1;
            options.diskDelayNanos = 100_000;
        });
        cluster.runUntil(() -> cluster.leaderOf(0) == 1, HANDED_HOME_MILLIS, "the first node leads");
        cluster.runMillis(1_000);
        return cluster;
    }

    @Test
    void theFirstNodeGetsAllPartitionsBackAfterARestart() {
        OneThreadCluster cluster = cluster(4);
        cluster.kill(1);
        cluster.runUntil(cluster::everyPartitionIsLed, 3_000, "others lead");
        cluster.start(1);
        cluster.runUntil(() -> cluster.leaderOf(0) == 1, HANDED_HOME_MILLIS, "the first node leads again");
    }
}
