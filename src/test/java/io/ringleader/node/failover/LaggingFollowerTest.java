package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;

/** Tests nodes that need old entries, whose payloads are only on the leader's disk. */
class LaggingFollowerTest {
    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
        options.partitions = 1;
        options.logMemoryBytes = 1_000;
        options.snapshotLogBytes = 1 << 20;
    });

    private final int leader = cluster.leaderOf(0);
    private final int follower = 1 + leader % 3;

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            cluster.set(leader, "key" + i, "v".repeat(500) + i);
        }
    }

    private void awaitCaughtUp() {
        cluster.runUntil(
                () -> cluster.raft(follower).commitIndex()
                        == cluster.raft(leader).commitIndex(),
                10_000,
                "the follower is caught up");
        cluster.awaitEqualReplicas();
    }

    @Test
    void aFollowerThatWasAwayReceivesEntriesAndNoSnapshot() {
        write(200);
        cluster.kill(follower);
        long had = cluster.raft(leader).commitIndex();
        write(100);
        cluster.probe(leader).takeSnapshot(0);
        cluster.runUntil(
                () -> cluster.raft(leader).snapshot().index() > had, 10_000, "the leader has taken a snapshot");
        cluster.start(follower);
        awaitCaughtUp();
        assertThat(cluster.raft(follower).snapshot().index()).isLessThanOrEqualTo(had);
        assertThat(cluster.client(follower).value("key99")).endsWith("v99");
    }
}
