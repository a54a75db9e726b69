package io.ringleader.node.membership;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.SteadyWriter;
import io.ringleader.raft.Raft;
import io.ringleader.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests nodes that join and leave a simulated cluster. */
class ClusterRingTest {
    private static final long MOVED_MILLIS = 30_000;

    /** Four nodes, and a fifth node that is in no ring. */
    private static OneThreadCluster cluster(long seed, int partitions) {
        OneThreadCluster cluster = OneThreadCluster.running(seed, options -> {
            options.nodes = 4;
            options.spares = 1;
            options.partitions = partitions;
        });
        cluster.set(1, "kept", "v");
        return cluster;
    }

    private static boolean saysThatItMayBeStopped(OneThreadCluster cluster, int node) {
        return cluster.client(node).ask("stats").contains("STAT may_be_stopped 1");
    }

    private static void awaitEmpty(OneThreadCluster cluster, int node) {
        cluster.runUntil(() -> cluster.rafts(node).isEmpty(), MOVED_MILLIS, "node " + node + " has no replica");
    }

    @Test
    void aLeavingNodeMayStopOnceItHoldsNothing() {
        OneThreadCluster cluster = cluster(1, 8);
        cluster.apply(3, 1, 2, 3);
        int asked = 0;
        while (!saysThatItMayBeStopped(cluster, 4)) {
            asked++;
            cluster.runMillis(50);
        }
        assertThat(cluster.rafts(4)).isEmpty();
        assertThat(asked).as("it took a while").isGreaterThan(5);
        cluster.crash(4);
        assertThat(cluster.client(3).value("kept")).isEqualTo("v");
    }

    /**
     * No client sends commands, and the leader stays the same. So the node that has left gets no more news about the
     * leader.
     */
    @Test
    void aNodeThatHasLeftServesUntilItIsStopped() {
        OneThreadCluster cluster = cluster(14, 1);
        int leader = cluster.leaderOf(0);
        int leaving = replicaBeside(cluster, leader);
        Integer[] others =
                cluster.nodes().stream().filter(node -> node != leaving).toArray(Integer[]::new);
        cluster.apply(3, others);
        awaitEmpty(cluster, leaving);
        cluster.runMillis(10_000);
        assertThat(cluster.client(leaving).ask("version")).startsWith("VERSION ");
    }

    @Test
    void aNodeRemovedWhileItWasDownDeletesItsReplicas() {
        OneThreadCluster cluster = cluster(3, 4);
        cluster.crash(4);
        cluster.apply(3, 1, 2, 3);
        cluster.runMillis(10_000);
        cluster.start(4);
        assertThat(cluster.rafts(4)).isNotEmpty();
        awaitEmpty(cluster, 4);
        cluster.runUntil(() -> saysThatItMayBeStopped(cluster, 4), 5_000, "it may be stopped");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void aLoadFactorOfOneEvensOutARunningCluster(int zones) {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.nodes = 6;
            options.zones = zones;
            options.partitions = 16;
            options.loadFactor = 1.1;
        });
        List<String> keys =
                IntStream.range(0, 16).mapToObj(each -> cluster.keyOf(each, 99)).toList();
        keys.forEach(key -> cluster.set(1, key, key));
        assertThat(cluster.nodes()).anyMatch(node -> cluster.rafts(node).size() > 8);
        List<SteadyWriter> writers = IntStream.range(0, 16)
                .mapToObj(each -> new SteadyWriter(cluster, 1, each, 200))
                .toList();

        cluster.apply(cluster.ring().withVersion(2).withLoadFactor(1));
        cluster.awaitPlacement();

        assertThat(cluster.nodes()).allMatch(node -> cluster.rafts(node).size() == 8);
        assertThat(writers).allMatch(writer -> writer.longestWaitMillis() < 1_000);
        assertThat(keys.stream().map(cluster.client(6)::value)).isEqualTo(keys);
    }

    @Test
    void settingsShowTheReplicasOfTheRing() {
        OneThreadCluster cluster = cluster(15, 1);
        cluster.apply(4, 1, 2, 3, 4);
        cluster.awaitPlacement();
        assertThat(cluster.client(1).ask("stats settings")).contains("STAT replicas 4\r\n");
    }

    @Test
    void aNodeThatHasLeftCountsTowardsNoMajority() {
        OneThreadCluster cluster = cluster(13, 1);
        cluster.apply(3, 1, 2, 3);
        awaitEmpty(cluster, 4);
        cluster.crash(2);
        cluster.crash(3);
        cluster.runMillis(3_000);
        assertThat(cluster.isUp(4)).isTrue();
        assertThat(cluster.client(1).ask("stats")).contains("STAT nodes_reached 0\r\n", "STAT majority_reached 0\r\n");
    }

    private static Map<Integer, Long> servers(OneThreadCluster cluster, int node) {
        Map<Integer, Long> servers = new TreeMap<>();
        cluster.rafts(node).forEach((partition, raft) -> servers.put(partition, raft.id()));
        return servers;
    }

    @Test
    void aNodeKeepsItsReplicasWhenItsAddressChanges() {
        OneThreadCluster cluster = cluster(8, 4);
        Map<Integer, Long> before = servers(cluster, 2);
        cluster.kill(2);
        cluster.moveMachine(2);
        cluster.apply(3, 1, 2, 3, 4);
        cluster.awaitPlacement();
        assertThat(servers(cluster, 2)).as("replicas").isEqualTo(before).isNotEmpty();
        cluster.crash(3);
        cluster.awaitLeaders(); // in partitions where node 3 also had a replica, the replica of node 2 is needed now
        assertThat(cluster.client(2).value("kept")).isEqualTo("v");
    }

    @Test
    void aNodeKeepsOnDiskWhereTheNewestProcessesAre() {
        OneThreadCluster cluster = cluster(12, 4);
        cluster.runMillis(2_000);
        String file = new String(cluster.disk(1).content("nodes"), US_ASCII);
        assertThat(file)
                .matches("ringleader nodes, format 1\n"
                        + "(node [1-4] incarnation \\d{13} at 127.0.0.[1-4]:3100[1-4]\n){4}"
                        + "(node [2-4] has memory for \\d+ bytes of items\n){3}"
                        + "(node [2-4] has written log \\w{16} to segment \\d+ salt \\w{16} offset \\d+\n){3}"
                        + "this incarnation writes log \\w{16}\n"
                        + "this is directory \\w{16}\n"
                        + "crc32c [0-9a-f]{8}\n");
    }

    @Test
    void aNodeThatIsDownAndHasTwoAddressesCausesNoWritesToTheDisk() {
        OneThreadCluster cluster = cluster(13, 4);
        RingRecord now = cluster.ring();
        cluster.nodes().forEach(cluster::kill);
        cluster.nodes().forEach(node -> cluster.disk(node).remove("nodes"));
        cluster.moveMachine(2);
        List<RingRecord.Member> moved =
                cluster.nodes().stream().map(cluster::member).toList();
        cluster.configure(1, cluster.file(now.withVersion(now.version() + 1).withNodes(now.replicas(), moved)));
        cluster.start(1);
        cluster.start(3);
        cluster.start(4);
        cluster.awaitLeaders();
        cluster.runMillis(25_000); // until the logs stand still, and their marks are in the file
        List<String> written = new ArrayList<>();
        cluster.disk(1).faults().failWrites(access -> {
            written.add(access.path());
            return false;
        });
        cluster.runMillis(5_000);
        assertThat(written).noneMatch(path -> path.startsWith("nodes"));
    }

    /**
     * The first of two changes cannot finish, because a new node dies. So a node stays a voter, although it is in
     * neither of the two new rings.
     */
    @Tag("check")
    @Test
    void votersThatHaveLeftTheRingFindEachOtherAfterARestart() {
        for (int seed = 1; seed <= 3; seed++) {
            OneThreadCluster cluster = OneThreadCluster.withSpares(seed, 4, 1);
            cluster.apply(3, 2, 4, 5);
            cluster.crash(5);
            cluster.runMillis(15_000);
            cluster.apply(3, 2, 6, 7);
            cluster.crash(6);
            cluster.crash(7);
            int leader = cluster.leaderOf(0);
            List<Integer> others = cluster.raft(leader).configuration().lastVoters().stream()
                    .map(ServerIds::nodeOf)
                    .filter(node -> node != 2)
                    .toList();
            assertThat(others).as("voters that have left the ring").hasSize(2).doesNotContain(5, 6, 7);
            others.forEach(cluster::crash);
            others.forEach(cluster::start);
            cluster.crash(2);
            cluster.awaitLeaders();
        }
    }

    @Test
    void aLeaderMovesFewPartitionsAtATime() {
        OneThreadCluster cluster = cluster(5, 32);
        cluster.apply(3, 1, 2, 3);
        int most = 0;
        while (!cluster.rafts(4).isEmpty()) {
            for (int node : cluster.nodes()) {
                long changing = cluster.rafts(node).values().stream()
                        .filter(raft -> raft.isLeader() && raft.isChanging())
                        .count();
                most = Math.max(most, (int) changing);
            }
            cluster.runMillis(1);
        }
        assertThat(most).isBetween(1, 2);
    }

    @Test
    void aDeadNewcomerDoesNotKeepAnotherFromVoting() {
        OneThreadCluster cluster = cluster(6, 1);
        int leader = cluster.leaderOf(0);
        int one = cluster.strangerTo(0);
        cluster.apply(3, leader, one, 5);
        Raft raft = cluster.raft(leader);
        cluster.runUntil(() -> isFilled(raft, one) || isFilled(raft, 5), MOVED_MILLIS, "a newcomer is filled");
        int dead = isFilled(raft, one) ? one : 5;
        int other = one + 5 - dead;
        cluster.crash(dead);
        cluster.runUntil(
                () -> raft.configuration().voters().stream().anyMatch(voter -> ServerIds.nodeOf(voter) == other),
                MOVED_MILLIS,
                "the other votes");
    }

    /** Node 3 is dead. The ring moves some partitions to nodes 1, 3 and 4, or to 2, 3 and 4, so it still names node 3. */
    @Tag("long")
    @Test
    void noMoveWaitsForADeadNode() {
        OneThreadCluster cluster = OneThreadCluster.withSpares(11, 1, 32);
        cluster.crash(3);
        cluster.apply(3, 1, 2, 3, 4);
        Ring ring = cluster.ring().ring();
        List<Integer> moved = ring.partitionsOf(4);
        assertThat(moved).anyMatch(partition -> ring.replicas(partition).contains(3));
        awaitVotes(cluster, 4, moved);
    }

    @Test
    void aVoterThatRestartsDuringAMoveKeepsItsReplica() {
        OneThreadCluster cluster = cluster(16, 1);
        int leader = cluster.leaderOf(0);
        int other = replicaBeside(cluster, leader);
        Map<Integer, Long> before = servers(cluster, other);
        cluster.kill(other);
        cluster.runMillis(1_000);
        cluster.apply(3, leader, other, 5);
        cluster.runMillis(6_000);
        cluster.start(other);
        cluster.awaitPlacement();
        assertThat(servers(cluster, other)).isEqualTo(before);
    }

    /** The copy takes several seconds. Meanwhile, the disk of a voter that stays hangs again and again. */
    @Tag("check")
    @Test
    void hiccupsOfAVoterDoNotCancelACopy() {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.spares = 1;
            options.partitions = 1;
            options.snapshotChunkBytes = 256;
        });
        TextClient client = cluster.client(1);
        for (int i = 0; i < 100; i++) {
            client.ask(TextClient.set("k" + i, 0, "v".repeat(10_000)));
        }
        cluster.runMillis(3_000);
        cluster.apply(3, 1, 2, 4);
        int leader = cluster.leaderOf(0);
        Raft raft = cluster.raft(leader);
        cluster.runUntil(() -> isFilled(raft, 4), MOVED_MILLIS, "the copy begins");
        int hiccups = 0;
        for (int millis = 0; !raft.configuration().names(cluster.raft(4).id()); millis += 50) {
            assertThat(isFilled(raft, 4))
                    .as("the copy continues after %s ms", millis)
                    .isTrue();
            assertThat(millis).isLessThan((int) MOVED_MILLIS);
            if (millis % 1_500 == 0) {
                cluster.stallDisk(leader == 2 ? 1 : 2, 1_200);
                hiccups++;
            }
            client.send(TextClient.set("k0", 0, "w"), answer -> {});
            cluster.runMillis(50);
        }
        assertThat(hiccups).isGreaterThan(2);
    }

    /** Node 4 is dead, and the ring moves replicas of all partitions to new nodes. Some partitions had no replica on node 4. */
    @Tag("check")
    @Test
    void partitionsWithADeadVoterMoveFirst() {
        OneThreadCluster cluster = OneThreadCluster.running(2, options -> {
            options.nodes = 4;
            options.spares = 3;
            options.partitions = 48;
        });
        List<Integer> damaged = cluster.ring().ring().partitionsOf(4);
        cluster.crash(4);
        cluster.runMillis(12_000);
        cluster.apply(3, 1, 5, 6, 7);
        cluster.runMillis(3_000);
        List<Integer> moved = IntStream.range(0, 48)
                .filter(partition -> IntStream.of(5, 6, 7).anyMatch(node -> votes(cluster, node, partition)))
                .boxed()
                .toList();
        assertThat(moved).isNotEmpty().isSubsetOf(damaged);
    }

    /** The disk of the new node 4 hangs, but the node still answers. */
    @Tag("long")
    @Test
    void aNewNodeThatCannotStoreAnythingDoesNotDelayTheRefillOfALostDisk() {
        OneThreadCluster cluster = OneThreadCluster.withSpares(13, 1, 32);
        cluster.crash(3);
        cluster.wipe(3);
        cluster.apply(3, 1, 2, 3, 4);
        cluster.stallDisk(4, 10 * MOVED_MILLIS);
        cluster.runMillis(5_000);
        cluster.start(3);
        List<Integer> partitions = cluster.ring().ring().partitionsOf(3);
        awaitVotes(cluster, 3, partitions);
    }

    /**
     * A group grows to five voters, but one of the two new nodes dies, so the other new replica cannot become a voter. Meanwhile, it must not fill the disk of its
     * node.
     */
    @Tag("check")
    @Test
    void aCopyThatNobodyFillsIsGivenUpWhenTheLogIsTooLong() {
        OneThreadCluster cluster = cluster(14, 1);
        int other = cluster.strangerTo(0);
        cluster.apply(5, 1, 2, 3, 4, 5);
        cluster.runUntil(() -> lastIndex(cluster, 5) > 0, MOVED_MILLIS, "node 5 is being filled");
        cluster.stallDisk(5, 3_000);
        cluster.crash(other);
        cluster.runMillis(80_000);
        assertThat(lastIndex(cluster, 5)).isPositive();
        assertThat(votes(cluster, 5, 0)).isFalse();

        cluster.probe(5).takeSnapshot(0); // as when the log is too long
        cluster.runMillis(2_000);
        assertThat(lastIndex(cluster, 5)).isZero();
        cluster.start(other);
        cluster.awaitPlacement();
    }

    private static int replicaBeside(OneThreadCluster cluster, int leader) {
        List<Integer> replicas = cluster.config().buildRing().replicas(0);
        return replicas.get(replicas.get(0) == leader ? 1 : 0);
    }

    private static long lastIndex(OneThreadCluster cluster, int node) {
        Raft raft = cluster.raft(node);
        return raft == null ? 0 : raft.lastIndex();
    }

    private static void awaitVotes(OneThreadCluster cluster, int node, List<Integer> partitions) {
        String what = "node " + node + " votes in partitions " + partitions;
        cluster.runUntil(() -> partitions.stream().allMatch(each -> votes(cluster, node, each)), MOVED_MILLIS, what);
    }

    private static boolean votes(OneThreadCluster cluster, int node, int partition) {
        Raft raft = cluster.rafts(node).get(partition);
        return raft != null && raft.isVoter();
    }

    /** A node with a wrong clock answers, but leads no partition. */
    @Tag("check")
    @Test
    void partitionsAreServedEvenIfANodeThatStaysMayNotLead() {
        OneThreadCluster cluster = OneThreadCluster.running(7, options -> {
            options.nodes = 5;
            options.replicas = 5;
            options.partitions = 16;
        });
        cluster.skew(3, 60_000);
        cluster.runMillis(3_000);
        cluster.apply(2, 1, 2, 3, 4, 5);
        cluster.awaitPlacement();
    }

    /** Each partition has only one replica. So a node with a wrong clock must lead its partitions, too. */
    @Test
    void theOnlyReplicaMovesEvenToANodeThatShouldNotLead() {
        OneThreadCluster cluster = OneThreadCluster.running(8, options -> {
            options.nodes = 4;
            options.replicas = 1;
            options.partitions = 16;
        });
        cluster.skew(3, 60_000);
        cluster.runMillis(3_000);
        cluster.apply(1, 2, 3, 4);
        cluster.awaitPlacement();
    }

    @Test
    void aNewcomerThatWasAwayGoesOnWithTheReplicaThatItHas() {
        OneThreadCluster cluster = cluster(9, 1);
        int leader = cluster.leaderOf(0);
        int other = cluster.followerOf(0);
        cluster.apply(3, leader, other, 5);
        Raft raft = cluster.raft(leader);
        cluster.runUntil(() -> isFilled(raft, 5), MOVED_MILLIS, "the newcomer is being filled");
        long server = cluster.raft(5).id();
        cluster.crash(5);
        cluster.runMillis(10_000);
        cluster.start(5);
        cluster.awaitPlacement();
        assertThat(cluster.raft(5).id()).isEqualTo(server);
    }

    @Test
    void movingPartitionsAreNotCountedAsLeaderless() {
        OneThreadCluster cluster = cluster(10, 8);
        cluster.apply(3, 1, 2, 3);
        while (!cluster.rafts(4).isEmpty()) {
            assertThat(cluster.client(4).ask("stats")).contains("STAT partitions_without_leader 0");
            cluster.runMillis(20);
        }
    }

    private static boolean isFilled(Raft leader, int node) {
        return leader.followers().stream().anyMatch(follower -> ServerIds.nodeOf(follower.server()) == node)
                && leader.configuration().voters().stream().noneMatch(voter -> ServerIds.nodeOf(voter) == node);
    }

    /** Raft counts a voter as alive for an election timeout after its last answer. */
    @Tag("long")
    @Test
    void aGroupDoesNotShrinkToVotersWhoseProcessesHaveJustEnded() {
        int tried = 0;
        for (int millis = 0; millis < 1_000; millis += 100) {
            OneThreadCluster five = OneThreadCluster.running(1, options -> {
                options.nodes = 5;
                options.replicas = 5;
                options.partitions = 1;
            });
            five.runMillis(10_000 + millis);
            five.apply(3, 1, 2, 3, 4, 5);
            int leader = five.leaderOf(0);
            if (five.raft(leader).configuration().lastVoters().size() == 5) {
                tried++;
                five.ring().ring().replicas(0).stream()
                        .filter(node -> node != leader)
                        .limit(2)
                        .forEach(five::kill);
                five.runMillis(3_000);
                five.set(leader, "key", "value");
            }
        }
        assertThat(tried).isGreaterThan(5);
    }

    @Test
    void aGroupOnItsWayToOneNewNodeSurvivesTheLossOfItsLeader() {
        OneThreadCluster cluster = cluster(1, 1);
        List<Integer> voters = cluster.ring().ring().replicas(0);
        int target = cluster.nodes().stream()
                .filter(node -> !voters.contains(node))
                .findFirst()
                .orElseThrow();
        cluster.kill(target);
        cluster.apply(1, target);
        cluster.runMillis(3_000);

        cluster.crash(cluster.leaderOf(0));
        cluster.start(target);
        cluster.runUntil(() -> cluster.leaderOf(0) == target, MOVED_MILLIS, "the new node leads");
        assertThat(cluster.client(target).value("kept")).isEqualTo("v");
    }

    /** The leader removes the learners one by one, when each announces its replica. */
    @Test
    void aSingleVoterMayCancelItsGrowthWhileALearnerHangs() {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.replicas = 1;
            options.partitions = 1;
        });
        int leader = cluster.leaderOf(0);
        int slow = leader % 3 + 1;
        cluster.set(leader, "k", "v");
        cluster.kill(slow % 3 + 1); // so that this node announces its replica between two rounds of the leader
        cluster.start(slow % 3 + 1);
        cluster.runMillis(1_000);
        cluster.apply(3, 1, 2, 3);
        cluster.runUntil(() -> cluster.raft(leader).followers().size() == 2, 5_000, "two learners are filled");
        cluster.pause(slow, 3_000);
        cluster.apply(1, 1, 2, 3);
        cluster.awaitPlacement();
        assertThat(cluster.client(leader).value("k")).isEqualTo("v");
    }
}
