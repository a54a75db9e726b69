package io.ringleader.raft;

import static io.ringleader.raft.OneNode.settledLeader;
import static io.ringleader.raft.RaftMembershipTest.change;
import static io.ringleader.raft.RaftMembershipTest.clusterWithNewNode;
import static io.ringleader.raft.RaftMembershipTest.configuration;
import static io.ringleader.raft.RaftMembershipTest.leaderWithJointConfiguration;
import static io.ringleader.raft.RaftMembershipTest.learner;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.Settings;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Bugs in changes of the voters. Earlier versions of Ringleader, its design, or other Raft systems had them. Each test
 * proves that Ringleader does not have the bug.
 */
class KnownMembershipBugsTest {
    // ---- bugs of earlier versions of Ringleader

    /**
     * The configuration that removes node 3 is not committed yet. If a later leader deletes this entry, node 3 is a
     * voter again, and a majority may need it.
     */
    @Test
    void aReplicaIsNeverDeletedBeforeItsRemovalIsCommitted() {
        OneNode node = settledLeader(3);
        change(node, 1, 2);
        node.propose("x");
        node.matched(2, 3);
        assertThat(node.raft().configuration().names(3)).isFalse();
        node.sent();

        node.node.report(learner(3), false);
        assertThat(node.sentTo(3)).isEmpty();
        node.matched(2, 4);

        assertThat(node.sentTo(3)).containsExactly("1>3 Removed t1 as of 4@1");
    }

    /** A follower asks the leader for a read index, and is removed before the leader can reply. */
    @Test
    void aReadOfARemovedReplicaNeverStopsTheLeader() {
        OneNode node = settledLeader(3);
        change(node, 1, 2);
        node.receive("3>1 ReadIndex t1");
        node.matched(2, 2);
        assertThat(node.raft().configuration().names(3)).isFalse();

        node.receive("2>1 HeartbeatReply t1 round 1");

        assertThat(node.raft().isLeader()).isTrue();
    }

    /**
     * The log has no entry for the first voters. So a learner had committed entries, but no configuration. It believed
     * that all voters were removed, and notified them. They deleted themselves with all data.
     */
    @Test
    void aLearnerNeverRemovesTheFirstVoters() {
        OneNode learner = OneNode.learner();
        learner.receive("2>1 AppendEntries t1 after 0@0 [1@1] commit 1");
        assertThat(learner.raft().commitIndex()).isEqualTo(1);
        learner.sent();

        ReplicaStatus firstVoter = new ReplicaStatus(3, 1, true, 0, 0);
        learner.node.report(firstVoter, true);

        assertThat(learner.sent()).isEmpty();
    }

    /**
     * A node stores a snapshot on a slow disk, and starts an election meanwhile. The configuration in the snapshot does
     * not name this node.
     */
    @Test
    void aSnapshotWithoutTheCandidateNeverStopsTheNode() {
        OneNode node = OneNode.of(3).inTerm(1);
        node.timeout();

        node.raft().snapshotLoaded(new SnapshotPoint(5, 1), new Configuration(0, List.of(2L, 3L)));

        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
    }

    // ---- bugs in the design of Ringleader

    /**
     * The leader is about to make a learner a voter. Then the learner receives an old message that says that it was
     * removed.
     */
    @Test
    void aLearnerNeverObeysAnOldLeaderOrAFollower() {
        assertThat(aLearnerOfTerm2Obeys(1, true)).isFalse();
        assertThat(aLearnerOfTerm2Obeys(2, false)).isFalse();
        assertThat(aLearnerOfTerm2Obeys(2, true)).isTrue();
    }

    private static boolean aLearnerOfTerm2Obeys(long term, boolean fromLeader) {
        OneNode node = OneNode.learner();
        node.receive("2>1 AppendEntries t2 after 0@0 [] commit 0");
        node.receive("2>1 Removed t" + term + " as of 1@1" + (fromLeader ? "" : " from a follower"));
        return !node.node.isUp();
    }

    /** A replica that was notified of its removal may delete itself at any time. So it must not become a voter. */
    @Test
    void aReplicaThatWasNotifiedNeverBecomesAVoter() {
        OneNode node = settledLeader(3);
        change(node, 1, 2, 4);
        node.node.report(learner(4), false);
        assertThat(node.sentTo(4)).contains("1>4 Removed t1 as of 1@1");

        assertThat(change(node, 1, 2, 4)).isFalse();
        assertThat(node.raft().replicaReported(learner(4), true)).isFalse();
    }

    /**
     * Only node 1 has the configuration that makes node 4 a voter. Node 2 becomes the leader, and is lost. So node 1
     * needs the vote of node 4. If node 4 had received the no-op of node 2, its log would be newer, and it would
     * refuse. As a learner, it would start no election itself either.
     */
    @Test
    void aLearnerNeverBlocksAllElections() {
        RaftCluster cluster = clusterWithNewNode();
        cluster.changeVoters(1, List.of(1, 2, 4));
        cluster.deliverUntil(
                message -> true, () -> cluster.node(1).raft().configuration().isJoint());
        cluster.network.inFlight().clear();
        cluster.advance(Settings.TIMEOUT_MAX);
        cluster.timeout(2);
        cluster.deliverUntil(
                message -> message.from() + message.to() == 5,
                () -> cluster.node(2).isLeader());
        cluster.changeVoters(2, List.of(2, 3, 4));
        for (int i = 0; i < 3; i++) {
            cluster.deliverOnce(message -> message.from() + message.to() == 6);
        }
        assertThat(cluster.node(4).raft().term()).isEqualTo(2);
        cluster.destroy(2);
        cluster.network.inFlight().clear();

        cluster.pass(20_000);

        assertThat(cluster.leaders()).hasSize(1);
    }

    /** Node 1 makes node 2 the only voter, and restarts before node 2 knows this. Node 1 needs the vote of node 2. */
    @Test
    void aLearnerNeverRefusesItsVote() {
        RaftCluster cluster = RaftCluster.of(1);
        cluster.elect(1);
        cluster.create(2);
        cluster.changeVoters(1, List.of(2));
        cluster.deliverUntil(
                message -> true, () -> cluster.node(1).raft().configuration().isJoint());
        cluster.crash(1);
        assertThat(cluster.node(2).raft().isVoter()).isFalse();
        cluster.start(1);

        cluster.pass(10_000);

        assertThat(cluster.node(2).isLeader()).isTrue();
    }

    // ---- bugs of other Raft systems

    /** Ongaro's bug of 2015: two leaders change one server each, and use majorities that have no server in common. */
    @Test
    void twoLeadersNeverChangeTheVotersByDisjointMajorities() {
        RaftCluster cluster = RaftCluster.of(4);
        cluster.elect(1);
        cluster.create(5);
        cluster.changeVoters(1, List.of(1, 2, 3, 4, 5));
        cluster.deliverUntil(
                message -> message.from() == 5 || message.to() == 5,
                () -> cluster.node(5).raft().isVoter());
        List.of(2, 3).forEach(id -> List.of(1, 4, 5).forEach(other -> cut(cluster, id, other)));
        cluster.network.healAll();
        cluster.isolate(1);
        cluster.isolate(5);
        cluster.elect(2);
        cluster.changeVoters(2, List.of(2, 3, 4));
        cluster.isolate(4);
        cluster.settle();
        cluster.propose(2, "committed by 2 and 3");
        cluster.settle();

        cluster.network.healAll();
        List.of(2, 3).forEach(cluster::isolate);
        cluster.pass(20_000);

        // ClusterChecks would fail if a leader lacked a committed entry.
        assertThat(cluster.leaders()).isEmpty();
    }

    private static void cut(RaftCluster cluster, int one, int other) {
        cluster.network.cut(one, other);
        cluster.network.cut(other, one);
    }

    /** camunda 61854: a new leader finds a joint configuration in its log, and leaves it before it is committed. */
    @Test
    void aJointConfigurationIsNeverLeftBeforeItIsCommitted() {
        OneNode node = leaderWithJointConfiguration();
        node.restart();
        node.winElection();
        assertThat(node.raft().isLeader()).isTrue();

        node.matched(4, 3);
        node.matched(5, 3);
        assertThat(node.raft().configuration().isJoint()).isTrue();
        node.matched(2, 3);

        assertThat(node.raft().configuration()).isEqualTo(configuration(1, 4, 5));
    }

    /** scylladb PR 30936: a server deletes two configurations from its log, but still uses the first of them. */
    @Test
    void aTruncatedConfigurationNeverCounts() {
        Configuration first = configuration(1, 2, 3);
        Configuration joint = first.joint(configuration(1, 2, 4));
        RaftLog log = new RaftLog(SnapshotPoint.NONE, first, List.of());
        log.append(new Entry(1, 1, EntryType.CONFIGURATION, joint.encode()));
        log.append(new Entry(2, 1, EntryType.CONFIGURATION, joint.next().encode()));

        log.truncateFrom(1);

        assertThat(log.configuration()).isEqualTo(first);
    }

    /**
     * matrixone 24966: a snapshot contains the newest configuration of the log. But this entry comes after the
     * snapshot, and may still be deleted.
     */
    @Test
    void aSnapshotNeverContainsALaterConfiguration() {
        OneNode node = leaderWithJointConfiguration();
        node.node.snapshot();

        node.restart();
        assertThat(node.raft().configuration().isJoint()).isTrue();
        node.receive("2>1 AppendEntries t2 after 1@1 [2@2] commit 1");

        assertThat(node.raft().configuration()).isEqualTo(new Configuration(0, List.of(1L, 2L, 3L)));
    }

    /**
     * sofa-jraft 940: a server with an old configuration refuses to vote for candidates that are not in this
     * configuration.
     */
    @Test
    void aVoterNeverRefusesACandidateItDoesNotKnow() {
        OneNode node = OneNode.of(3).inTerm(1);

        node.receive("9>1 RequestVote t2 log 5@1");

        assertThat(node.sent()).containsExactly("1>9 VoteReply t2 yes");
    }

    /**
     * yugabyte-db 82: a server was removed and added again. A late message about its removal makes it delete itself.
     */
    @Test
    void aVoterNeverObeysAnOldRemoval() {
        OneNode node = leaderWithJointConfiguration();

        node.receive("2>1 Removed t1 as of 1@1");

        assertThat(node.node.isUp()).isTrue();
    }
}
