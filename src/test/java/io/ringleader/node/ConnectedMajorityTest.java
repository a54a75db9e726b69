package io.ringleader.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A partition serves as long as a majority of its voters is healthy and connected, even if the faults never end. */
@Tag("long")
class ConnectedMajorityTest {
    /** These scenarios must fail. When you repair one, remove it from the list. */
    private static final Set<String> KNOWN_FAILURES = Set.of(
            "star", "expiring items", "even syncs", "slow disk", "bridge", "zones", "only on disk", "slow voters");

    private static final long ELECTION_MILLIS = 500;
    private static final long FOR_EVER_MILLIS = 3_600_000;

    private static void scenario(String name, Runnable steps) {
        if (KNOWN_FAILURES.contains(name)) {
            assertThatThrownBy(steps::run, "The scenario \"%s\" passes: remove it from the known failures", name)
                    .isInstanceOf(AssertionError.class);
        } else {
            steps.run();
        }
    }

    /** Returns a cluster with the default timeouts, after the preferred nodes have had time to become leaders. */
    private static OneThreadCluster settled(long seed, Consumer<ClusterOptions> choices) {
        OneThreadCluster cluster = OneThreadCluster.running(seed, options -> {
            options.electionTimeoutMillis = ELECTION_MILLIS;
            options.commandTimeoutMillis = 5_000;
            options.snapshotLogBytes = 4 << 20;
            options.frameMaxBytes = 1 << 20;
            choices.accept(options);
        });
        cluster.runMillis(9_000);
        return cluster;
    }

    private static List<SteadyWriter> writers(OneThreadCluster cluster, List<Integer> nodes, long pauseMillis) {
        List<SteadyWriter> writers = new ArrayList<>();
        for (int node : nodes) {
            for (int partition = 0; partition < cluster.config().partitions(); partition++) {
                writers.add(new SteadyWriter(cluster, node, partition, pauseMillis));
            }
        }
        return writers;
    }

    private static void assertServed(List<SteadyWriter> writers, long withinMillis) {
        for (SteadyWriter writer : writers) {
            assertThat(writer.longestWaitMillis())
                    .as("the longest wait of %s", writer)
                    .isLessThan(withinMillis);
        }
    }

    private static void cut(OneThreadCluster cluster, int one, int other) {
        cluster.world().cutBetween(SimCluster.host(one), SimCluster.host(other));
    }

    /** Only the links of node 1 work. The other four nodes ask it for pre-votes again and again, but cannot win. */
    @Test
    void theRestartedCentreOfAStarIsElected() {
        scenario("star", () -> {
            OneThreadCluster cluster = settled(1, options -> options.nodes = options.replicas = 5);
            IntStream.range(0, 4).forEach(partition -> cluster.set(1, cluster.keyOf(partition, 0), "v"));
            IntStream.rangeClosed(2, 5)
                    .forEach(one -> IntStream.rangeClosed(one + 1, 5).forEach(other -> cut(cluster, one, other)));
            cluster.runMillis(10_000);
            cluster.kill(1);
            cluster.runMillis(1_000);
            cluster.start(1);
            List<SteadyWriter> writers = writers(cluster, cluster.nodes(), 100);
            cluster.runMillis(15_000);
            assertServed(writers, 10 * ELECTION_MILLIS);
        });
    }

    /** Each item that expires makes the leader append an entry, even while it holds back the writes of clients. */
    @Test
    void aLeaderWhoseDiskHangsIsReplacedWhileItemsExpire() {
        scenario("expiring items", () -> {
            for (long seed = 1; seed <= 3; seed++) {
                OneThreadCluster cluster = settled(seed, options -> options.partitions = 2);
                for (int partition = 0; partition < 2; partition++) {
                    TextClient client = cluster.client(1);
                    for (int i = 0; i < 100; i++) {
                        client.ask(TextClient.set(cluster.keyOf(partition, 1_000 + i), 1 + i, "session"));
                    }
                }
                assertThatAHangingLeaderIsReplaced(cluster, 800, 20);
            }
        });
    }

    /** All votes take equally long, and longer than the longest election timeout. */
    @Test
    void aLeaderWhoseDiskHangsIsReplacedIfAllSyncsAreEquallySlow() {
        scenario("even syncs", () -> {
            for (long seed = 1; seed <= 2; seed++) {
                assertThatAHangingLeaderIsReplaced(settled(seed, options -> options.partitions = 2), 1_200, 0);
            }
        });
    }

    private static void assertThatAHangingLeaderIsReplaced(OneThreadCluster cluster, long syncMillis, int percent) {
        varySyncs(cluster, syncMillis, percent);
        List<SteadyWriter> writers = writers(cluster, cluster.nodes(), 20);
        cluster.runMillis(30_000);
        cluster.awaitLeaders();
        int hanging = cluster.leaderOf(0);
        writers.forEach(SteadyWriter::reset);
        cluster.stallDisk(hanging, FOR_EVER_MILLIS);
        cluster.runMillis(40_000);
        assertServed(writers, 10 * (ELECTION_MILLIS + syncMillis));
        assertThat(cluster.leaderOf(0)).isNotIn(0, hanging);
    }

    private static void varySyncs(OneThreadCluster cluster, long syncMillis, int percent) {
        for (int node : cluster.nodes()) {
            int deviation = cluster.world().random().nextInt(2 * percent + 1) - percent;
            cluster.syncDelay(node, syncMillis + syncMillis * deviation / 100);
        }
        cluster.world().after(300, () -> varySyncs(cluster, syncMillis, percent));
    }

    /** After its restart, the leader must read its last entry from the disk before it can send this entry. */
    @Test
    void aLeaderIsReplacedIfItsFollowersNeedAnEntryFromItsHangingDisk() {
        scenario("only on disk", () -> {
            OneThreadCluster cluster = settled(1, options -> options.partitions = 1);
            int leader = cluster.leaderOf(0);
            cluster.isolate(leader);
            cluster.client(leader).sendOnly("set key 0 0 1 noreply\r\nv\r\n");
            cluster.runMillis(50);
            cluster.nodes().forEach(cluster::kill);
            cluster.heal();
            cluster.start(leader);
            cluster.start(cluster.otherThan(leader));
            cluster.runUntil(() -> cluster.leaderOf(0) == leader, 10_000, "the node with the longest log leads");
            cluster.stallDisk(leader, FOR_EVER_MILLIS);
            cluster.start();
            List<SteadyWriter> writers = writers(cluster, cluster.nodes(), 100);
            cluster.runMillis(15_000);
            assertServed(writers, 10 * ELECTION_MILLIS);
        });
    }

    /** The two slow disks are nearly always busy with other partitions when a request for a vote arrives. */
    @Test
    void twoVotersWithBusySlowDisksElectALeader() {
        scenario("slow voters", () -> {
            for (long seed = 1; seed <= 3; seed++) {
                OneThreadCluster cluster = settled(seed, options -> {
                    options.partitions = 5;
                    options.electionTimeoutMillis = 300;
                    options.commandTimeoutMillis = 14_000;
                });
                List.of(2, 3).forEach(node -> cluster.syncDelay(node, 700));
                List<SteadyWriter> writers = writers(cluster, List.of(2, 3), 20);
                cluster.runMillis(10_000);
                cluster.kill(1);
                cluster.runMillis(40_000);
                assertServed(writers, 10 * (300 + 700));
            }
        });
    }

    /** An idle node writes nothing, so it cannot notice that its disk hangs. It may lead until the next write. */
    @Test
    void anIdleLeaderWhoseDiskHangsServesTheNextWriteAndIsReplaced() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 1);
        int hanging = cluster.leaderOf(0);
        cluster.stallDisk(hanging, FOR_EVER_MILLIS);
        cluster.runMillis(20_000);
        List<SteadyWriter> writers = writers(cluster, cluster.nodes(), 100);
        cluster.runMillis(4 * ELECTION_MILLIS);
        assertServed(writers, ELECTION_MILLIS);
        assertThat(cluster.leaderOf(0)).isNotIn(0, hanging);
    }

    @Test
    void clientsDoNotWaitForTransfersToAPreferredNodeWithASlowDisk() {
        scenario("slow disk", () -> {
            OneThreadCluster cluster = settled(1, options -> {
                options.partitions = 6;
                options.logMemoryBytes = 1 << 20;
                options.maxInflightMessages = 1_024;
            });
            cluster.kill(1);
            cluster.runMillis(2_000);
            cluster.start(1);
            cluster.runMillis(2_000);
            cluster.syncDelay(1, 800);
            List<SteadyWriter> writers = writers(cluster, List.of(2), 50);
            cluster.runMillis(60_000);
            assertServed(writers, ELECTION_MILLIS / 2);
        });
    }

    /** Nodes 2 and 4 cannot reach nodes 1 and 3. Node 5 reaches all nodes, but has no replica of some partitions. */
    @Test
    void aNodeWithoutAReplicaRelaysCommandsToTheLeader() {
        scenario("bridge", () -> {
            OneThreadCluster cluster = settled(1, options -> {
                options.nodes = 5;
                options.partitions = 16;
            });
            List<SteadyWriter> writers = writers(cluster, cluster.nodes(), 200);
            cluster.runMillis(1_000);
            List.of(2, 4).forEach(one -> List.of(1, 3).forEach(other -> cut(cluster, one, other)));
            cluster.runMillis(12_000);
            assertServed(writers, 10 * ELECTION_MILLIS);
        });
    }

    @Test
    void noZoneHasTheMajorityOfAPartitionWhileTheClusterGrows() {
        scenario("zones", () -> {
            OneThreadCluster cluster = settled(1, options -> {
                options.spares = 3;
                options.zones = 3;
                options.partitions = 16;
                options.loadFactor = 1.1;
                options.virtualNodes = 128;
            });
            cluster.apply(3, 1, 2, 3, 4, 5, 6);
            for (int i = 0; i < 1_000; i++) {
                cluster.runMillis(10);
                IntStream.range(0, 16).forEach(partition -> assertThatNoZoneHasTheMajority(cluster, partition));
            }
            cluster.awaitPlacement();
        });
    }

    private static void assertThatNoZoneHasTheMajority(OneThreadCluster cluster, int partition) {
        int leader = cluster.leaderOf(partition);
        if (leader == 0) {
            return;
        }
        List<Integer> voters = cluster.rafts(leader).get(partition).configuration().voters().stream()
                .map(Servers::nodeOf)
                .toList();
        for (int voter : voters) {
            assertThat(2 * voters.stream().filter(node -> node % 3 == voter % 3).count())
                    .as("twice the voters in the zone of node %d, of %s in partition %d", voter, voters, partition)
                    .isLessThanOrEqualTo(voters.size());
        }
    }
}
