package io.ringleader.raft;

import static io.ringleader.raft.OneNode.settledLeader;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how the voters of a group change by joint consensus (§6, thesis §4). The tests are in the order of the steps of
 * a change.
 */
class RaftMembershipTest {
    static boolean change(OneNode node, long... voters) {
        return node.node.changeVoters(configuration(voters), node.now());
    }

    static Configuration configuration(long... voters) {
        return new Configuration(1, LongStream.of(voters).boxed().toList());
    }

    /** A leader of {1,2,3}. Its entry 2 is the joint configuration for a change to {1,4,5}. */
    static OneNode leaderWithJointConfiguration() {
        OneNode node = settledLeader(3);
        change(node, 1, 4, 5);
        node.matched(4, 1);
        node.matched(5, 1);
        assertThat(node.raft().configuration()).isEqualTo(configuration(1, 2, 3).joint(configuration(1, 4, 5)));
        node.sent();
        return node;
    }

    /** Returns the report of a new replica, which is not a voter and has no configuration in its log. */
    static ReplicaStatus learner(long id) {
        return new ReplicaStatus(id, 1, false, 0, 0);
    }

    /** Nodes 1 to 3 with leader 1, and a new replica on node 4. */
    static RaftCluster clusterWithNewNode() {
        RaftCluster cluster = RaftCluster.threeLedBy(1);
        cluster.create(4);
        return cluster;
    }

    /**
     * Returns all configurations in the log of a node as text. A joint configuration is written
     * {@code [1, 2, 3] and [1, 2, 4]}.
     */
    static List<String> configurations(RaftCluster cluster, int id) {
        List<String> found = new ArrayList<>();
        for (Entry entry : cluster.node(id).disk.entries()) {
            if (entry.type() == EntryType.CONFIGURATION) {
                Configuration one = Configuration.decode(entry.bytes(), entry.offset(), entry.length());
                found.add(one.voters() + (one.isJoint() ? " and " + one.nextVoters() : ""));
            }
        }
        return found;
    }

    // ---- learners

    /** Thesis §4.2.1: new servers join "as a non-voting member"; the change begins once they have caught up. */
    @Test
    void aNewReplicaCatchesUpBeforeItVotes() {
        OneNode node = settledLeader(3);

        assertThat(change(node, 1, 2, 4)).isTrue();
        assertThat(node.raft().configuration().names(4)).isFalse();
        node.matched(4, 1);

        assertThat(node.raft().configuration().names(4)).isTrue();
    }

    @Test
    void aLearnerReceivesCommittedEntriesOnly() {
        OneNode node = settledLeader(3);
        change(node, 1, 4, 5);
        node.propose("x");
        node.sent();

        node.matched(4, 1);
        assertThat(node.sentTo(4)).isEmpty();
        node.matched(2, 2);

        assertThat(node.sentTo(4)).containsExactly("1>4 AppendEntries t1 after 1@1 [2@1] commit 2");
    }

    /** Suppose the learners fail right after the change has begun: then the voters that stay can still complete it. */
    @Test
    void aChangeBeginsOnlyIfItCanBeCompletedWithoutLearners() {
        OneNode node = settledLeader(3);
        change(node, 2, 3, 4);
        node.pass(Settings.TIMEOUT_MIN);
        node.receive("2>1 HeartbeatReply t1 round 0");

        node.matched(4, 1);
        assertThat(node.raft().configuration().isJoint()).isFalse();
        node.receive("3>1 HeartbeatReply t1 round 0");

        assertThat(node.raft().configuration().isJoint()).isTrue();
    }

    /** Suppose the disk of node 3 hangs, and learner 4 fails right after the change has begun: nothing could commit. */
    @Test
    void aChangeDoesNotRelyOnAVoterThatStoresNothing() {
        OneNode node = settledLeader(3);
        node.propose("x");
        node.matched(2, 2);
        node.pass(Settings.TIMEOUT_MIN);
        node.receive("2>1 HeartbeatReply t1 round 0");
        node.receive("3>1 HeartbeatReply t1 round 0");

        change(node, 1, 3, 4);
        node.matched(4, 2);
        assertThat(node.raft().configuration().isJoint()).isFalse();
        node.matched(3, 2);

        assertThat(node.raft().configuration().isJoint()).isTrue();
    }

    // ---- the joint configuration

    /** §6: "the cluster first switches to a transitional configuration we call joint consensus". */
    @Test
    void aChangeGoesThroughAJointConfiguration() {
        RaftCluster cluster = clusterWithNewNode();

        cluster.changeVoters(1, List.of(1, 2, 4));
        cluster.settle();

        assertThat(configurations(cluster, 4)).containsExactly("[1, 2, 3] and [1, 2, 4]", "[1, 2, 4]");
    }

    /** §6: "a server always uses the latest configuration in its log, regardless of whether the entry is committed". */
    @Test
    void aConfigurationCountsOnceItIsAppended() {
        OneNode node = leaderWithJointConfiguration();

        assertThat(node.raft().commitIndex()).isEqualTo(1);
        node.restart();

        assertThat(node.others()).containsExactly(2L, 3L, 4L, 5L);
    }

    /** §6: "Agreement (for elections and entry commitment) requires separate majorities from both". */
    @Test
    void aJointConfigurationCommitsWithMajoritiesOfBothHalves() {
        assertThat(commitsWith(2, 3)).as("only the old voters").isFalse();
        assertThat(commitsWith(4, 5)).as("only the new voters").isFalse();
        assertThat(commitsWith(2, 4)).as("both majorities").isTrue();
    }

    private static boolean commitsWith(long one, long other) {
        OneNode node = leaderWithJointConfiguration();
        node.matched(one, 2);
        node.matched(other, 2);
        return node.raft().commitIndex() == 2;
    }

    @Test
    void aJointConfigurationElectsWithMajoritiesOfBothHalves() {
        assertThat(isElectedBy(2, 3)).as("only the old voters").isFalse();
        assertThat(isElectedBy(4, 5)).as("only the new voters").isFalse();
        assertThat(isElectedBy(2, 4)).as("both majorities").isTrue();
    }

    private static boolean isElectedBy(long one, long other) {
        OneNode node = leaderWithJointConfiguration();
        node.restart();
        node.campaign();
        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
        node.receive(one + ">1 VoteReply t2 yes");
        node.receive(other + ">1 VoteReply t2 yes");
        return node.raft().isLeader();
    }

    @Test
    void aJointConfigurationConfirmsReadsWithMajoritiesOfBothHalves() {
        assertThat(readsWith(2, 3)).as("only the old voters").isFalse();
        assertThat(readsWith(4, 5)).as("only the new voters").isFalse();
        assertThat(readsWith(2, 4)).as("both majorities").isTrue();
    }

    private static boolean readsWith(long one, long other) {
        OneNode node = leaderWithJointConfiguration();
        node.read(7);
        node.receive(one + ">1 HeartbeatReply t1 round 1");
        node.receive(other + ">1 HeartbeatReply t1 round 1");
        return !node.reads.isEmpty();
    }

    // ---- one at a time

    /** Thesis §4.1: the next configuration waits until the previous one is committed. */
    @Test
    void onlyOneChangeIsUnderWay() {
        OneNode node = leaderWithJointConfiguration();
        Configuration joint = node.raft().configuration();

        assertThat(change(node, 1, 2, 3)).isTrue();
        assertThat(node.raft().configuration()).isEqualTo(joint);
        node.matched(2, 2);
        node.matched(4, 2);

        assertThat(node.raft().configuration()).isEqualTo(joint.next());
    }

    /** The correction of 2015 to thesis §4.1: a new leader does not know yet which configurations are committed. */
    @Test
    void aChangeWaitsForACommittedEntryOfTheLeadersTerm() {
        OneNode node = OneNode.of(3).log("[1@1]").leaderOf(4);

        change(node, 1, 2);
        assertThat(node.raft().configuration().isJoint()).isFalse();
        node.matched(2, 2);

        assertThat(node.raft().configuration().isJoint()).isTrue();
    }

    /** Suppose a group of three changes to a single voter that is down: then the group would stop for good. */
    @Test
    void aNewLeaderWaitsForRepliesBeforeAChange() {
        OneNode node = OneNode.of(3).log("[1@1]").leaderOf(4);

        change(node, 3);
        node.matched(2, 2);
        assertThat(node.raft().configuration().isJoint()).isFalse();
        node.matched(3, 2);

        assertThat(node.raft().configuration().isJoint()).isTrue();
    }

    // ---- servers that leave

    /**
     * Thesis §4.2.2: a leader that is not in the new configuration transfers its leadership. No election timeout
     * passes.
     */
    @Test
    void aLeaderThatLeavesTransfersItsLeadershipFirst() {
        OneNode node = settledLeader(3);
        change(node, 2, 3);
        node.sent();

        node.matchedBy2And3(2);

        assertThat(node.sent()).containsExactly("1>2 TimeoutNow t1");
        assertThat(node.raft().configuration().isJoint()).isTrue();
    }

    /** A target may answer the leader, but fail to become the leader itself, for example because its disk is full. */
    @Test
    void aLeaderThatLeavesTriesAnotherTargetAfterAFailure() {
        OneNode node = settledLeader(3);
        change(node, 2, 3);
        node.matchedBy2And3(2);
        assertThat(node.sentTo(2)).endsWith("1>2 TimeoutNow t1");
        node.sent();

        for (long passed = 0; passed < Settings.TIMEOUT_MAX; passed += Settings.HEARTBEAT) {
            node.pass(Settings.HEARTBEAT);
            node.matchedBy2And3(2);
        }

        assertThat(node.sent()).contains("1>3 TimeoutNow t1").doesNotContain("1>2 TimeoutNow t1");
    }

    /** Node 2 reaches only the leader, so its election deposes the leader and fails. */
    @Test
    void aLeaderThatLeavesTriesAnotherTargetInItsNextTerm() {
        RaftCluster cluster = clusterWithNewNode();
        cluster.network.cut(2, 3);
        cluster.network.cut(2, 4);
        cluster.changeVoters(1, List.of(2, 3, 4));
        cluster.settle();
        assertThat(cluster.leaders()).isEmpty();

        cluster.timeout(1);
        cluster.settle();

        assertThat(cluster.leaders()).singleElement().matches(leader -> leader.id > 2);
    }

    @Test
    void aRemovedReplicaDeletesItself() {
        RaftCluster cluster = clusterWithNewNode();

        cluster.changeVoters(1, List.of(2, 3, 4));
        cluster.settle();

        assertThat(cluster.leaders()).as("the leaders").hasSize(1);
        assertThat(cluster.node(1)).as("the removed node").isNull();
    }

    /**
     * §6: "removed servers ... can disrupt the cluster". Servers that hear from a leader do not vote for a removed
     * server, and ignore its term.
     */
    @Test
    void aRemovedReplicaThatReturnsDoesNotDisturbTheGroup() {
        RaftCluster cluster = clusterWithNewNode();
        cluster.isolate(3);
        cluster.changeVoters(1, List.of(1, 2, 4));
        cluster.settle();

        cluster.network.healAll();
        cluster.pass(10_000);

        assertThat(cluster.node(1).isLeader()).isTrue();
        assertThat(cluster.node(1).raft().term()).isEqualTo(1);
    }

    @Test
    void aRemovedReplicaThatReturnsIsNotifiedByAnyReplica() {
        RaftCluster cluster = clusterWithNewNode();
        cluster.isolate(3);
        cluster.changeVoters(1, List.of(1, 2, 4));
        cluster.pass(200);
        cluster.network.healAll();

        cluster.report(2, cluster.node(3).raft().status());
        cluster.settle();

        assertThat(cluster.node(3)).isNull();
    }

    // ---- changes whose leader crashes

    @Test
    void theNextLeaderCompletesAChange() {
        RaftCluster cluster = clusterWithNewNode();
        cluster.changeVoters(1, List.of(1, 2, 4));
        cluster.deliverUntil(
                message -> true, () -> cluster.node(2).raft().configuration().isJoint());
        cluster.crash(1);

        cluster.elect(2);

        assertThat(configurations(cluster, 2)).containsExactly("[1, 2, 3] and [1, 2, 4]", "[1, 2, 4]");
    }

    // ---- lost disks

    /**
     * Two voters have two copies of the data. But one voter alone is no majority, so it cannot replace the lost voter.
     */
    @Test
    void aLostDiskStopsAGroupOfTwoVoters() {
        RaftCluster cluster = RaftCluster.of(2);
        cluster.elect(1);
        cluster.destroy(2);
        cluster.create(3);

        cluster.changeVoters(1, List.of(1, 3));
        cluster.pass(10_000);

        assertThat(cluster.leaders()).isEmpty();
        assertThat(cluster.node(1).raft().commitIndex()).isEqualTo(1);
    }

    @Test
    void aLearnerStartsNoElection() {
        OneNode node = OneNode.learner();

        node.pass(10 * Settings.TIMEOUT_MAX);

        assertThat(node.sent()).isEmpty();
    }

    /**
     * §6: the learner may be a voter in a configuration that it has not received yet. Then a candidate may need its
     * vote.
     */
    @Test
    void aLearnerVotes() {
        OneNode node = OneNode.learner();

        node.receive("2>1 PreVote t1 log 0@0");

        assertThat(node.sent()).containsExactly("1>2 PreVoteReply t1 yes");
    }
}
