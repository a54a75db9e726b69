package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.SteadyWriter;
import io.ringleader.raft.Progress;
import io.ringleader.raft.Raft;
import io.ringleader.raft.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A partition serves as long as a majority of its voters is healthy and connected, even if the faults never end. */
@Tag("long")
class ConnectedMajorityTest {
    private static final long ELECTION_MILLIS = 500;
    private static final long FOR_EVER_MILLIS = 3_600_000;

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
    }

    /** Each item that expires makes the leader append an entry, even while it holds back the writes of clients. */
    @Test
    void aLeaderWhoseDiskHangsIsReplacedWhileItemsExpire() {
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
    }

    /** All votes take equally long, and longer than the longest election timeout. */
    @Test
    void aLeaderWhoseDiskHangsIsReplacedIfAllSyncsAreEquallySlow() {
        for (long seed = 1; seed <= 2; seed++) {
            OneThreadCluster cluster = settled(seed, options -> {
                options.partitions = 2;
                options.commandTimeoutMillis = 15_000; // with such disks, a write takes up to 5 s even without a fault
            });
            assertThatAHangingLeaderIsReplaced(cluster, 1_200, 0);
        }
    }

    /** Such a leader still commits entries, but answers no client. */
    @Test
    void aLeaderWhoseStoreLoopHangsIsReplaced() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 2);
        int hanging = cluster.leaderOf(0);
        List<Integer> others =
                cluster.nodes().stream().filter(node -> node != hanging).toList();
        List<SteadyWriter> writers = writers(cluster, others, 20);
        cluster.stallLoop(hanging, "store", FOR_EVER_MILLIS);
        cluster.runMillis(40_000);
        assertServed(writers, 12 * ELECTION_MILLIS);
        assertThat(cluster.leaderOf(0)).isNotIn(0, hanging);
    }

    /** The leader commits entries with the follower that has the whole log, but cannot apply them. */
    @Test
    void aRestartedLeaderThatCannotReadItsLogIsReplaced() {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = 1;
            options.reluctant = List.of(2, 3);
        });
        cluster.set(1, "key", "v");
        cluster.nodes().forEach(cluster::kill);
        cluster.start(1);
        cluster.stallLoop(1, "read", FOR_EVER_MILLIS);
        cluster.start();
        List<SteadyWriter> writers = writers(cluster, List.of(2, 3), 100);
        cluster.runMillis(20_000);
        assertServed(writers, 14 * ELECTION_MILLIS);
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
        // The vote of the candidate, the other vote, the first entry and the write each wait for up to three syncs.
        assertServed(writers, 10 * ELECTION_MILLIS + 15 * syncMillis);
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
    }

    /** The two slow disks are nearly always busy with other partitions when a request for a vote arrives. */
    @Test
    void twoVotersWithBusySlowDisksElectALeader() {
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
    }

    /** A vote waits for two syncs, because the disk is busy with other partitions. */
    @Test
    void aCandidateWaitsForAVoteThatTakesLongerThanTenTimeouts() {
        OneThreadCluster cluster = twoVotersWithSyncsOf(2_500, 4);
        List<SteadyWriter> writers =
                writers(cluster, cluster.nodes().stream().filter(cluster::isUp).toList(), 20);
        cluster.runMillis(150_000);
        assertServed(writers, 35 * 300 + 15 * 2_500);
    }

    /** Both voters campaign before the request of the other voter arrives, and would do so in every term. */
    @Test
    void candidatesWithSlowDisksDoNotSplitTheVotesForEver() {
        for (long seed = 1; seed <= 12; seed++) {
            OneThreadCluster cluster = settled(seed, options -> {
                options.nodes = options.replicas = 4;
                options.partitions = 1;
                options.electionTimeoutMillis = 300;
            });
            int longest = cluster.leaderOf(0);
            List<Integer> others =
                    cluster.nodes().stream().filter(node -> node != longest).toList();
            cluster.isolate(longest);
            cluster.client(longest).sendOnly("set key 0 0 1 noreply\r\nv\r\n");
            cluster.runMillis(50);
            cluster.nodes().forEach(cluster::kill);
            cluster.heal();
            List.of(longest, others.get(1)).forEach(node -> cut(cluster, node, others.get(0)));
            cluster.start();
            cluster.nodes().forEach(node -> cluster.syncDelay(node, 2_100));
            cluster.runUntil(() -> cluster.leaderOf(0) != 0, 35 * 300 + 30 * 2_100, "a voter leads");
        }
    }

    /** Under every leader, some entries need more than 20 timeouts. */
    @Test
    void leadersStopSteppingDownWhileAllDisksStaySlow() {
        OneThreadCluster cluster = twoVotersWithSyncsOf(2_300, 2);
        int node = cluster.nodes().stream().filter(cluster::isUp).findFirst().orElseThrow();
        cluster.runMillis(150_000);
        List<Long> terms = cluster.rafts(node).values().stream().map(Raft::term).toList();
        cluster.runMillis(150_000);
        assertThat(cluster.rafts(node).values()).map(Raft::term).isEqualTo(terms);
    }

    /** Returns a cluster with an election timeout of 300 ms, with busy clients, and with a leader that has just died. */
    private static OneThreadCluster twoVotersWithSyncsOf(long syncMillis, int partitions) {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = partitions;
            options.electionTimeoutMillis = 300;
            options.commandTimeoutMillis = 60_000;
            options.snapshotLogBytes = 4_096;
        });
        int leader = cluster.leaderOf(0);
        List<Integer> others =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        others.forEach(node -> cluster.syncDelay(node, syncMillis));
        writers(cluster, others, 20);
        cluster.runMillis(10_000);
        cluster.kill(leader);
        return cluster;
    }

    /** The leader can commit nothing meanwhile, and steps down several times. */
    @Test
    void aVoterThatIsNeededForTheMajorityReceivesASnapshotThatTakesMinutes() {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = 1;
            options.snapshotLogBytes = 4_096;
            options.snapshotChunkBytes = 512;
        });
        int leader = cluster.leaderOf(0);
        int lagging = cluster.otherThan(leader);
        cluster.kill(lagging);
        OneThreadCluster.setKeys(cluster.client(leader), 500, i -> "v".repeat(1_000));
        cluster.kill(cluster.otherThan(leader, lagging));
        cluster.diskDelay(lagging, 200_000_000);
        cluster.start(lagging);
        new SteadyWriter(cluster, leader, 0, 20);
        long lastIndex = cluster.raft(leader).lastIndex();
        cluster.runUntil(() -> cluster.raft(leader).commitIndex() > lastIndex, 300_000, "the leader commits");
    }

    /** The two voters with the whole log take turns as leaders, and each sends its own snapshot. */
    @Test
    void aVoterThatIsNeededForTheMajorityReceivesASnapshotFromChangingLeaders() {
        OneThreadCluster cluster = settled(1, options -> {
            options.nodes = options.replicas = 5;
            options.partitions = 1;
            options.snapshotLogBytes = 4_096;
            options.snapshotChunkBytes = 512;
        });
        int leader = cluster.leaderOf(0);
        List<Integer> others =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        int lagging = others.get(0);
        cluster.kill(lagging);
        OneThreadCluster.setKeys(cluster.client(leader), 200, i -> "v".repeat(1_000));
        cluster.probe(leader).takeSnapshot(0);
        cluster.runMillis(1_000);
        others.subList(1, 3).forEach(cluster::kill);
        cluster.diskDelay(lagging, 200_000_000);
        cluster.start(lagging);
        new SteadyWriter(cluster, leader, 0, 20);
        long lastIndex = cluster.raft(leader).lastIndex();
        cluster.runUntil(() -> cluster.raft(leader).commitIndex() > lastIndex, 300_000, "a leader commits");
    }

    /** Only this candidate has the whole log. Its vote took long, but the disk of the other voter is fast. */
    @Test
    void aCandidateWhoseDiskHasHungCampaignsAgainSoon() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 1);
        int leader = cluster.leaderOf(0);
        int candidate = cluster.otherThan(leader);
        int other = cluster.otherThan(leader, candidate);
        cut(cluster, leader, other);
        cluster.set(leader, "key", "v");
        cluster.runMillis(1_000);
        cluster.stallDisk(candidate, FOR_EVER_MILLIS);
        cluster.kill(leader);
        cluster.runUntil(() -> cluster.raft(candidate).role() == Role.CANDIDATE, 5_000, "the voter campaigns");
        cluster.runMillis(20 * ELECTION_MILLIS);
        // The request for the vote gets lost, but the voter is still connected when the candidate's disk answers.
        cut(cluster, candidate, other);
        cluster.stallDisk(candidate, 0);
        cluster.runMillis(100);
        cluster.kill(other);
        cluster.world().mendAllLinks();
        cluster.start(other);
        cluster.runUntil(() -> cluster.leaderOf(0) == candidate, 10 * ELECTION_MILLIS, "the candidate leads");
    }

    /** The leader sends old entries one message at a time, so each message costs a sync. */
    @Test
    void aVoterThatIsNeededForTheMajorityGetsOldEntriesInLargeMessages() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 1);
        int leader = cluster.leaderOf(0);
        int lagging = cluster.otherThan(leader);
        cluster.kill(lagging);
        OneThreadCluster.setKeys(cluster.client(leader), 500, i -> "v".repeat(1_000));
        cluster.kill(cluster.otherThan(leader, lagging));
        cluster.start(lagging);
        cluster.syncDelay(lagging, 300);
        List<SteadyWriter> writers = writers(cluster, List.of(leader), 20);
        cluster.runMillis(15_000);
        assertServed(writers, 10 * ELECTION_MILLIS + 15 * 300);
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

    /** Only the voter with the fast disk can win, because its log is longer. The other vote takes four timeouts. */
    @Test
    void aCandidateWithAFastDiskWaitsForAVoterWithASlowDisk() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 1);
        int leader = cluster.leaderOf(0);
        int fast = cluster.otherThan(leader);
        int slow = cluster.otherThan(leader, fast);
        cut(cluster, leader, slow);
        cluster.set(leader, "key", "v");
        cluster.syncDelay(slow, 4 * ELECTION_MILLIS);
        cluster.kill(leader);
        cluster.runUntil(() -> cluster.leaderOf(0) == fast, 20 * ELECTION_MILLIS, "the fast node leads");
    }

    /** The leader is healthy, and a majority answers its heartbeats. But one of these three voters stores nothing. */
    @Test
    void aLeaderThatNeedsAHangingDiskForItsMajorityStepsDown() {
        OneThreadCluster cluster = settled(1, options -> {
            options.nodes = options.replicas = 5;
            options.partitions = 1;
        });
        int leader = cluster.leaderOf(0);
        List<Integer> others =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        cluster.stallDisk(others.get(0), FOR_EVER_MILLIS);
        others.subList(2, 4).forEach(node -> cut(cluster, leader, node));
        List<SteadyWriter> writers = writers(cluster, others.subList(1, 4), 100);
        cluster.runMillis(30_000);
        assertServed(writers, 10 * ELECTION_MILLIS);
    }

    @Test
    void aLeaderStaysAndAnswersReadsWhileAllDisksHang() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 1);
        int leader = cluster.leaderOf(0);
        long term = cluster.raft(leader).term();
        cluster.set(leader, "key", "v");
        cluster.nodes().forEach(node -> cluster.stallDisk(node, 30_000));
        cluster.client(leader).sendOnly("set other 0 0 1 noreply\r\nv\r\n");
        cluster.runMillis(25_000);
        assertThat(cluster.client(leader).value("key")).isEqualTo("v");
        cluster.runMillis(10_000);
        cluster.set(leader, "key", "w");
        assertThat(cluster.raft(leader).term()).isEqualTo(term);
    }

    /** The preferred leaders reach only node 1, so they could not win the election after a transfer. */
    @Test
    void theCentreOfAStarKeepsItsLeaderships() {
        OneThreadCluster cluster = settled(1, options -> options.nodes = options.replicas = 5);
        IntStream.rangeClosed(2, 5)
                .forEach(one -> IntStream.rangeClosed(one + 1, 5).forEach(other -> cut(cluster, one, other)));
        cluster.runMillis(10 * ELECTION_MILLIS);
        List<SteadyWriter> writers = writers(cluster, List.of(1), 100);
        cluster.runMillis(30_000);
        assertServed(writers, ELECTION_MILLIS / 2);
    }

    @Test
    void aNodeWithLeadsFalseLeadsOnlyWhileNoOtherVoterCan() {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = 8;
            options.reluctant = List.of(1);
        });
        for (int partition = 0; partition < 8; partition++) {
            List<Integer> replicas = cluster.config().buildRing().replicas(partition);
            assertThat(cluster.leaderOf(partition)).isEqualTo(replicas.get(replicas.get(0) == 1 ? 1 : 0));
        }
        cut(cluster, 2, 3);
        int led = cluster.ledBy(2).get(0);
        cluster.set(2, cluster.keyOf(led, 0), "only on nodes 1 and 2");
        cluster.kill(2);
        cluster.runUntil(() -> cluster.leaderOf(led) == 1, 10 * ELECTION_MILLIS, "node 1 leads");
        cluster.runUntil(() -> cluster.ledBy(3).size() == 8, 10 * ELECTION_MILLIS, "node 3 leads all partitions");
    }

    @Test
    void clientsDoNotWaitForTransfersToAPreferredNodeWithASlowDisk() {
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
    }

    /** The leader reaches only one other voter, so each write needs its slow disk. */
    @Test
    void aLeaderWithASlowDiskGivesWayToANodeWithLeadsFalse() {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = 1;
            options.reluctant = List.of(2, 3);
        });
        cut(cluster, 1, 3);
        cluster.syncDelay(1, 3 * ELECTION_MILLIS);
        List<SteadyWriter> writers = writers(cluster, List.of(2, 3), 20);
        cluster.runMillis(10 * ELECTION_MILLIS);
        writers.forEach(SteadyWriter::reset);
        cluster.runMillis(30_000);
        assertServed(writers, ELECTION_MILLIS);
    }

    /** The voter that ranks highest stores each proof too late. */
    @Test
    void aLeaderWithASlowDiskGivesWayToAnotherVoterIfTheBestVoterIsLate() {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = 1;
            options.reluctant = List.of(3);
        });
        int leader = cluster.leaderOf(0);
        cluster.syncDelay(leader, 800);
        cluster.syncDelay(cluster.otherThan(leader, 3), ELECTION_MILLIS / 2);
        writers(cluster, List.of(3), 100);
        cluster.runUntil(() -> cluster.leaderOf(0) == 3, 20 * ELECTION_MILLIS, "node 3 leads");
    }

    /** No single sync takes two election timeouts, but each write waits for two syncs of the leader. */
    @Test
    void aLeaderGivesWayIfItsWritesQueueForItsDisk() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 1);
        int leader = cluster.leaderOf(0);
        int far = cluster.otherThan(leader);
        cut(cluster, leader, far);
        cluster.syncDelay(leader, 800);
        List<SteadyWriter> writers = writers(cluster, List.of(far, cluster.otherThan(leader, far)), 20);
        cluster.runMillis(10 * ELECTION_MILLIS);
        writers.forEach(SteadyWriter::reset);
        cluster.runMillis(30_000);
        assertServed(writers, ELECTION_MILLIS);
    }

    /** The leader keeps sending a snapshot that never arrives, so the voter looks as if it were catching up. */
    @Test
    void aLeaderWithASlowDiskDoesNotWaitForAnUnreachableVoterToCatchUp() {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = 1;
            options.snapshotLogBytes = 4_096;
        });
        int leader = cluster.leaderOf(0);
        int far = cluster.otherThan(leader);
        cluster.kill(far);
        OneThreadCluster.setKeys(cluster.client(leader), 500, i -> "v".repeat(1_000));
        cluster.start(far);
        cluster.runUntil(
                () -> cluster.raft(leader).followers().stream()
                        .anyMatch(each -> each.sync() == Progress.State.SNAPSHOT),
                5_000,
                "the leader sends a snapshot");
        cut(cluster, leader, far);
        cluster.syncDelay(leader, 3 * ELECTION_MILLIS);
        new SteadyWriter(cluster, leader, 0, 20);
        cluster.runUntil(() -> cluster.leaderOf(0) != leader, 10 * ELECTION_MILLIS, "the leader gives way");
    }

    /** A transfer would fail: the leader takes writes again before the vote of its successor is on disk. */
    @Test
    void aNodeWithLeadsFalseStaysLeaderWhileAllDisksAreSlow() {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = 1;
            options.reluctant = List.of(1);
        });
        cluster.probe(cluster.leaderOf(0)).transferLeadership(0, 1);
        cluster.runUntil(() -> cluster.leaderOf(0) == 1, ELECTION_MILLIS, "node 1 leads");
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 700));
        long term = cluster.rafts(1).get(0).term();
        writers(cluster, cluster.nodes(), 20);
        cluster.runMillis(60_000);
        assertThat(cluster.rafts(1).get(0).term()).isEqualTo(term);
    }

    /** Otherwise entries that the leader repeats in the rhythm of the syncs would never arrive. */
    @Test
    void aFollowerTakesEntriesLateInASlowSync() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 2);
        int follower = cluster.nodes().stream()
                .filter(node -> cluster.ledBy(node).isEmpty())
                .findFirst()
                .orElseThrow();
        int leader = cluster.leaderOf(1);
        cluster.syncDelay(follower, 8 * ELECTION_MILLIS);
        cluster.set(leader, cluster.keyOf(0, 0), "begins the sync");
        cluster.runMillis(5 * ELECTION_MILLIS);
        cluster.set(leader, cluster.keyOf(1, 0), "late");
        assertThat(cluster.rafts(follower).get(1).lastIndex())
                .isEqualTo(cluster.rafts(leader).get(1).lastIndex());
    }

    @Test
    void clientsOfAFollowerWhoseStoreLoopHangsReadAtTheLeader() {
        OneThreadCluster cluster = settled(1, options -> options.partitions = 1);
        int follower = cluster.followerOf(0);
        cluster.stallLoop(follower, "store", FOR_EVER_MILLIS);
        cluster.set(cluster.leaderOf(0), "key", "v");
        cluster.runMillis(12 * ELECTION_MILLIS);
        long askedMillis = cluster.nowMillis();
        assertThat(cluster.client(follower).value("key")).isEqualTo("v");
        assertThat(cluster.nowMillis() - askedMillis).isLessThan(ELECTION_MILLIS);
    }

    /** Nodes 2 and 4 cannot reach nodes 1 and 3. Node 5 reaches all nodes, but has no replica of some partitions. */
    @Test
    void aNodeWithoutAReplicaRelaysCommandsToTheLeader() {
        OneThreadCluster cluster = settled(1, options -> {
            options.nodes = 5;
            options.partitions = 16;
        });
        List<SteadyWriter> writers = writers(cluster, cluster.nodes(), 200);
        cluster.runMillis(1_000);
        List.of(2, 4).forEach(one -> List.of(1, 3).forEach(other -> cut(cluster, one, other)));
        cluster.runMillis(12_000);
        assertServed(writers, 10 * ELECTION_MILLIS);
    }

    /** The router repeats each write before its result arrives, so the relay must return late results. */
    @Test
    void aRelayedWriteSucceedsEvenIfItTakesLongerThanSeveralAttempts() {
        OneThreadCluster cluster = settled(1, options -> {
            options.partitions = 1;
            options.commandTimeoutMillis = 30_000;
        });
        int far = cluster.otherThan(cluster.leaderOf(0));
        cut(cluster, cluster.leaderOf(0), far);
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 2_000));
        List<SteadyWriter> writers = writers(cluster, cluster.nodes(), 20);
        cluster.runMillis(40_000);
        assertServed(writers, 10 * ELECTION_MILLIS + 5 * 2_000);
    }

    /** The links form a chain: two nodes without a replica, the two followers, and the leader. */
    @Test
    void aCommandPassesThreeRelaysOnItsWayToTheLeader() {
        OneThreadCluster cluster = settled(1, options -> {
            options.nodes = 5;
            options.partitions = 1;
        });
        List<Integer> chain = new ArrayList<>(cluster.config().buildRing().replicas(0));
        cluster.nodes().stream().filter(node -> !chain.contains(node)).forEach(chain::add);
        assertThat(cluster.leaderOf(0)).isEqualTo(chain.get(0));
        List<SteadyWriter> writers = writers(cluster, cluster.nodes(), 1);
        for (int i = 0; i < 5; i++) {
            for (int j = i + 2; j < 5; j++) {
                cut(cluster, chain.get(i), chain.get(j));
            }
        }
        cluster.runMillis(10 * ELECTION_MILLIS);
        assertServed(writers, 6 * ELECTION_MILLIS);
        writers.forEach(SteadyWriter::reset);
        cluster.runMillis(2_000);
        assertServed(writers, 50);
    }

    /** Two nodes reach only a hub. Of the hub's neighbours, only one follower reaches the leader. */
    @Test
    void nodesThatShareARelayDoNotDisturbEachOthersRoute() {
        for (int layout = 0; layout < 6; layout++) {
            OneThreadCluster cluster = settled(1, options -> {
                options.nodes = 5;
                options.partitions = 1;
            });
            int leader = cluster.leaderOf(0);
            List<Integer> followers =
                    new ArrayList<>(cluster.config().buildRing().replicas(0));
            followers.removeAll(List.of(leader));
            int follower = followers.get(layout % 2);
            List<Integer> far = new ArrayList<>(cluster.nodes());
            far.removeAll(List.of(leader, follower));
            cut(cluster, leader, far.remove(layout / 2));
            cut(cluster, far.get(0), far.get(1));
            far.forEach(node -> List.of(leader, follower).forEach(other -> cut(cluster, node, other)));
            List<SteadyWriter> writers = writers(cluster, far, 1);
            cluster.runMillis(10 * ELECTION_MILLIS);
            writers.forEach(SteadyWriter::reset);
            cluster.runMillis(2_000);
            assertServed(writers, 50);
        }
    }

    @Test
    void noZoneHasTheMajorityOfAPartitionWhileTheClusterGrows() {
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
    }

    private static void assertThatNoZoneHasTheMajority(OneThreadCluster cluster, int partition) {
        int leader = cluster.leaderOf(partition);
        if (leader == 0) {
            return;
        }
        List<Integer> voters = cluster.rafts(leader).get(partition).configuration().voters().stream()
                .map(ServerIds::nodeOf)
                .toList();
        for (int voter : voters) {
            assertThat(2 * voters.stream().filter(node -> node % 3 == voter % 3).count())
                    .as("twice the voters in the zone of node %d, of %s in partition %d", voter, voters, partition)
                    .isLessThanOrEqualTo(voters.size());
        }
    }

    /** The node that leaves keeps the data of some partitions, and learns nothing of the rings that add node 3. */
    @Test
    void aNewNodeFindsALeaderThatHasLeftTheRingBeforeIt() {
        OneThreadCluster cluster = settled(1, options -> {
            options.nodes = 2;
            options.replicas = 1;
            options.spares = 1;
        });
        int keeper = cluster.leaderOf(0);
        int leaver = 3 - keeper;
        String key = cluster.keyOf(cluster.ledBy(leaver).get(0), 0);
        cluster.set(keeper, key, "v");
        cut(cluster, 1, 2);
        RingRecord ring = cluster.ring();
        RingRecord alone = ring.withVersion(2).withNodes(1, List.of(cluster.member(keeper)));
        assertThat(cluster.order(keeper, alone)).isEqualTo("STORED");
        RingRecord next = ring.withVersion(3).withNodes(1, List.of(cluster.member(keeper), cluster.member(3)));
        cluster.use(3, cluster.file(next));
        cluster.start(3);
        cluster.runMillis(1_000);
        assertThat(cluster.order(keeper, next)).isEqualTo("STORED");
        cluster.runUntil(() -> cluster.ring().equals(next), 1_000, "ring 3 is on a disk");
        cluster.apply(1, 3);
        cluster.runMillis(10_000);
        assertThat(cluster.client(3).value(key)).isEqualTo("v");
    }

    /** The leader asks its snapshot loop for the same chunk again and again. */
    @Test
    void aLeaderWhoseSnapshotLoopHangsWhileItSendsASnapshotNeedsNoMoreMemory() {
        OneThreadCluster cluster = OneThreadCluster.onePartition(1);
        int leader = cluster.leaderOf(0);
        int follower = cluster.followerOf(0);
        cluster.kill(follower);
        OneThreadCluster.setKeys(cluster.client(leader), 500, i -> "v".repeat(1_000));
        cluster.stallLoop(leader, "snapshot", FOR_EVER_MILLIS);
        cluster.start(follower);
        cluster.runMillis(20_000);
        long bytes = cluster.heap(leader).bytes();
        cluster.runMillis(60_000);
        assertThat(cluster.heap(leader).bytes()).isLessThan(bytes + 4_000);
    }
}
