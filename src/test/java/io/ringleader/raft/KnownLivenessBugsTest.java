package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.NodeEvents;
import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Bugs that made other Raft systems stop. Each test proves that Ringleader does not have the bug. A comment such as
 * "etcd 8501" names the system and the number of its issue.
 */
class KnownLivenessBugsTest {
    /**
     * Returns a leader of term 1 that is sending node 3 a snapshot of the entries 1 to 4. The log of the leader also
     * has entry 5.
     */
    private static OneNode leaderThatSendsASnapshot() {
        OneNode node = OneNode.of(3).leaderOf(1);
        List.of("a", "b", "c").forEach(node::propose);
        node.matched(2, 4);
        node.node.snapshot();
        node.propose("d");
        node.receive("3>1 AppendReply t1 refused 0, log ends before 1");
        node.node.reconnected(3);
        node.receive("3>1 AppendReply t1 refused 5, log ends before 1");
        assertThat(node.progress(3).state()).isEqualTo(Progress.State.SNAPSHOT);
        node.sent();
        return node;
    }

    /** Time passes in steps of a heartbeat. Node 2 replies, so the leader does not step down. */
    private static void pass(OneNode node, long nanos) {
        for (long passed = 0; passed < nanos; passed += Settings.HEARTBEAT) {
            node.pass(Settings.HEARTBEAT);
            node.receive("2>1 HeartbeatReply t" + node.raft().term() + " round 0");
        }
    }

    /**
     * etcd 8501, openraft 1796: one node has the longer log, another node has the higher term, and they block each
     * other.
     */
    @Test
    void aLongerLogAndAHigherTermNeverBlockEachOther() {
        RaftCluster cluster = new RaftCluster(3, new Settings());
        cluster.node(1).onDisk(new HardState(4, 1), List.of(), RaftNode.entries("[1@1 2@2 3@4]"));
        cluster.node(2).onDisk(new HardState(9, 2), List.of(), RaftNode.entries("[1@1 2@2]"));
        cluster.start(1);
        cluster.start(2);

        cluster.pass(10_000);

        assertThat(cluster.node(1).isLeader()).isTrue();
        assertThat(cluster.node(1).raft().commitIndex()).isGreaterThanOrEqualTo(4);
    }

    /**
     * openraft 2080, cockroach 107060, the six-hour outage at Cloudflare: the leader can reach only one follower, but
     * prevents the election of another leader.
     */
    @Test
    void aLeaderWithoutAMajorityNeverBlocksAConnectedMajority() {
        RaftCluster cluster = RaftCluster.of(5);
        cluster.elect(1);
        for (int other : List.of(3, 4, 5)) {
            cluster.network.cut(1, other);
            cluster.network.cut(other, 1);
        }

        cluster.pass(10_000);

        assertThat(cluster.leaders()).hasSize(1).noneMatch(leader -> leader.id == 1);
    }

    /** During a transfer, a leader loses its leadership, and is then elected again. It must accept writes. */
    @Test
    void aTransferNeverOutlivesTheLeadership() {
        OneNode node = OneNode.settledLeader(3);
        node.node.transfer(3, node.now());
        node.receive("2>1 Heartbeat t5 commit 0 round 0");

        node.winElection();

        assertThat(node.raft().propose(new byte[0])).isEqualTo(Raft.Proposed.ACCEPTED);
    }

    /**
     * etcd-io/raft PR 52: the leader probes the log of a follower with one AppendEntries. The message is lost, and the
     * leader never sends another one.
     */
    @Test
    void aLostProbeNeverStopsReplication() {
        OneNode node = OneNode.of(3).leaderOf(1);
        node.sent();

        node.pass(Settings.HEARTBEAT);

        assertThat(node.sentTo(3)).contains("1>3 AppendEntries t1 after 0@0 [] commit 0");
    }

    /**
     * etcd PR 14633, dgraph PR 2707: all messages in flight are lost, and the leader waits for their replies for ever.
     */
    @Test
    void aWindowOfLostMessagesNeverStopsReplication() {
        OneNode node = OneNode.settledLeader(3);
        int window = new Settings().config().maxInflightMessages();
        for (int i = 0; i <= window; i++) {
            node.propose("x" + i);
        }
        assertThat(node.progress(3).windowFull(new Settings().config())).isTrue();
        node.sent();

        pass(node, Settings.TIMEOUT_MIN);
        long last = 1 + window;
        assertThat(node.sentTo(3)).contains("1>3 AppendEntries t1 after " + last + "@1 [] commit 1");
        node.receive("3>1 AppendReply t1 refused " + last + ", log ends before 2");

        assertThat(node.sentTo(3)).anyMatch(text -> text.startsWith("1>3 AppendEntries t1 after 1@1 [2@1 "));
    }

    /**
     * Suppose a slow follower needs longer than an election timeout to acknowledge entries. If the leader sent the
     * entries again, the follower would become even slower.
     */
    @Test
    void aLateAcknowledgementNeverMultipliesTheEntries() {
        OneNode node = OneNode.settledLeader(3);
        List.of("a", "b", "c").forEach(node::propose);
        node.sent();

        pass(node, Settings.TIMEOUT_MIN);
        node.propose("d");
        node.matched(3, 2);
        node.matched(3, 4);

        assertThat(node.sentMessages())
                .filteredOn(message -> message.to() == 3 && message instanceof Message.AppendEntries)
                .flatExtracting(message -> ((Message.AppendEntries) message).entries())
                .extracting(Entry::index)
                .containsExactly(5L);
    }

    /**
     * cockroach 16268, tikv 9859: the follower already has the entries of the snapshot, but the leader still waits
     * until the snapshot is installed.
     */
    @Test
    void aFollowerNeverStaysInTheSnapshotState() {
        OneNode node = leaderThatSendsASnapshot();

        node.matched(3, 4);

        assertThat(node.progress(3).state()).isEqualTo(Progress.State.REPLICATE);
        assertThat(node.sentTo(3)).containsExactly("1>3 AppendEntries t1 after 4@1 [5@1] commit 4");
    }

    /**
     * etcd-io/raft PR 110: the leader has a newer snapshot, and ignores that the follower has installed the older one.
     */
    @Test
    void anAcknowledgedOlderSnapshotIsNeverIgnored() {
        OneNode node = leaderThatSendsASnapshot();
        node.matched(2, 5);
        node.node.snapshot();
        node.node.reconnected(3);
        node.receive("3>1 AppendReply t1 refused 5, log ends before 1");
        assertThat(node.progress(3).snapshot()).isEqualTo(new SnapshotPoint(5, 1));
        node.sent();

        node.receive("3>1 SnapshotReply t1 4@1 installed");

        assertThat(node.progress(3).matchIndex()).isEqualTo(4);
        assertThat(node.sentTo(3)).containsExactly("1>3 InstallSnapshot t1 5@1 bytes 0..16");
    }

    /** logcabin 174: a chunk of a snapshot is lost, or the follower restarts, and the leader never sends the rest. */
    @Test
    void aLostChunkNeverStopsTheTransfer() {
        OneNode node = leaderThatSendsASnapshot();
        node.receive("3>1 SnapshotReply t1 4@1 next 16");
        node.sent();

        loseTheChunk(node);
        assertThat(node.sentTo(3)).contains("1>3 InstallSnapshot t1 4@1 bytes 16..32");
        node.receive("3>1 SnapshotReply t1 4@1 next 0");

        assertThat(node.sentTo(3)).containsExactly("1>3 InstallSnapshot t1 4@1 bytes 0..16");
    }

    /**
     * If clients write much, the leader takes a newer snapshot before the follower has received the old one. If the
     * transfer began again each time, it would never end.
     */
    @Test
    void aPauseNeverRestartsTheTransferWithANewerSnapshot() {
        OneNode node = leaderThatSendsASnapshot();
        node.receive("3>1 SnapshotReply t1 4@1 next 16");
        node.matched(2, 5);
        node.node.snapshot();
        node.sent();

        loseTheChunk(node);

        assertThat(node.sentTo(3)).contains("1>3 InstallSnapshot t1 4@1 bytes 16..32");
    }

    /** The follower answers the heartbeats that were sent after the chunk, but never the chunk. */
    private static void loseTheChunk(OneNode node) {
        pass(node, Settings.TIMEOUT_MIN);
        node.receive("3>1 HeartbeatReply t1 round 1");
        pass(node, Settings.TIMEOUT_MIN);
    }

    /** The link is slow, so the follower still answers only the heartbeats that were sent before the chunk. */
    @Test
    void aChunkInFlightIsNeverSentAgain() {
        OneNode node = leaderThatSendsASnapshot();
        for (int i = 0; i < 10; i++) {
            pass(node, Settings.TIMEOUT_MIN);
            node.receive("3>1 HeartbeatReply t1 round 0");
        }

        assertThat(node.sentTo(3)).noneMatch(message -> message.contains("InstallSnapshot"));
    }

    /** The follower answers the heartbeats behind a chunk at once, but has to store the chunk first. */
    @Test
    void aLateChunkHasAWholeTimeoutToBeStored() {
        OneNode node = leaderThatSendsASnapshot();
        pass(node, 5 * Settings.TIMEOUT_MIN);
        node.receive("3>1 HeartbeatReply t1 round 1");
        pass(node, Settings.TIMEOUT_MIN - Settings.HEARTBEAT);

        assertThat(node.sentTo(3)).noneMatch(message -> message.contains("InstallSnapshot"));
    }

    /**
     * ratis PR 1567, hashicorp 697: the follower has installed the snapshot, but the leader sends it again and again.
     */
    @Test
    void aSnapshotIsNeverInstalledTwice() {
        RaftCluster cluster = RaftCluster.threeLedBy(1);
        cluster.crash(3);
        cluster.propose(1, "a");
        cluster.settle();
        cluster.snapshot(1);
        int[] restored = {0};
        cluster.watch(new NodeEvents() {
            @Override
            public void restored(RaftNode node, SnapshotPoint snapshot) {
                restored[0]++;
            }
        });

        cluster.start(3);
        cluster.reconnect(1, 3);
        cluster.pass(10_000);

        assertThat(restored[0]).isEqualTo(1);
        assertThat(cluster.node(3).appliedIndex()).isEqualTo(2);
    }

    /** nebula PR 1769: a candidate rejects the snapshot of the leader of its term. */
    @Test
    void aCandidateNeverRejectsTheLeadersSnapshot() {
        OneNode node = OneNode.fresh(3);
        node.campaign();

        node.receive("2>1 InstallSnapshot t1 [1@1]");

        assertThat(node.sent()).last().isEqualTo("1>2 SnapshotReply t1 1@1 installed");
    }

    /**
     * The sorcerer's apprentice bug of TFTP (RFC 1123 §4.2.3.1): each reply causes a chunk, and each chunk causes a
     * reply. So one duplicated message doubles the rest of the transfer.
     */
    @Test
    void aDuplicatedReplyNeverDoublesTheTransfer() {
        OneNode node = leaderThatSendsASnapshot();

        node.receive("3>1 SnapshotReply t1 4@1 next 16");
        node.receive("3>1 SnapshotReply t1 4@1 next 16");

        assertThat(node.sentTo(3)).containsExactly("1>3 InstallSnapshot t1 4@1 bytes 16..32");
    }

    /**
     * Like etcd-io/raft 11: the leader counts too many uncommitted bytes, and refuses proposals. Here, a node becomes
     * the leader while it stores a snapshot of entries that are also in its log.
     */
    @Test
    void aSnapshotStoredByALeaderNeverLeaksUncommittedBytes() {
        OneNode node = OneNode.of(3)
                .settings(new Settings().maxUncommittedBytes(200))
                .log("[1@1 2@1 3@1 4@1]")
                .inTerm(1);
        node.node.chunksWait(true);
        node.receive("2>1 InstallSnapshot t1 [1@1 2@1 3@1 4@1]");
        node.winElection();
        node.node.storeWaitingChunk();
        node.matched(2, 5);

        for (int i = 6; i < 100; i++) {
            assertThat(node.raft().propose(new byte[100])).isEqualTo(Raft.Proposed.ACCEPTED);
            node.node.pump();
            node.matched(2, i);
        }
        assertThat(node.raft().commitIndex()).isEqualTo(99);
        assertThat(node.node.appliedIndex()).isEqualTo(99);
    }

    /** If all disks are stuck, another leader would not help. This leader can still serve reads, which need no disk. */
    @Test
    void aLeaderNeverStepsDownIfAllDisksAreStuck() {
        OneNode node = OneNode.settledLeader(3);
        node.diskIsManual();
        node.propose("a");
        pass(node, 10 * Settings.TIMEOUT_MAX);
        assertThat(node.raft().isLeader()).isTrue();
    }

    /** A disk is not stuck if it is slow, or if it had nothing to do for a long time. */
    @Test
    void aLeaderNeverStepsDownBecauseItsDiskIsSlow() {
        OneNode node = OneNode.settledLeader(3);
        pass(node, 10 * Settings.TIMEOUT_MAX);
        node.diskIsManual();
        for (int index = 2; index < 20; index++) {
            node.propose("x");
            node.matchedBy2And3(index);
            pass(node, Settings.TIMEOUT_MAX);
            node.node.completeDisk(1);
        }
        assertThat(node.raft().isLeader()).isTrue();
    }

    @Test
    void aLeaderWithAStuckDiskNeverFillsItsMemory() {
        OneNode node = OneNode.of(3)
                .settings(new Settings().maxUncommittedBytes(1_000))
                .leaderOf(1);
        node.matchedBy2And3(1);
        node.diskIsManual();
        int accepted = 0;
        while (accepted < 100 && node.raft().propose(new byte[100]) == Raft.Proposed.ACCEPTED) {
            accepted++;
            node.node.pump();
            node.matchedBy2And3(1 + accepted);
        }
        assertThat(node.raft().commitIndex()).isEqualTo(1 + accepted);
        assertThat(accepted).isBetween(5, 10);
        node.node.completeDisk(accepted);
        assertThat(node.raft().propose(new byte[100])).isEqualTo(Raft.Proposed.ACCEPTED);
    }
}
