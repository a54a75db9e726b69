package io.ringleader.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.recover.Recovery;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ClusterRecord;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.net.peer.LogEnd;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Raft;
import io.ringleader.storage.ClusterFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk of node 3 is reverted to a snapshot that was taken while the node ran. */
class RevertedMachineTest {
    private OneThreadCluster cluster;
    private MemoryDisk snapshot;

    private void takeSnapshot(OneThreadCluster running) {
        cluster = running;
        cluster.set(1, "key", "old");
        cluster.runMillis(500);
        snapshot = cluster.disk(3).copy(1);
    }

    private void revert() {
        cluster.kill(3);
        cluster.replaceDisk(3, snapshot);
    }

    private void restart(int node) {
        cluster.kill(node);
        cluster.start(node);
        cluster.runMillis(3_000);
    }

    /** Node 2 sees the log of node 3 grow after the snapshot. Then only nodes 1 and 3 store a write, and both stop. */
    private void writeWithoutNode2() {
        cluster.set(1, "key", "later");
        cluster.runMillis(1_500);
        cluster.stop(2);
        cluster.runMillis(3_000);
        cluster.set(1, "key", "new");
        cluster.kill(1);
        revert();
    }

    private boolean isReverted(int node) {
        return cluster.stats(node, "stats raft").containsKey("0:reverted");
    }

    private void requireAllIsWell() {
        cluster.runMillis(5_000);
        cluster.awaitPlacement();
        cluster.awaitEqualReplicas();
        assertThat(isReverted(3)).isFalse();
        assertThat(cluster.client(3).ask("get key")).contains("new");
    }

    @Test
    void theOtherNodesFillItAgain() {
        takeSnapshot(OneThreadCluster.onePartition(1));
        long server = cluster.raft(3).id();
        cluster.set(3, "key", "new");
        cluster.runMillis(100);
        revert();
        cluster.start(3);
        requireAllIsWell();
        assertThat(cluster.raft(3).id()).isNotEqualTo(server);
    }

    /** Its own starts must not hide the loss, although each start begins a new segment of the log. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void itElectsNoLeaderThatLacksAcknowledgedWrites(int startsAlone) {
        takeSnapshot(OneThreadCluster.onePartition(2));
        writeWithoutNode2();
        cluster.start(3);
        for (int i = 0; i < startsAlone; i++) {
            restart(3);
        }
        cluster.start(2);
        cluster.runMillis(10_000);
        assertThat(cluster.leaderOf(0)).isZero();
        cluster.start(1);
        requireAllIsWell();
    }

    @Test
    void itIsNoticedAgainIfTheOperatorTriesTheSnapshotASecondTime() {
        takeSnapshot(OneThreadCluster.onePartition(8));
        MemoryDisk second = snapshot.copy(2);
        writeWithoutNode2();
        cluster.start(2);
        cluster.start(3);
        cluster.runMillis(3_000);
        snapshot = second;
        revert();
        cluster.start(3);
        cluster.runMillis(10_000);
        assertThat(cluster.leaderOf(0)).isZero();
    }

    @Test
    void itKeepsItsDataAndStaysWithoutAVoteAfterARestart() {
        takeSnapshot(OneThreadCluster.onePartition(3));
        long lastIndex = cluster.raft(3).lastIndex();
        writeWithoutNode2();
        cluster.start(2);
        cluster.start(3);
        cluster.runMillis(3_000);
        restart(3);
        cluster.runMillis(10_000);
        assertThat(cluster.leaderOf(0)).isZero();
        assertThat(isReverted(3)).isTrue();
        assertThat(cluster.raft(3).lastIndex()).isEqualTo(lastIndex);
    }

    /** The next start of the snapshot has the incarnation of the last start, whose batches the partition remembers. */
    @Test
    void itsWritesAreNotTakenForRepetitions() {
        takeSnapshot(OneThreadCluster.onePartition(4));
        restart(3);
        cluster.set(3, "key", "later");
        revert();
        cluster.start(3);
        cluster.set(3, "key", "new");
        requireAllIsWell();
    }

    /** The node has stored that it was reverted, but has ended before its new incarnation reached the file "nodes". */
    @Test
    void itRepeatsNoIncarnationIfItEndsRightAfterNoticing() {
        OneThreadCluster running = OneThreadCluster.onePartition(4);
        running.runMillis(11_000);
        takeSnapshot(running);
        byte[] oldNodes = snapshot.content("nodes");
        long oldIncarnation = incarnationOfNode3();
        cluster.set(1, "key", "new");
        cluster.runMillis(1_500);
        revert();
        cluster.start(3);
        cluster.runMillis(1_000);
        cluster.nodes().forEach(cluster::kill);
        cluster.disk(3).resize("nodes", oldNodes.length);
        cluster.disk(3).overwrite("nodes", 0, oldNodes);

        cluster.start(3);
        cluster.runMillis(2_000);

        assertThat(incarnationOfNode3()).isGreaterThan(oldIncarnation + 2);
    }

    private long incarnationOfNode3() {
        String file = new String(cluster.disk(3).content("nodes"), StandardCharsets.US_ASCII);
        return Long.parseLong(file.replaceFirst("(?s).*?node 3 incarnation (\\d+).*", "$1"));
    }

    @Test
    void aNodeThatWasDownDoesNotReportTheLossAgain() {
        takeSnapshot(OneThreadCluster.running(5, options -> {
            options.nodes = 5;
            options.replicas = 5;
            options.partitions = 1;
        }));
        cluster.set(1, "key", "new");
        cluster.runMillis(1_500);
        cluster.stop(5);
        cluster.runMillis(3_000);
        revert();
        cluster.start(3);
        cluster.runMillis(30_000);
        Raft filled = cluster.raft(3);
        assertThat(filled.isVoter()).isTrue();
        cluster.start(5);
        requireAllIsWell();
        assertThat(cluster.raft(3)).isSameAs(filled);
    }

    @Test
    void theOnlyReplicaOfAPartitionGoesOn() {
        takeSnapshot(OneThreadCluster.running(6, options -> options.replicas = 1));
        revertAndRequireWrites();
    }

    private void revertAndRequireWrites() {
        String key = cluster.keyOf(cluster.ledBy(3).get(0), 0);
        cluster.set(1, key, "lost");
        cluster.runMillis(1_500);
        revert();
        cluster.start(3);
        cluster.set(1, key, "new");
    }

    private void startSingleNode(long seed, int partitions) {
        cluster = OneThreadCluster.running(seed, options -> {
            options.nodes = 1;
            options.replicas = 1;
            options.spares = 2;
            options.partitions = partitions;
        });
    }

    /** Node 1 is reverted to the time when it was the only node, and elects itself before the other nodes start. */
    private void revertToSingleNode(long seed) {
        startSingleNode(seed, 2);
        cluster.set(1, "old", "old");
        snapshot = cluster.disk(1).copy(1);
        cluster.apply(3, 1, 2, 3);
        cluster.awaitPlacement();
        cluster.set(2, "key", "new");
        cluster.runMillis(12_000);
        cluster.nodes().forEach(cluster::kill);
        cluster.replaceDisk(1, snapshot);
        for (int start = 0; start < 5; start++) {
            cluster.start(1);
            cluster.runMillis(1_000);
            cluster.kill(1);
        }
        cluster.start(1);
        cluster.set(1, "fork", "lost");
    }

    @Test
    void aFormerSingleNodeDoesNotOverruleTheNodesThatWereAddedLater() {
        revertToSingleNode(9);
        cluster.start();

        requireAllIsWell();
        assertThat(cluster.client(1).ask("get key fork")).contains("new").doesNotContain("lost");
    }

    @Test
    void aFormerSingleNodeAnswersNoClientFromItsOldData() {
        revertToSingleNode(10);
        cluster.start(2);
        cluster.runMillis(5_000);

        assertThat(cluster.client(1).ask("get key")).startsWith("SERVER_ERROR");
        assertThat(cluster.client(1).ask(TextClient.set("key", 0, "x"))).startsWith("SERVER_ERROR");
        assertThat(cluster.askRaw(1, "lru_crawler metadump all\r\n", "END\r\n")).doesNotContain("key=");
    }

    /** Node 3 is new, so it has no mark for its handshake with node 1. It gets the mark later from node 2. */
    @Test
    void aNewNodePassesOnTheMarkThatRevealsAFormerSingleNode() {
        startSingleNode(13, 4);
        snapshot = cluster.disk(1).copy(1);
        cluster.apply(2, 1, 2);
        cluster.awaitPlacement();
        cluster.runMillis(2_000);
        cluster.kill(1);
        cluster.replaceDisk(1, snapshot);
        cluster.isolate(2);
        cluster.start(1);
        RingRecord three = cluster.ring()
                .withVersion(3)
                .withNodes(3, List.of(cluster.member(1), cluster.member(2), cluster.member(3)));
        cluster.use(3, cluster.file(three));
        cluster.world().cutBetween("node2", "node3");
        cluster.start(3);
        cluster.runUntil(() -> cluster.probe(3).reaches(1), 3_000, "node 3 has met node 1");
        assertThat(isReverted(1)).isFalse();

        cluster.world().mendLink("node2", "node3");
        cluster.world().mendLink("node3", "node2");
        cluster.runMillis(3_000);

        assertThat(isReverted(1)).isTrue();
    }

    /** Node 3 meets the single node 1 before the snapshot, and is then cut off from node 1. */
    private void takeSnapshotOfSingleNodeThatNode3HasMet(long seed) {
        startSingleNode(seed, 1);
        cluster.set(1, "key", "old");
        List<RingRecord.Member> all = List.of(cluster.member(1), cluster.member(2), cluster.member(3));
        cluster.use(3, cluster.file(cluster.ring().withVersion(3).withNodes(3, all)));
        cluster.start(3);
        cluster.runMillis(12_000);
        snapshot = cluster.disk(1).copy(1);
        cluster.world().cutBetween("node1", "node3");
    }

    /** Only node 2 sees the lost state. Afterwards, node 1 is down and cut off from node 2. */
    private void growWriteAndRevertNode1() {
        cluster.apply(2, 1, 2);
        cluster.runUntil(() -> cluster.raft(1).configuration().voters().size() == 2, 10_000, "node 2 votes");
        cluster.set(2, "key", "new");
        cluster.kill(1);
        cluster.replaceDisk(1, snapshot);
        cluster.world().cutBetween("node1", "node2");
    }

    private void mendLinksOfNode3With(int node) {
        cluster.world().mendLink("node3", "node" + node);
        cluster.world().mendLink("node" + node, "node3");
    }

    private void requireThatNode3AloneRevealsTheRevert() {
        cluster.runMillis(2_000);
        cluster.kill(2);
        mendLinksOfNode3With(1);
        cluster.start(1);
        cluster.runUntil(() -> cluster.probe(3).reaches(1), 10_000, "node 3 reaches node 1");

        assertThat(cluster.client(3).ask("get key")).startsWith("SERVER_ERROR");
    }

    @Test
    void aNodeThatWasDownLearnsOfTheLostStateFromAThirdNode() {
        takeSnapshotOfSingleNodeThatNode3HasMet(18);
        cluster.kill(3);
        growWriteAndRevertNode1();
        cluster.start(3);

        requireThatNode3AloneRevealsTheRevert();
    }

    @Test
    void aNodeThatWasCutOffLearnsOfTheLostStateFromAThirdNode() {
        takeSnapshotOfSingleNodeThatNode3HasMet(19);
        cluster.use(2, cluster.configurationOf(3));
        cluster.start(2);
        cluster.runUntil(() -> cluster.probe(3).reaches(2), 5_000, "node 3 reaches node 2");
        growWriteAndRevertNode1();

        requireThatNode3AloneRevealsTheRevert();
    }

    /** The log of the reverted node has outgrown the lost state, so node 3 cannot tell which log end matters. */
    @Test
    void aNodeThatHasSeenTheRevertedLogGrowStillRevealsTheRevert() {
        takeSnapshotOfSingleNodeThatNode3HasMet(20);
        cluster.kill(3);
        growWriteAndRevertNode1();
        cluster.world().cutBetween("node2", "node3");
        mendLinksOfNode3With(1);
        cluster.start(1);
        cluster.start(3);
        cluster.runUntil(() -> cluster.probe(3).reaches(1), 10_000, "node 3 reaches node 1");
        cluster.kill(1);
        mendLinksOfNode3With(2);
        cluster.runUntil(() -> cluster.probe(3).reaches(2), 10_000, "node 3 reaches node 2");
        cluster.start(1);
        cluster.runMillis(3_000);

        assertThat(isReverted(1)).isTrue();
    }

    /** Node 2 has seen the lost segment. Node 3 has seen a longer segment with the same number after the revert. */
    @Test
    void aLongerSegmentWithTheNumberOfALostSegmentDoesNotHideTheRevert() {
        takeSnapshotOfSingleNodeThatNode3HasMet(23);
        cluster.kill(3);
        restart(1); // each start begins a segment
        growWriteAndRevertNode1();
        LogEnd lost = endOfNode1SeenBy(2);
        cluster.world().cutBetween("node2", "node3");
        mendLinksOfNode3With(1);
        cluster.start(1);
        cluster.set(1, "fork", "x".repeat(10_000));
        cluster.start(3);
        cluster.runMillis(3_000);
        cluster.kill(1);
        LogEnd rewritten = endOfNode1SeenBy(3);
        assertThat(rewritten.segment()).isEqualTo(lost.segment());
        assertThat(rewritten.offset()).isGreaterThan(lost.offset());

        mendLinksOfNode3With(2);
        cluster.runUntil(() -> cluster.probe(3).reaches(2), 10_000, "node 3 reaches node 2");

        requireThatNode3AloneRevealsTheRevert();
    }

    private LogEnd endOfNode1SeenBy(int witness) {
        return cluster.probe(witness).logEnds().stream()
                .filter(end -> end.node() == 1)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aNodeRemembersTheLostStateFromAThirdNodeAfterARestart() {
        takeSnapshotOfSingleNodeThatNode3HasMet(22);
        cluster.kill(3);
        cluster.kill(1);
        cluster.start(1); // the lost state is in another segment than the log end that node 3 has
        growWriteAndRevertNode1();
        cluster.start(3);
        cluster.runMillis(12_000);
        cluster.kill(2);
        cluster.kill(3);
        cluster.start(3);

        requireThatNode3AloneRevealsTheRevert();
    }

    @Test
    void logEndsFromThirdNodesDoNotSilenceAHealthyNode() {
        cluster = OneThreadCluster.onePartition(21);
        long server = cluster.raft(3).id();
        cluster.world().cutBetween("node2", "node3");
        for (int starts = 0; starts < 3; starts++) {
            cluster.set(1, "key", "new");
            cluster.crash(3);
            cluster.start(3);
            cluster.runMillis(3_000);
        }

        assertThat(isReverted(3)).isFalse();
        assertThat(cluster.raft(3).id()).isEqualTo(server);
    }

    @Test
    void aFormerSingleNodeThatIsCutOffWaitsEvenIfTheRingHasOneReplicaAgain() {
        startSingleNode(12, 8);
        snapshot = cluster.disk(1).copy(1);
        cluster.apply(3, 1, 2, 3);
        cluster.awaitPlacement();
        cluster.runMillis(12_000);
        cluster.kill(1);
        cluster.replaceDisk(1, snapshot);
        RingRecord three = cluster.ring();
        RingRecord one = three.withVersion(3).withNodes(1, three.nodes());
        cluster.awaitLeaders();
        assertThat(cluster.order(2, one)).isEqualTo("STORED");
        cluster.runMillis(200);
        cluster.kill(3);
        int partition = one.ring().partitionsOf(1).get(0);
        cluster.start(1);
        cluster.runUntil(() -> cluster.node(1).ring().equals(Optional.of(one)), 3_000, "node 1 has the ring");
        cluster.isolate(1);

        cluster.runMillis(5_000);

        assertThat(cluster.stats(1, "stats raft")).containsKey(partition + ":reverted");
    }

    /** The only replica is on node 2, which stops when the ring has just given the partition back to node 1. */
    @Test
    void aFormerSingleNodeWaitsForANodeThatHasLeftTheRingWithTheData() {
        startSingleNode(14, 1);
        cluster.set(1, "key", "old");
        snapshot = cluster.disk(1).copy(1);
        cluster.apply(1, 1, 2);
        cluster.awaitPlacement();
        cluster.apply(1, 2);
        cluster.awaitPlacement();
        cluster.set(2, "key", "new");
        cluster.runMillis(12_000);
        cluster.kill(1);
        cluster.replaceDisk(1, snapshot);
        RingRecord both = cluster.ring().withVersion(4).withNodes(1, List.of(cluster.member(1), cluster.member(2)));
        cluster.configure(1, cluster.file(both));
        cluster.start(1);
        cluster.runUntil(() -> isReverted(1), 5_000, "node 1 notices its loss");
        cluster.runMillis(500);
        RingRecord back = both.withNodes(1, List.of(cluster.member(1)));
        assertThat(cluster.order(2, back)).isEqualTo("STORED");
        cluster.runUntil(() -> cluster.node(1).ring().equals(Optional.of(back)), 3_000, "node 1 has the ring");
        cluster.kill(2);
        cluster.runMillis(5_000);

        assertThat(cluster.client(1).ask("get key")).startsWith("SERVER_ERROR");
        cluster.start(2);
        cluster.awaitLeaders().awaitPlacement();
        assertThat(cluster.client(1).value("key")).isEqualTo("new");
    }

    @Test
    void theOnlyReplicaDoesNotWaitForANodeThatHadLeftBeforeTheSnapshot() {
        cluster = OneThreadCluster.running(15, options -> options.replicas = 1);
        cluster.apply(1, 1, 3);
        cluster.awaitPlacement();
        cluster.putAway(2);
        takeSnapshot(cluster);
        revertAndRequireWrites();
    }

    /** If the partition has moved to a new node, only the file of the reverted node names that node. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOnlyReplicaDoesNotTrustTheFirstRingOfANodeThatHasMissedAChange(boolean movesToNewNode) {
        cluster = OneThreadCluster.running(16, options -> {
            options.nodes = movesToNewNode ? 2 : 3;
            options.spares = 1;
            options.replicas = 1;
            options.partitions = 1;
        });
        int reverted = cluster.leaderOf(0);
        int stale = reverted == 1 ? 2 : 1;
        int current = reverted == 3 ? 2 : 3;
        cluster.set(reverted, "key", "old");
        snapshot = cluster.disk(reverted).copy(1);
        ClusterConfig firstFile = cluster.file(cluster.ring());
        cluster.set(reverted, "key", "new");
        cluster.runMillis(12_000);
        cluster.kill(stale);
        List<RingRecord.Member> all = List.of(cluster.member(1), cluster.member(2), cluster.member(3));
        ClusterConfig grownFile = cluster.file(cluster.ring().withVersion(2).withNodes(1, all));
        if (movesToNewNode) {
            cluster.use(current, grownFile);
            cluster.start(current);
            cluster.runMillis(1_000);
        }
        assertThat(cluster.order(current, cluster.ring().withVersion(2).withNodes(1, List.of(cluster.member(current)))))
                .isEqualTo("STORED");
        cluster.runMillis(10_000);
        cluster.kill(current);
        cluster.kill(reverted);
        cluster.replaceDisk(reverted, snapshot);
        for (int node : List.of(stale, reverted)) {
            cluster.configure(node, movesToNewNode && node == reverted ? grownFile : firstFile);
            cluster.start(node);
        }
        cluster.runMillis(5_000);

        assertThat(cluster.client(reverted).ask("get key")).startsWith("SERVER_ERROR");
        cluster.start(current);
        cluster.runMillis(5_000);
        assertThat(cluster.client(reverted).value("key")).isEqualTo("new");
    }

    @Test
    void theOnlyReplicaNeedsOnlyTheNodeThatStoresTheFirstRing() {
        takeSnapshot(OneThreadCluster.running(17, options -> options.replicas = 1));
        int keeper = cluster.leaderOf(ClusterRecord.PARTITION);
        assertThat(keeper).isIn(1, 2);
        cluster.kill(3 - keeper);
        String key = cluster.keyOf(cluster.ledBy(3).get(0), 0);
        cluster.set(keeper, key, "lost");
        cluster.runMillis(1_500);
        revert();
        cluster.start(3);
        cluster.runMillis(5_000);

        assertThat(cluster.client(keeper).ask("get " + key)).isEqualTo("END");
    }

    @Test
    void aRingThatItHasAppliedAloneDoesNotReplaceTheRealRing() {
        revertToSingleNode(11);
        RingRecord real = cluster.ring();
        for (int version = 2; version <= 3; version++) {
            RingRecord fork = real.withVersion(version).withNodes(1, List.of(cluster.member(1)));
            assertThat(cluster.order(1, fork)).isEqualTo("STORED");
            cluster.runMillis(500);
        }
        cluster.start();
        cluster.runMillis(5_000);

        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(cluster.node(node).ring()).contains(real));
        requireAllIsWell();
    }

    /** Node 1 is cut off as soon as it has noticed its loss, so it has not learned the real ring. */
    @Test
    void aRingThatItHasAppliedAloneDoesNotSpreadIfOnlyOtherPartitionsAreRecovered() throws InterruptedException {
        startSingleNode(11, 4);
        snapshot = cluster.disk(1).copy(1);
        cluster.apply(1, 1, 2, 3);
        cluster.awaitPlacement();
        assertThat(cluster.ledBy(1)).isNotEmpty().doesNotContain(ClusterRecord.PARTITION);
        cluster.runMillis(12_000);
        RingRecord real = cluster.ring();
        cluster.endRaftChecks();
        cluster.kill(1);
        cluster.isolate(1);
        cluster.replaceDisk(1, snapshot);
        cluster.start(1);
        cluster.runMillis(1_000);
        for (int version = 2; version <= 3; version++) {
            RingRecord fork = real.withVersion(version).withNodes(1, List.of(cluster.member(1)));
            assertThat(cluster.order(1, fork)).isEqualTo("STORED");
        }
        cluster.heal();
        cluster.runUntil(() -> hasStoredItsLoss(1), 10_000, "node 1 notices its loss");
        cluster.isolate(1);
        cluster.runMillis(4_000);
        assertThat(cluster.node(1).ring().orElseThrow().version()).isEqualTo(3);

        Recovery recovery = new Recovery(cluster.file(real), new Terminal(cluster, 60_000));
        recovery.carryOut(recovery.plan());
        cluster.heal();
        cluster.runMillis(5_000);

        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(cluster.node(node).ring()).contains(real));
    }

    private boolean hasStoredItsLoss(int node) {
        try {
            return !ClusterFile.read(cluster.disk(node).copy(0))
                    .orElseThrow()
                    .reverted()
                    .isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void crashesAreNotTakenForAReturnToASnapshot() {
        takeSnapshot(OneThreadCluster.onePartition(7));
        long server = cluster.raft(3).id();
        for (int change : List.of(1, 2, 3, 5)) {
            cluster.crashAtChange(3, change);
            for (int i = 0; cluster.isUp(3); i++) {
                cluster.set(1, "key" + i, "x");
            }
            cluster.start(3);
            cluster.runMillis(2_000);
        }
        assertThat(cluster.raft(3).id()).isEqualTo(server);
    }
}
