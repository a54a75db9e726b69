package io.ringleader.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.ring.Layout;
import io.ringleader.ring.Ring;
import io.ringleader.verify.sim.TextClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterCopysetsTest {
    private static final int PARTITIONS = 12;
    private static final int COUNTERS = 24;

    private static OneThreadCluster cluster(int nodes, Layout layout) {
        return new OneThreadCluster(nodes, options -> {
                    options.nodes = nodes;
                    options.partitions = PARTITIONS;
                    options.layout = layout;
                })
                .start()
                .awaitLeaders();
    }

    private static RingRecord withCopysets(OneThreadCluster cluster) {
        return cluster.ring().withVersion(cluster.ring().version() + 1).withLayout(Layout.COPYSETS);
    }

    private static boolean isInPlace(OneThreadCluster cluster, Ring ring) {
        return ring.nodes().stream()
                .allMatch(node ->
                        cluster.rafts(node).keySet().stream().sorted().toList().equals(ring.partitionsOf(node)));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 9})
    void clientsCountOnWhileReplicasMoveToCopysets(int nodes) {
        OneThreadCluster cluster = cluster(nodes, Layout.SPREAD);
        for (int key = 0; key < COUNTERS; key++) {
            assertThat(cluster.client(1).ask(TextClient.set("n" + key, 0, "0"))).isEqualTo("STORED");
        }
        RingRecord next = withCopysets(cluster);
        Ring ring = next.ring();
        cluster.apply(next);
        List<TextClient> clients = cluster.nodes().stream().map(cluster::client).toList();
        long deadlineMillis = cluster.nowMillis() + 60_000;
        int round = 0;
        while (!isInPlace(cluster, ring)) {
            assertThat(cluster.nowMillis()).isLessThan(deadlineMillis);
            round++;
            for (int key = 0; key < COUNTERS; key++) {
                assertThat(clients.get((round + key) % nodes).ask("incr n" + key + " 1"))
                        .isEqualTo(Integer.toString(round));
            }
            cluster.runMillis(100);
        }
        assertThat(round).as("rounds while replicas moved").isGreaterThan(1);
    }

    @Test
    void twoNodesTakeOverFromADeadNode() {
        OneThreadCluster cluster = cluster(6, Layout.COPYSETS);
        Ring ring = cluster.ring().ring();
        List<Integer> led = IntStream.range(0, PARTITIONS)
                .filter(partition -> ring.preferredLeader(partition) == 1)
                .boxed()
                .toList();
        cluster.runUntil(() -> led.stream().allMatch(each -> cluster.leaderOf(each) == 1), 30_000, "node 1 leads");
        cluster.kill(1);
        cluster.runMillis(2_000);
        assertThat(led.stream().map(cluster::leaderOf)).containsExactlyInAnyOrder(2, 3);
    }

    /** Node 1 forgets the releases of the other nodes, and node 5 is down. */
    private static void forgetNode5(OneThreadCluster cluster) {
        cluster.nodes().forEach(cluster::kill);
        cluster.disk(1).remove("nodes");
        List.of(1, 2, 3, 4).forEach(cluster::start);
        cluster.awaitLeaders();
        cluster.runMillis(2_000);
    }

    @Test
    void copysetsAreRefusedUntilEachNodeIsKnownToReadThem() {
        OneThreadCluster cluster = cluster(5, Layout.SPREAD);
        forgetNode5(cluster);
        assertThat(cluster.order(1, withCopysets(cluster)))
                .isEqualTo("CLIENT_ERROR the placement copysets needs release 0.3.0 on all nodes, but nodes [5] have an"
                        + " earlier release, or node 1 has never reached them. Upgrade or remove them first");
        cluster.start(5);
        cluster.runMillis(2_000);
        assertThat(cluster.order(1, withCopysets(cluster))).isEqualTo("STORED");
    }

    @Test
    void aRingWithCopysetsCanChangeWhileAMemberIsUnknown() {
        OneThreadCluster cluster = cluster(5, Layout.COPYSETS);
        forgetNode5(cluster);
        assertThat(cluster.order(1, withCopysets(cluster))).isEqualTo("STORED");
    }
}
