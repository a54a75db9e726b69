package io.ringleader.node.cluster;

import static io.ringleader.node.OneThreadCluster.setKeys;
import static io.ringleader.storage.Storage.lastPath;
import static io.ringleader.storage.Storage.newestSegment;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Raft;
import io.ringleader.storage.DamagedFiles;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes that find their files damaged when they start, in a simulated cluster. */
class HealingTest {
    private static final String VALUE = "v".repeat(3_000);
    private static final int KEYS = 40;
    private static final long WHILE_MILLIS = 4_000;

    private static OneThreadCluster filled(long seed, int nodes) {
        OneThreadCluster cluster = OneThreadCluster.ofSize(seed, nodes, 2);
        TextClient client = cluster.client(1);
        setKeys(client, KEYS, i -> i + VALUE);
        client.close();
        for (int node : cluster.nodes()) {
            cluster.probe(node).takeSnapshot(0);
            cluster.probe(node).takeSnapshot(1);
        }
        cluster.runMillis(1_000);
        return cluster;
    }

    /** One file of each kind. The last segment and the last snapshot stand for all others. */
    private static List<String> files(MemoryDisk disk) {
        return List.of("cluster", "wal.newest", newestSegment(disk), lastPath(disk, ".*\\.snap"));
    }

    private static void flipABit(MemoryDisk disk, String path) {
        disk.flipBit(path, path.endsWith(".log") ? 5_000 : path.endsWith(".snap") ? 3_000 : 40, 3);
    }

    private static boolean isDamageSetAside(OneThreadCluster cluster, int node) {
        return cluster.disk(node).paths().stream().anyMatch(DamagedFiles::isSetAside);
    }

    private static void requireWhole(OneThreadCluster cluster, int node) {
        cluster.awaitLeaders();
        cluster.awaitEqualReplicas();
        cluster.runUntil(
                () -> cluster.rafts(node).size() == 2
                        && cluster.rafts(node).values().stream().allMatch(Raft::isVoter)
                        && cluster.nodes().stream()
                                .flatMap(other -> cluster.rafts(other).values().stream())
                                .noneMatch(raft -> raft.isLeader() && raft.isChanging()),
                10_000,
                "all replicas of node " + node + " vote");
        cluster.crash(1 + node % cluster.nodes().size());
        cluster.awaitLeaders();
        TextClient client = cluster.client(node);
        for (int i = 0; i < KEYS; i++) {
            assertThat(client.value("key" + i)).isEqualTo(i + VALUE);
        }
    }

    @Test
    void aNodeWithAFlippedBitInAnyFileIsFilledAgain() {
        int node = 2;
        for (String path : files(filled(1, 3).disk(node))) {
            OneThreadCluster cluster = filled(1, 3);
            cluster.kill(node);
            flipABit(cluster.disk(node), path);
            assertThat(cluster.startDamaged(node)).as(path).isTrue();
            assertThat(isDamageSetAside(cluster, node)).as(path).isTrue();
            assertThat(cluster.toString())
                    .contains("node 2 has set its files aside")
                    .contains(path);
            requireWhole(cluster, node);
        }
    }

    /** Removes the last writes from the log, and leaves no sign of them. */
    private static void cutTheLog(MemoryDisk disk) {
        String newest = newestSegment(disk);
        disk.resize(newest, disk.content(newest).length / 2);
    }

    /** Suppose the node voted: then nodes 2 and 3 would be a majority that does not know the last writes. */
    @Test
    void aNodeWhoseLogHasLostItsEndDoesNotVote() {
        OneThreadCluster cluster = filled(8, 3);
        cluster.kill(2);
        cluster.awaitLeaders();
        TextClient client = cluster.client(1);
        assertThat(client.ask(TextClient.set("last", 0, "1"))).isEqualTo("STORED");
        cluster.kill(1);
        cluster.kill(3);
        cutTheLog(cluster.disk(3));
        assertThat(cluster.startDamaged(3)).isTrue();
        cluster.start(2);
        cluster.runMillis(WHILE_MILLIS);
        assertThat(cluster.leaderOf(0) + cluster.leaderOf(1)).isZero();

        cluster.start(1);
        requireWhole(cluster, 3);
        assertThat(cluster.client(3).value("last")).isEqualTo("1");
    }

    private static String snapshot(OneThreadCluster cluster, int node, int partition) {
        return lastPath(cluster.disk(node), "snapshots/" + partition + "/.*");
    }

    /**
     * After a power cut, two nodes have damaged snapshots, each of another partition. Each partition still has two good
     * copies, so it must continue.
     */
    @Test
    void aNodeWithADamagedSnapshotDeletesOnlyThatReplica() {
        OneThreadCluster cluster = filled(6, 3);
        long[] servers = {0, cluster.raft(1).id(), cluster.raft(2).id()};
        cluster.nodes().forEach(cluster::crash);
        flipABit(cluster.disk(1), snapshot(cluster, 1, 0));
        flipABit(cluster.disk(2), snapshot(cluster, 2, 1));
        for (int node : cluster.nodes()) {
            assertThat(cluster.startDamaged(node)).isTrue();
        }
        requireWhole(cluster, 1);
        for (int node = 1; node <= 2; node++) {
            int lost = node - 1;
            assertThat(cluster.rafts(node).get(lost).id()).isNotEqualTo(servers[node]);
            assertThat(cluster.rafts(node).get(1 - lost).id()).isEqualTo(servers[node]);
        }
    }

    @Test
    void allDamagedSnapshotsOfANodeAreSetAsideAtOnce() {
        int node = 2;
        OneThreadCluster cluster = filled(7, 3);
        cluster.kill(node);
        for (int partition = 0; partition < 2; partition++) {
            flipABit(cluster.disk(node), snapshot(cluster, node, partition));
        }
        assertThat(cluster.startDamaged(node)).isTrue();
        assertThat(cluster.toString()).contains(".snap, offset ", "does not have the checksum");
        requireWhole(cluster, node);
    }

    @Test
    void healingSurvivesACrashAtEveryChangeOfTheDisk() {
        getOverCrashes(filled(2, 3), "cluster");
    }

    @Tag("check")
    @Test
    void givingUpAReplicaSurvivesACrashAtEveryChange() {
        OneThreadCluster cluster = filled(2, 3);
        long server = cluster.raft(2).id();
        getOverCrashes(cluster, snapshot(cluster, 2, 0));
        assertThat(cluster.raft(2).id()).isNotEqualTo(server);
        assertThat(cluster.rafts(2).get(1).id()).isEqualTo(server);
    }

    private static void getOverCrashes(OneThreadCluster cluster, String path) {
        int node = 2;
        cluster.kill(node);
        flipABit(cluster.disk(node), path);
        MemoryDisk damaged = cluster.disk(node);
        cluster.isolate(node); // otherwise the other nodes would notice that each copy of the disk reverts the node
        boolean crashed = true;
        int change = 1;
        for (; crashed; change++) {
            cluster.replaceDisk(node, damaged.copy(change));
            cluster.mayFail(node);
            cluster.crashAtChange(node, change);
            crashed = !cluster.start(node);
            if (crashed) {
                assertThat(cluster.startDamaged(node))
                        .as("after change %s", change)
                        .isTrue();
            }
            cluster.runMillis(500);
            cluster.kill(node);
        }
        assertThat(change).isGreaterThan(20);
        cluster.heal();
        cluster.start(node);
        requireWhole(cluster, node);
    }

    @Test
    void aNodeDamagedTwiceWithinAWeekDoesNotStart() {
        int node = 2;
        OneThreadCluster cluster = filled(3, 3);
        for (boolean second : new boolean[] {false, true}) {
            cluster.kill(node);
            flipABit(cluster.disk(node), "wal.newest");
            assertThat(cluster.startDamaged(node)).isNotEqualTo(second);
            cluster.runMillis(WHILE_MILLIS);
        }
        assertThat(cluster.toString())
                .contains("second time within a week")
                .contains("move that directory to another place");
        cluster.disk(node).paths().stream()
                .filter(DamagedFiles::isSetAside)
                .forEach(path -> cluster.disk(node).remove(path));
        assertThat(cluster.startDamaged(node)).isTrue();
        requireWhole(cluster, node);
    }

    @Test
    void withOneOrTwoReplicasDamagedFilesStay() {
        for (int nodes = 1; nodes <= 2; nodes++) {
            OneThreadCluster cluster = filled(4, nodes);
            cluster.kill(1);
            flipABit(cluster.disk(1), "wal.newest");
            List<String> files = files(cluster.disk(1));
            assertThat(cluster.startDamaged(1)).isFalse();
            assertThat(cluster.disk(1).paths()).containsAll(files);
            assertThat(cluster.toString()).contains("Nothing was changed").contains("docs/disasters.md");
        }
    }

    /**
     * All nodes are damaged, so there is no majority any more. But their old data is still there, so they must not
     * begin a new cluster.
     */
    @Test
    void aClusterOfDamagedNodesDoesNotBeginAgain() {
        for (String path : List.of("cluster", "wal.newest")) {
            OneThreadCluster cluster = filled(5, 3);
            cluster.nodes().forEach(cluster::kill);
            Consumer<Integer> damage = node -> {
                flipABit(cluster.disk(node), path);
                assertThat(cluster.startDamaged(node)).isTrue();
            };
            cluster.nodes().forEach(damage);
            cluster.runMillis(WHILE_MILLIS);
            assertThat(cluster.leaderOf(0)).as(path).isZero();
            assertThat(cluster.client(1).ask("get key1")).startsWith("SERVER_ERROR");
            assertThat(cluster.nodes()).allMatch(node -> isDamageSetAside(cluster, node));
        }
    }
}
