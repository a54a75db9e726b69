package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Load balancers send {@code version} to check whether a node is healthy. Tests the answers in a simulated cluster. */
class ReadinessTest {
    private static final String VERSION = "VERSION ";

    private static String version(OneThreadCluster cluster, int node) {
        return cluster.client(node).ask("version");
    }

    private static OneThreadCluster ready(OneThreadCluster cluster) {
        cluster.start().awaitLeaders();
        cluster.runMillis(1_500);
        return cluster;
    }

    @Test
    void aNodeThatIsCutOffSendsItsClientsAwayUntilItIsBack() {
        OneThreadCluster cluster = ready(new OneThreadCluster(81));
        assertThat(version(cluster, 1)).startsWith(VERSION);
        cluster.isolate(1);
        cluster.runMillis(3_500);
        assertThat(version(cluster, 1))
                .startsWith("SERVER_ERROR this node serves nothing now: no partition has answered it for ")
                .endsWith(" s, and it reaches 0 of 2 other nodes");
        assertThat(cluster.stats(1, "stats")).containsEntry("accepting_conns", "0");
        assertThat(cluster.stats(1, "stats")).containsEntry("majority_reached", "0");
        assertThat(version(cluster, 2)).startsWith(VERSION);
        cluster.heal();
        cluster.runUntil(() -> cluster.raft(1).leader() != 0, 5_000, "node 1 knows a leader");
        cluster.runMillis(1_500);
        assertThat(version(cluster, 1)).startsWith(VERSION);
        assertThat(cluster.stats(1, "stats")).containsEntry("accepting_conns", "1");
    }

    @Test
    void anElectionSendsNoClientAway() {
        for (int seed = 82; seed < 92; seed++) {
            OneThreadCluster cluster = ready(new OneThreadCluster(seed, options -> options.partitions = 1));
            int leader = cluster.leaderOf(0);
            int other = cluster.followerOf(0);
            cluster.kill(leader);
            for (int i = 0; i < 200; i++) {
                cluster.runMillis(10);
                assertThat(version(cluster, other)).as("seed %d", seed).startsWith(VERSION);
            }
        }
    }

    @Test
    void aClusterThatNeverHadALeaderServesNothingYet() {
        OneThreadCluster cluster = new OneThreadCluster(93);
        cluster.start(1);
        cluster.runMillis(5);
        assertThat(version(cluster, 1)).startsWith("SERVER_ERROR this node serves nothing now");
    }

    @Test
    void aSingleNodeInvitesClientsOnlyWhenAllPartitionsHaveAppliedTheirLogs() {
        OneThreadCluster cluster = ready(new OneThreadCluster(95, options -> {
            options.nodes = 1;
            options.replicas = 1;
            options.partitions = 8;
        }));
        TextClient client = cluster.client(1);
        for (int i = 0; i < 200; i++) {
            client.ask("set k" + i + " 0 0 1\r\nv");
        }
        cluster.kill(1);
        cluster.start(1);

        cluster.runUntil(() -> cluster.facts(1).trouble().isEmpty(), 5_000, "node 1 invites clients");

        assertThat(cluster.probe(1).store().items()).isEqualTo(200);
    }

    /** Node 3 has missed large writes, and its disk then hangs for this long. */
    private static OneThreadCluster withSlowCatchUp(long millis) {
        OneThreadCluster cluster = ready(new OneThreadCluster(96));
        cluster.kill(3);
        OneThreadCluster.setKeys(cluster.client(1), 300, i -> "v".repeat(1_000));
        cluster.start(3);
        cluster.stallDisk(3, millis);
        cluster.runMillis(1_500);
        return cluster;
    }

    @Test
    void aRestartedNodeInvitesClientsOnlyWhenItsReplicasHaveCaughtUp() {
        OneThreadCluster cluster = withSlowCatchUp(2_000);
        assertThat(version(cluster, 3)).contains("it is starting, and waits for partitions");
        cluster.runMillis(1_000);
        assertThat(version(cluster, 3)).startsWith(VERSION);
    }

    @Test
    void aNodeThatCatchesUpStillServesTheClientsThatCome() {
        withSlowCatchUp(60_000).set(3, "k", "v");
    }

    @Test
    void toolsCountANodeThatCatchesUpAsServing() {
        assertThat(withSlowCatchUp(60_000).stats(3, "stats")).containsEntry("accepting_conns", "1");
    }

    @Test
    void aNodeThatCannotCatchUpInvitesClientsAfterAWhile() {
        OneThreadCluster cluster = withSlowCatchUp(60_000);
        cluster.runMillis(15_000);
        assertThat(version(cluster, 3)).startsWith(VERSION);
    }

    @Test
    void aRestartedNodeDoesNotWaitForADeadPartition() {
        OneThreadCluster cluster = withDeadPartitions();
        int node = List.of(1, 2, 3).stream()
                .filter(each -> cluster.rafts(each).containsKey(deadPartition(cluster)))
                .findFirst()
                .orElseThrow();
        cluster.kill(node);
        cluster.start(node);
        cluster.runMillis(2_500);
        assertThat(version(cluster, node)).startsWith(VERSION);
    }

    /** Nodes 4 and 5 are dead. Some partitions have lost their majority, and others have not. */
    private static OneThreadCluster withDeadPartitions() {
        OneThreadCluster cluster = ready(new OneThreadCluster(94, options -> {
            options.nodes = 5;
            options.partitions = 8;
        }));
        cluster.crash(4);
        cluster.crash(5);
        cluster.runMillis(3_000);
        return cluster;
    }

    private static int deadPartition(OneThreadCluster cluster) {
        int partition = 0;
        while (cluster.leaderOf(partition) != 0) {
            partition++;
        }
        return partition;
    }

    @Tag("check")
    @Test
    void aDeadPartitionSendsNobodyAway() {
        OneThreadCluster cluster = withDeadPartitions();
        String key = cluster.keyOf(deadPartition(cluster), 0);
        for (int i = 0; i < 5; i++) {
            assertThat(cluster.client(1).ask(TextClient.set(key, 0, "v"))).startsWith("SERVER_ERROR");
            assertThat(version(cluster, 1)).startsWith(VERSION);
        }
    }

    private static String filling(OneThreadCluster cluster, int node) {
        AtomicReference<String> filling = new AtomicReference<>();
        cluster.node(node).inspect(facts -> filling.set(facts.filling().orElse("nothing")));
        cluster.runMillis(10);
        return filling.get();
    }

    /** While a partition has lost its majority, operators must still be able to replace other nodes. */
    @Tag("check")
    @Test
    void aDeadPartitionKeepsNoNodeFromBeingCaughtUp() {
        OneThreadCluster cluster = withDeadPartitions();
        List<Integer> replicas = cluster.config().buildRing().replicas(deadPartition(cluster));
        int node = replicas.stream().filter(cluster::isUp).findFirst().orElseThrow();
        cluster.kill(node);
        cluster.start(node);
        cluster.runMillis(5_000);
        assertThat(filling(cluster, node))
                .as("the node may not know all leaders yet")
                .contains("not caught up");
        cluster.runMillis(60_000);
        assertThat(filling(cluster, node)).isEqualTo("nothing");
    }

    /** The network loses all large packets of node 1. Small packets arrive, so the nodes stay connected. */
    @Test
    void aNodeWhoseCommandsAreNotAnsweredSendsItsClientsAway() {
        OneThreadCluster cluster = ready(new OneThreadCluster(95));
        cluster.loseLargePackets(1, 700);
        TextClient client = cluster.client(1);
        for (int i = 0; i < 10; i++) {
            client.send(TextClient.set("k" + i, 0, "v".repeat(1_000)), answer -> {});
        }
        cluster.runMillis(4_000);
        assertThat(version(cluster, 1)).startsWith("SERVER_ERROR this node serves nothing now");
        assertThat(version(cluster, 2)).startsWith(VERSION);
    }

    @Test
    void aStoppingNodeIsNotReady() {
        OneThreadCluster cluster = ready(new OneThreadCluster(96));
        int leader = cluster.leaderOf(0);
        TextClient client = cluster.client(leader);
        client.send("version", answer -> {});
        cluster.node(leader).leave(() -> {});
        assertThat(client.ask("version")).isEqualTo("SERVER_ERROR this node is stopping");
    }
}
