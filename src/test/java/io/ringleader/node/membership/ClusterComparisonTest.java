package io.ringleader.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.ReplicaComparison;
import io.ringleader.store.CaptureItems;
import io.ringleader.store.item.Item;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that replicas compare their states regularly, and that a new replica replaces a replica that differs. */
class ClusterComparisonTest {
    /** In this time, the replicas of every partition are compared. */
    private static final long ALL_MILLIS = 16 * ReplicaComparison.PERIOD_NANOS / 1_000_000;

    private static final long LOOK_MILLIS = 1_000;

    /** Changes a bit of every value of the partition in the memory of one node. */
    private static void damage(OneThreadCluster cluster, int node, int partition) {
        int[] changed = new int[1];
        StoreHost.CaptureTaker damage = (found, capture) -> {
            CaptureItems items = new CaptureItems(capture, 0);
            for (Item item = items.next(); item != null; item = items.next()) {
                item.data()[item.valueOffset()] ^= 1;
                changed[0]++;
            }
            capture.release();
        };
        cluster.probe(node).store().captureAfter(partition - 1, true, damage, () -> {});
        cluster.runMillis(1);
        assertThat(changed[0]).isPositive();
    }

    /** Waits until {@code stats raft} of some node contains this statistic, or until no node has it. */
    private static void await(OneThreadCluster cluster, List<TextClient> clients, String stat, boolean isThere) {
        for (long millis = 0; millis < ALL_MILLIS; millis += LOOK_MILLIS) {
            if (clients.stream().anyMatch(client -> client.ask("stats raft").contains(stat)) == isThere) {
                return;
            }
            cluster.runMillis(LOOK_MILLIS);
        }
        throw new AssertionError("\"" + stat + "\" stays " + (isThere ? "away." : "there."));
    }

    private static void requireRepair(OneThreadCluster cluster, int wrong, int partition) {
        List<TextClient> clients = cluster.nodes().stream().map(cluster::client).toList();
        String key = cluster.keyOf(partition, 1);
        assertThat(clients.get(0).ask(TextClient.set(key, 0, "right"))).isEqualTo("STORED");
        cluster.runMillis(100);
        damage(cluster, wrong, partition);
        assertThat(clients.get(wrong - 1).value(key)).isNotEqualTo("right");

        await(cluster, clients, "STAT " + partition + ":differences 1", true);
        await(cluster, clients, "STAT " + partition + ":states_differ true", false);
        clients.forEach(client -> assertThat(client.value(key)).isEqualTo("right"));
        await(cluster, clients, "standing learner", false);
        cluster.awaitEqualReplicas();
    }

    @Tag("slow")
    @Test
    void aFollowerWithWrongMemoryIsReplaced() {
        OneThreadCluster cluster = OneThreadCluster.running(1);
        requireRepair(cluster, cluster.config().buildRing().replicas(0).get(1), 0);
    }

    @Tag("long")
    @Test
    void aLeaderWithWrongMemoryIsReplaced() {
        OneThreadCluster cluster = OneThreadCluster.running(2);
        requireRepair(cluster, cluster.config().buildRing().replicas(1).get(0), 1);
    }

    @Test
    void aReplicaWhoseDigestHasTheOldFormatStays() {
        OneThreadCluster cluster = new OneThreadCluster(1, options -> options.partitions = 1);
        cluster.keepOrderUntil(3, Long.MAX_VALUE);
        cluster.start().awaitLeaders().set(1, "key", "value");
        long server = cluster.rafts(3).get(0).id();
        long before = cluster.probe(1).appliedIndex(0);
        cluster.probe(cluster.leaderOf(0)).compareReplicas();
        cluster.runMillis(10_000);
        assertThat(cluster.probe(1).appliedIndex(0)).as("after three digests").isGreaterThan(before + 3);
        assertThat(cluster.rafts(3).get(0).id()).isEqualTo(server);
    }
}
