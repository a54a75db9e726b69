package io.ringleader.node.membership;

import static io.ringleader.node.OneThreadCluster.onePartition;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Raft;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes that lose their data directories, in a simulated cluster. */
class ClusterRejoinTest {
    private static final String OK = "STORED";
    /** Long enough for a node to return, if it can return at all. */
    private static final long WHILE_MILLIS = 4_000;

    private static int after(int node) {
        return 1 + node % 3;
    }

    private static String standing(OneThreadCluster cluster, int node) {
        Raft raft = cluster.raft(node);
        return raft == null ? "none" : raft.isVoter() ? "voter" : "learner";
    }

    /**
     * Waits until the leader counts the node's replica as a voter. A replica from an old disk may only believe that it
     * is a voter.
     */
    private static void awaitVoter(OneThreadCluster cluster, int node) {
        cluster.runUntil(
                () -> {
                    Raft raft = cluster.raft(node);
                    int leader = cluster.leaderOf(0);
                    return raft != null
                            && leader != 0
                            && cluster.raft(leader).configuration().voters().contains(raft.id())
                            && !cluster.raft(leader).isChanging();
                },
                10_000,
                "node " + node + " votes again");
    }

    /** The transaction begins before the node has learned that its incarnation is too low. */
    @Test
    void aNodeWithANewDiskServesItsFirstTransaction() {
        OneThreadCluster cluster = onePartition(21);
        for (int round = 0; round < 4; round++) {
            String text = TextClient.set("k" + round, 0, "v") + "\r\n";
            assertThat(cluster.client(3).ask("append ringleader:transaction 0 0 " + text.length() + "\r\n" + text))
                    .isEqualTo(OK);
            cluster.restartEmpty(3);
        }
    }

    /**
     * Suppose a node with a new disk dies before the disk has its new incarnation. If the next process used the same
     * incarnation, the partition would take its first write for a repeated one.
     */
    @Tag("long")
    @Test
    void noTwoProcessesOfANodeHaveTheSameIncarnation() {
        for (int seed = 1; seed <= 20; seed++) {
            OneThreadCluster cluster = onePartition(seed);
            cluster.restartEmpty(3);
            cluster.runMillis(5_000);
            cluster.diskDelay(3, 10_000_000_000L);
            for (int start = 0; start < 3; start++) {
                cluster.crash(3);
                cluster.start(3);
                cluster.set(3, "k" + start, "v");
                assertThat(cluster.client(1).value("k" + start)).isEqualTo("v");
            }
        }
    }

    /**
     * Suppose nodes A and B have an acknowledged write, B loses its disk, and only B and C are left: then B must not
     * vote for C.
     */
    @Tag("long")
    @Test
    void aWipedNodeNeverHelpsToElectAnOutdatedLeader() {
        for (int seed = 1; seed <= 30; seed++) {
            OneThreadCluster cluster = onePartition(seed);
            int a = cluster.leaderOf(0);
            int b = after(a);
            int c = after(b);
            cluster.crash(c);
            cluster.set(a, "kept", "v" + seed);
            cluster.crash(a);
            cluster.restartEmpty(b);
            cluster.start(c);
            cluster.runMillis(WHILE_MILLIS);
            assertThat(cluster.leaderOf(0)).as("seed %s", seed).isZero();
            assertThat(standing(cluster, b)).isEqualTo("learner");
            cluster.start(a);
            cluster.awaitLeaders();
            assertThat(cluster.client(c).value("kept")).as("seed %s", seed).isEqualTo("v" + seed);
            cluster.awaitEqualReplicas();
            awaitVoter(cluster, b);
        }
    }

    @Tag("check")
    @Test
    void aSurvivorIsNotOutvotedByTwoWipedNodes() {
        for (int seed = 80; seed < 90; seed++) {
            OneThreadCluster cluster = onePartition(seed);
            int survivor = cluster.leaderOf(0);
            int b = after(survivor);
            int c = after(b);
            cluster.set(survivor, "kept", "v");
            cluster.runMillis(200);
            cluster.nodes().forEach(cluster::crash);
            MemoryDisk lost = cluster.wipe(b);
            cluster.wipe(c);
            cluster.start(b);
            cluster.start(c);
            cluster.runMillis(WHILE_MILLIS);
            assertThat(List.of(standing(cluster, b), standing(cluster, c))).containsExactly("none", "none");
            cluster.start(survivor);
            cluster.runMillis(WHILE_MILLIS);
            assertThat(List.of(standing(cluster, b), standing(cluster, c))).containsExactly("learner", "learner");
            assertThat(cluster.leaderOf(0)).as("seed %s", seed).isZero();
            assertThat(cluster.client(c).ask("get kept")).startsWith("SERVER_ERROR");
            // The old disk was only not mounted, and still has all data of the node.
            cluster.crash(b);
            cluster.replaceDisk(b, lost);
            cluster.start(b);
            cluster.awaitLeaders();
            assertThat(cluster.client(c).value("kept")).isEqualTo("v");
            awaitVoter(cluster, c);
        }
    }

    @Tag("check")
    @Test
    void aReplacedDiskThatComesBackDoesNotVote() {
        for (int seed = 90; seed < 100; seed++) {
            OneThreadCluster cluster = onePartition(seed);
            int b = after(cluster.leaderOf(0));
            MemoryDisk old = cluster.restartEmpty(b);
            awaitVoter(cluster, b);
            int leader = cluster.leaderOf(0);
            cluster.set(leader, "kept", "v");
            cluster.crash(b);
            cluster.replaceDisk(b, old);
            int other = cluster.otherThan(b, leader);
            cluster.crash(other);
            cluster.start(b);
            cluster.runMillis(WHILE_MILLIS);
            assertThat(cluster.leaderOf(0))
                    .as("without its new disk there is no majority, seed %s", seed)
                    .isZero();
            cluster.start(other);
            cluster.awaitLeaders();
            awaitVoter(cluster, b);
            cluster.crash(other);
            cluster.awaitLeaders();
            assertThat(cluster.client(b).value("kept")).isEqualTo("v");
        }
    }

    /** The node's store cannot serve any client before the snapshot is loaded. */
    @Test
    void noLeadershipGoesToAReplicaThatLoadsItsSnapshot() {
        OneThreadCluster cluster = onePartition(140);
        int preferred = cluster.config().buildRing().preferredLeader(0);
        cluster.kill(preferred);
        cluster.awaitLeaders();
        write(cluster, after(preferred), "a");
        write(cluster, after(preferred), "b");
        cluster.runMillis(1_000);
        cluster.start(preferred);
        long before = cluster.raft(preferred).snapshot().index();
        cluster.runUntil(
                () -> cluster.raft(preferred).snapshot().index() > before, 5_000, "the node has received a snapshot");
        cluster.stallLoop(preferred, "snapshot", 20_000);
        long untilMillis = cluster.nowMillis() + 20_000;
        while (cluster.nowMillis() < untilMillis) {
            long millis = cluster.millisOf(() -> cluster.set(after(preferred), "k", "v"));
            assertThat(millis).isLessThan(100);
            cluster.runMillis(100);
        }
    }

    private static void write(OneThreadCluster cluster, int node, String prefix) {
        TextClient client = cluster.client(node);
        for (int i = 0; i < 40; i++) {
            assertThat(client.ask(TextClient.set(prefix + i, 0, "v".repeat(1_000))))
                    .isEqualTo(OK);
        }
        client.close();
    }

    /** Each node crashes after some changes of its disk, perhaps before the nodes are connected. */
    @Tag("check")
    @Test
    void aNewClusterGetsOverACrashAtEveryChangeOfADisk() {
        for (int change = 1; change <= 40; change++) {
            OneThreadCluster cluster = new OneThreadCluster(200 + change, options -> options.partitions = 2);
            for (int id : cluster.nodes()) {
                cluster.start(id);
                cluster.crashAtChange(id, change + id - 1L);
            }
            cluster.runMillis(2_000);
            cluster.nodes().forEach(id -> cluster.disk(id).losePowerAfter(Long.MAX_VALUE / 2));
            cluster.start().awaitLeaders();
            cluster.set(1, "a", "v");
            cluster.awaitEqualReplicas();
            for (int id : cluster.nodes()) {
                awaitVoter(cluster, id);
            }
        }
    }

    @Tag("long")
    @Test
    void aWipedNodeGetsOverACrashAtEveryChangeOfItsDisk() {
        for (int change = 1; change <= 30; change++) {
            OneThreadCluster cluster = onePartition(300 + change);
            int leader = cluster.leaderOf(0);
            cluster.set(leader, "kept", "v");
            int b = after(leader);
            cluster.restartEmpty(b);
            cluster.crashAtChange(b, change);
            cluster.runMillis(1_000);
            cluster.disk(b).losePowerAfter(Long.MAX_VALUE / 2);
            cluster.start();
            awaitVoter(cluster, b);
            cluster.crash(after(b));
            cluster.awaitLeaders();
            assertThat(cluster.client(b).value("kept")).isEqualTo("v");
        }
    }
}
