package io.ringleader.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The work for a store loop that hangs must not fill the heap. */
class HangingStoreTest {
    private static final long HANG_MILLIS = 600_000;

    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
        options.partitions = 1;
        options.snapshotLogBytes = 2 << 10;
    });

    /** The leader stays, because the other voters could not serve either. */
    @Tag("check")
    @Test
    void aLeaderKeepsNoReads() {
        int leader = cluster.leaderOf(0);
        TextClient client = cluster.client(cluster.followerOf(0));
        client.ask("get key");
        cluster.nodes().forEach(node -> cluster.stallLoop(node, "store", HANG_MILLIS));
        cluster.runMillis(10_000);
        long beforeBytes = cluster.heap(leader).bytes();
        for (int i = 0; i < 40; i++) {
            client.ask("get" + (" " + "k".repeat(200)).repeat(50));
        }
        assertThat(cluster.leaderOf(0)).isEqualTo(leader);
        assertThat(cluster.heap(leader).bytes() - beforeBytes).isLessThan(100_000);
    }

    @Test
    void aFollowerLoadsASnapshotOnlyWhenItsStoreWorksAgain() {
        int follower = cluster.followerOf(0);
        TextClient client = cluster.client(cluster.leaderOf(0));
        cluster.stallLoop(follower, "store", HANG_MILLIS);
        OneThreadCluster.setKeys(client, 1, i -> "value");
        cluster.runMillis(5_000);
        cluster.isolate(follower);
        cluster.runMillis(2_000);
        for (int round = 0; round < 50; round++) {
            OneThreadCluster.setKeys(client, 2, i -> "v".repeat(1_000));
        }
        cluster.heal();
        cluster.runMillis(5_000);
        assertThat(cluster.raft(follower).snapshot().index()).isZero();

        cluster.stallLoop(follower, "store", 0);
        cluster.awaitEqualReplicas();
    }
}
