package io.ringleader.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.ring.Layout;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterCopysetsTest {
    private static final int PARTITIONS = 12;

    private static OneThreadCluster cluster(int nodes, Layout layout) {
        return OneThreadCluster.running(nodes, options -> {
            options.nodes = nodes;
            options.partitions = PARTITIONS;
            options.layout = layout;
        });
    }

    private static RingRecord withCopysets(OneThreadCluster cluster) {
        return cluster.ring().withVersion(cluster.ring().version() + 1).withLayout(Layout.COPYSETS);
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

    @Test
    void copysetsAreAcceptedWhileANodeIsDownIfAllNodesWereUpgraded() {
        OneThreadCluster cluster = cluster(5, Layout.SPREAD);
        cluster.nodes().forEach(cluster::kill);
        List.of(1, 2, 3, 4).forEach(cluster::start);
        cluster.awaitLeaders();
        cluster.runMillis(2_000);
        assertThat(cluster.order(1, withCopysets(cluster))).isEqualTo("STORED");
    }
}
