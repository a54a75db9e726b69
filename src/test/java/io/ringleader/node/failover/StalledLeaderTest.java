package io.ringleader.node.failover;

import static io.ringleader.node.OneThreadCluster.onePartition;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader gives up its leadership if its disk stalls (hashicorp/raft 503 and 612, etcd 13527). */
class StalledLeaderTest {
    private static final long STALL_MILLIS = 40_000;
    private static final long SHORTEST_ELECTION_MILLIS = 300;

    private static OneThreadCluster cluster(long seed) {
        OneThreadCluster cluster = onePartition(seed);
        int preferred = preferred(cluster);
        cluster.runUntil(() -> cluster.leaderOf(0) == preferred, 20_000, "the preferred node leads");
        cluster.runMillis(500);
        return cluster;
    }

    private static int preferred(OneThreadCluster cluster) {
        return cluster.config().buildRing().preferredLeader(0);
    }

    /**
     * The other nodes have the entries on their disks. Without a leadership transfer, they would wait for an election.
     */
    @Tag("long")
    @Test
    void aStalledLeaderTransfersItsLeadership() {
        for (long seed = 1; seed <= 10; seed++) {
            OneThreadCluster cluster = cluster(seed);
            int stalled = cluster.leaderOf(0);
            TextClient client = cluster.client(cluster.followerOf(0));
            cluster.stallDisk(stalled, STALL_MILLIS);
            long endMillis = cluster.nowMillis() + STALL_MILLIS / 2;
            for (int i = 0; cluster.nowMillis() < endMillis; i++) {
                long millis = cluster.millisOfSet(client, "key" + i, "v" + i);
                assertThat(millis).as("seed %d", seed).isLessThan(SHORTEST_ELECTION_MILLIS);
                cluster.runMillis(5);
            }
            assertThat(cluster.leaderOf(0)).isNotIn(0, stalled);
        }
    }

    @Tag("check")
    @Test
    void aPreferredNodeWithAStalledDiskDoesNotLead() {
        OneThreadCluster cluster = cluster(20);
        int stalled = preferred(cluster);
        int other = cluster.followerOf(0);
        cluster.probe(stalled).transferLeadership(0, other);
        cluster.runUntil(() -> cluster.leaderOf(0) == other, 2_000, "another node leads");
        cluster.runMillis(500);
        cluster.stallDisk(stalled, STALL_MILLIS);
        for (int i = 0; i < 100; i++) {
            cluster.runMillis(300);
            assertThat(cluster.leaderOf(0)).isEqualTo(other);
            assertThat(cluster.raft(other).isTransferring())
                    .as("after %d ms", 300 * i)
                    .isFalse();
        }
        cluster.runMillis(STALL_MILLIS);
        assertThat(cluster.leaderOf(0)).isEqualTo(stalled);
    }
}
