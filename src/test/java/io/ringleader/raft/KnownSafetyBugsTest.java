package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.NodeEvents;
import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.RaftNode;
import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Message.HeartbeatReply;
import io.ringleader.raft.Message.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Bugs by which other Raft systems lost data. Each test proves that Ringleader does not have the bug. A comment such as
 * "etcd 7331" names the system and the number of its issue.
 */
class KnownSafetyBugsTest {
    /**
     * etcd 7331, redisraft PR 22, tikv PR 9239: a new leader uses its own commit index for a read, but this index may
     * be too low.
     */
    @Test
    void aNewLeaderNeverServesAStaleRead() {
        RaftCluster cluster = RaftCluster.threeLedBy(1);
        cluster.propose(1, "answered");
        cluster.deliverOnce(message -> true);
        cluster.deliverOnce(message -> message.to() == 1);
        assertThat(cluster.node(1).raft().commitIndex()).isEqualTo(2);
        cluster.isolate(1);
        cluster.timeout(2);
        for (int i = 0; i < 10 && !cluster.node(2).isLeader(); i++) {
            cluster.deliverOnce(message -> true);
        }
        assertThat(cluster.node(2).isLeader()).isTrue();
        assertThat(cluster.node(2).raft().commitIndex()).isLessThan(2);

        // ClusterChecks would fail if node 2 served the read before it has applied entry 2.
        List<Effects.Read> served = servedReads(cluster);
        cluster.read(2);
        cluster.heartbeat(2);
        cluster.deliverOnce(message -> !(message instanceof Message.AppendEntries));
        cluster.deliverOnce(message -> message instanceof HeartbeatReply);
        assertThat(served).isEmpty();
        cluster.settle();

        assertThat(served).as("an answer").isNotEmpty().as("the read index").containsExactly(new Effects.Read(1, 3));
    }

    /**
     * etcd 20418, d-engine 381: a leader pauses, and another node becomes the leader. When the old leader continues, it
     * serves a read, because it does not know of the new leader yet.
     */
    @Test
    void aPausedLeaderNeverServesAStaleRead() {
        RaftCluster cluster = RaftCluster.threeLedBy(1);
        cluster.heartbeat(1);
        cluster.deliverOnce(message -> message.from() == 1);
        List<Message> oldReplies = new ArrayList<>(cluster.network.inFlight());
        cluster.isolate(1);
        cluster.elect(2);
        cluster.propose(2, "new");
        cluster.settle();

        List<Effects.Read> served = servedReads(cluster);
        cluster.read(1);
        oldReplies.forEach(cluster::deliver);

        assertThat(served).isEmpty();
        assertThat(cluster.node(1).isLeader()).isTrue();
    }

    /**
     * raft-rs 234, tikv 1593: because of a late TimeoutNow, another leader is elected, while the old leader still has a
     * lease and serves reads.
     */
    @Test
    void aLateTimeoutNowNeverMakesReadsStale() {
        RaftCluster cluster = RaftCluster.threeLedBy(1);
        cluster.heartbeat(1);
        cluster.settle();
        List<Effects.Read> served = servedReads(cluster);
        cluster.transfer(1, 2);
        Message order = cluster.network.inFlight().remove(0);
        assertThat(order).isInstanceOf(TimeoutNow.class);
        for (int beats = 0; cluster.node(1).raft().isTransferring(); beats++) {
            assertThat(beats)
                    .as("heartbeats until the leader gives up the transfer")
                    .isLessThan(1_000);
            cluster.heartbeat(1);
            cluster.settle();
        }
        cluster.isolate(1);
        cluster.deliver(order);
        cluster.settle();
        cluster.propose(2, "new");
        cluster.settle();
        assertThat(cluster.node(1).isLeader()).isTrue();

        cluster.read(1);
        cluster.heartbeat(1);

        assertThat(served).isEmpty();
    }

    /** logcabin 44: the leader commits an entry of a previous term because a majority has this entry (Figure 8). */
    @Test
    void anEntryOfAPreviousTermIsNeverCommittedByCounting() {
        OneNode node = OneNode.of(3).log("[1@1 2@2 3@2]").leaderOf(4);

        node.matchedBy2And3(3);

        assertThat(node.raft().commitIndex()).isZero();
    }

    /**
     * scylladb 9965 and 10578, tinykv 191: the follower also commits entries that come after the entries in the
     * leader's message.
     */
    @Test
    void aFollowerNeverCommitsItsDivergentTail() {
        OneNode node = OneNode.of(3).log("[1@1 2@1 3@1]").inTerm(2);

        node.receive("2>1 AppendEntries t2 after 1@1 [] commit 3");

        assertThat(node.raft().commitIndex())
                .as("not too far")
                .isLessThanOrEqualTo(1)
                .as("far enough")
                .isEqualTo(1);
        assertThat(node.appliedEntries()).isEqualTo("[1@1]");
    }

    /** scylladb 9965: a heartbeat tells a follower to commit entries that may differ from the entries of the leader. */
    @Test
    void aHeartbeatNeverCommitsADivergentTail() {
        OneNode node = OneNode.of(3).log("[1@1 2@2]").leaderOf(4);
        node.matched(2, 3);
        node.sent();

        node.pass(Settings.HEARTBEAT);

        assertThat(node.sent())
                .as("not beyond the match")
                .doesNotContain("1>3 Heartbeat t4 commit 3 round 0")
                .as("the heartbeats")
                .contains("1>2 Heartbeat t4 commit 3 round 0", "1>3 Heartbeat t4 commit 0 round 0");
    }

    /** ratis PR 1519: a follower answers a heartbeat, and the leader believes that the follower has the same log. */
    @Test
    void aHeartbeatReplyNeverRaisesTheMatchIndex() {
        OneNode node = OneNode.of(3).leaderOf(1);

        node.receive("2>1 HeartbeatReply t1 round 0");
        node.receive("3>1 HeartbeatReply t1 round 0");

        assertThat(node.progress(2).matchIndex()).isZero();
        assertThat(node.raft().commitIndex()).isZero();
    }

    /**
     * ratis PR 1519: the follower acknowledges the end of its own log, and not the last entry in the leader's message.
     */
    @Test
    void aFollowerNeverAcknowledgesItsOwnTail() {
        OneNode node = OneNode.of(3).log("[1@1 2@1 3@1]").inTerm(2);

        node.receive("2>1 AppendEntries t2 after 1@1 [] commit 0");

        assertThat(node.sent())
                .as("not too far")
                .noneMatch(reply -> reply.matches(".* match [2-9]"))
                .as("the reply")
                .containsExactly("1>2 AppendReply t2 match 1");
    }

    /** raft-java 57: a server sends its vote before the vote is durable, and forgets the vote in a crash. */
    @Test
    void aVoteNeverLeavesBeforeItIsDurable() {
        OneNode node = OneNode.fresh(3);
        node.diskIsManual();
        node.receive("2>1 RequestVote t1 log 0@0");
        assertThat(node.sent()).isEmpty();

        node.restart();
        node.node.diskIsAutomatic(true);
        node.receive("3>1 RequestVote t1 log 0@0");

        assertThat(node.sent()).containsExactly("1>3 VoteReply t1 yes");
    }

    /**
     * A candidate must have its new term on disk before it asks for votes. Otherwise it could crash, and be a candidate
     * in the same term again.
     */
    @Test
    void aCandidateNeverAsksForVotesBeforeItsTermIsDurable() {
        OneNode node = OneNode.fresh(3);
        node.diskIsManual();

        node.campaign();
        assertThat(node.sent()).isEmpty();
        node.node.completeDisk(1);

        assertThat(node.sent()).containsExactly("1>2 RequestVote t1 log 0@0", "1>3 RequestVote t1 log 0@0");
    }

    /** jgroups-raft 14: the vote goes to a candidate whose log lacks committed entries. */
    @Test
    void aVoteIsNeverGrantedToAShorterLog() {
        OneNode node = OneNode.of(3).log("[1@1 2@1]").inTerm(1);

        node.receive("2>1 RequestVote t2 log 1@1");

        assertThat(node.sent()).containsExactly("1>2 VoteReply t2 no");
    }

    /** coyote-samples 8: a vote arrives twice, and the candidate counts it twice. */
    @Test
    void aDuplicatedVoteNeverCountsTwice() {
        OneNode node = OneNode.fresh(5);
        node.campaign();

        node.receive("2>1 VoteReply t1 yes");
        node.receive("2>1 VoteReply t1 yes");

        assertThat(node.raft().isLeader()).isFalse();
    }

    /** etcd PR 1763: while a follower stores a snapshot, it receives newer entries. */
    @Test
    void aSnapshotOlderThanTheLogIsNeverInstalled() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);
        node.node.chunksWait(true);
        node.receive("2>1 InstallSnapshot t1 [1@1 2@1]");
        node.receive("2>1 AppendEntries t1 after 1@1 [2@1 3@1 4@1] commit 4");
        node.sent();

        node.node.storeWaitingChunk();

        assertThat(node.raft().commitIndex()).isEqualTo(4);
        assertThat(node.log()).isEqualTo("[1@1 2@1 3@1 4@1]");
        assertThat(node.sent()).as("the reply").containsExactly("1>2 SnapshotReply t1 2@1 installed");
    }

    /**
     * redisraft 43, openraft PR 559: after a new snapshot, the disk still has old entries that conflict with it, or
     * entries after a gap.
     */
    @Test
    void oldEntriesNeverFollowANewSnapshot() {
        OneNode node = OneNode.of(3).log("[1@1 2@2 3@2 4@2 5@2]").inTerm(2);
        node.diskIsManual();
        node.receive("2>1 InstallSnapshot t3 [1@1 2@1 3@1]");
        node.receive("2>1 AppendEntries t3 after 3@1 [4@3] commit 3");

        // A crash may lose some of these writes. A restart must always find a log without a gap after its snapshot.
        for (int writes = 0; writes <= 3; writes++) {
            node.node.completeDisk(writes == 0 ? 0 : 1);
            Raft restarted = new Raft(node.node.stored(), new Settings().config(), new Random(1), 0, StepObserver.NONE);
            assertThat(restarted.lastIndex()).isEqualTo(new long[] {5, 5, 3, 4}[writes]);
        }
    }

    /**
     * etcd-io/raft PR 8, rabbitmq/ra PR 637: an entry is replaced, and a late acknowledgement of the old entry counts
     * for the new entry.
     */
    @Test
    void anAcknowledgementOfATruncatedEntryNeverCounts() {
        OneNode node = OneNode.of(3).leaderOf(1);
        node.matched(2, 1);
        node.propose("old, at 2");
        node.receive("3>1 AppendEntries t2 after 1@1 [2@2] commit 1");
        assertThat(node.log()).isEqualTo("[1@1 2@2]");
        node.winElection();
        assertThat(node.raft().isLeader()).isTrue();

        node.receive("1>1 AppendReply t1 match 2");
        node.receive("2>1 AppendReply t1 match 2");
        node.receive("3>1 AppendReply t1 match 2");

        assertThat(node.progress(2).matchIndex()).isZero();
        assertThat(node.progress(3).matchIndex()).isZero();
    }

    private static List<Effects.Read> servedReads(RaftCluster cluster) {
        List<Effects.Read> served = new ArrayList<>();
        cluster.watch(new NodeEvents() {
            @Override
            public void readServed(RaftNode node, Effects.Read read) {
                served.add(read);
            }
        });
        return served;
    }
}
