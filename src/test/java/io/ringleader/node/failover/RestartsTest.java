package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Raft;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What polite stops and slow disks cost the clients of the other nodes. */
class RestartsTest {
    private static final int PARTITIONS = 4;
    private static final long SHORT_MILLIS = 50;

    private final OneThreadCluster cluster = OneThreadCluster.running(11, options -> {
        options.partitions = PARTITIONS;
        options.electionTimeoutMillis = 500;
        options.commandTimeoutMillis = 5_000;
        options.snapshotLogBytes = 1 << 20;
    });

    RestartsTest() {
        cluster.runMillis(8_000); // the preferred leaders lead
    }

    /** Writes to all partitions for this time. Returns how long the slowest write took. */
    private long slowestWriteMillis(int node, long forMillis) {
        long slowestMillis = 0;
        TextClient client = cluster.client(node);
        long untilMillis = cluster.nowMillis() + forMillis;
        for (int i = 0; cluster.nowMillis() < untilMillis; i++) {
            String key = cluster.keyOf(i % PARTITIONS, 0);
            slowestMillis = Math.max(slowestMillis, cluster.millisOfSet(client, key, "v".repeat(300)));
        }
        return slowestMillis;
    }

    private long terms() {
        return cluster.rafts(1).values().stream().mapToLong(Raft::term).sum();
    }

    @Test
    void aRollingRestartIsNotNoticedEvenIfNodesNeedLongToApplyTheirLogs() {
        slowestWriteMillis(1, 1_000);
        for (int node : List.of(1, 2)) {
            cluster.stop(node);
            assertThat(slowestWriteMillis(3, 300)).isLessThan(SHORT_MILLIS);
            assertThat(cluster.isUp(node)).isFalse();
            cluster.start(node);
            cluster.stallLoop(node, "read", 20_000);
            assertThat(slowestWriteMillis(3, 300)).isLessThan(SHORT_MILLIS);
        }
    }

    @Test
    void aStoppingLeaderPassesOverAnIdleFollowerWhoseDiskHangs() {
        List<Integer> replicas = cluster.config().buildRing().replicas(0);
        cluster.stallDisk(replicas.get(1), 10_000);
        cluster.stop(replicas.get(0));
        cluster.runUntil(() -> cluster.leaderOf(0) == replicas.get(2), 3 * SHORT_MILLIS, "the third replica leads");
    }

    @Test
    void ifAllDisksAreSlowWritesAreSlowAndLeadersHardlyChange() {
        long terms = terms();
        cluster.nodes().forEach(node -> cluster.diskDelay(node, 1_500_000_000L));
        assertThat(slowestWriteMillis(1, 30_000)).isGreaterThan(1_000);
        assertThat(terms()).isLessThanOrEqualTo(terms + 2 * PARTITIONS);
    }
}
