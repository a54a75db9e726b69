package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodePollTest {
    private static ReportDraft replica(int id, String role, long term, long last, long applied) {
        Map<String, String> raft = new HashMap<>(Map.of("0:role", role, "0:standing", "voter", "0:term", "" + term));
        raft.putAll(Map.of("0:last_index", "" + last, "0:commit_index", "" + applied, "0:applied_index", "" + applied));
        return new ReportDraft(id, "").with("stats raft", raft);
    }

    private static List<NodeReport> leaderAndFollower(long term, long last, long appliedByFollower) {
        return ReportDraft.parseAll(
                replica(1, "leader", term, last, last), replica(2, "follower", term, last, appliedByFollower));
    }

    private static boolean isFollowerInStep(NodePoll poll) {
        return poll.isInStep(poll.reports().get(1), 0);
    }

    @Test
    void entriesThatArriveDuringThePollDoNotCount() {
        NodePoll first = NodePoll.of(leaderAndFollower(3, 100, 90));
        assertThat(first.awaitsVoter()).isTrue();
        NodePoll second = first.next(leaderAndFollower(3, 200, 100));
        assertThat(isFollowerInStep(second)).isTrue();
        assertThat(second.awaitsVoter()).isFalse();
    }

    @Test
    void aFollowerThatStillCatchesUpIsNotInStep() {
        assertThat(isFollowerInStep(NodePoll.of(leaderAndFollower(3, 100, 10)).next(leaderAndFollower(3, 100, 99))))
                .isFalse();
    }

    /** After a restart of all nodes, the commit index begins at the snapshot. */
    @Test
    void nobodyIsInStepWhileANewLeaderDoesNotKnowWhatIsCommitted() {
        NodePoll poll =
                NodePoll.of(ReportDraft.parseAll(replica(1, "leader", 3, 100, 10), replica(2, "follower", 3, 10, 10)));
        assertThat(poll.reports()).noneMatch(node -> poll.isInStep(node, 0));
    }

    @Test
    void entriesThatANewLeaderLacksDoNotCount() {
        assertThat(isFollowerInStep(NodePoll.of(leaderAndFollower(3, 100, 80)).next(leaderAndFollower(4, 90, 90))))
                .isTrue();
    }

    @Test
    void theShortLogOfAFollowerIsNoGoalOnceTheLeaderAnswers() {
        NodePoll withoutLeader = NodePoll.of(ReportDraft.parseAll(replica(2, "follower", 3, 10, 10)));
        assertThat(isFollowerInStep(withoutLeader.next(leaderAndFollower(3, 100, 10))))
                .isFalse();
    }

    @Test
    void nobodyWaitsForAPartitionWithoutALeader() {
        assertThat(NodePoll.of(ReportDraft.parseAll(replica(2, "follower", 3, 100, 99)))
                        .awaitsVoter())
                .isFalse();
    }

    @Test
    void nobodyWaitsForAPartitionWithAReplicaThatIsDown() {
        ReportDraft leader = replica(1, "leader", 3, 100, 99);
        leader.raft().putAll(Map.of("0:lag_2", "1", "0:sync_2", "replicate"));
        assertThat(NodePoll.of(List.of(leader.parse(), NodeReport.silent(2, "", "down")))
                        .awaitsVoter())
                .isFalse();
    }

    @Test
    void nobodyWaitsForALearner() {
        ReportDraft learner = replica(2, "follower", 3, 100, 100).with("stats raft", Map.of("0:standing", "learner"));
        NodePoll poll = NodePoll.of(ReportDraft.parseAll(replica(1, "leader", 3, 100, 100), learner));
        assertThat(isFollowerInStep(poll)).isFalse();
        assertThat(poll.awaitsVoter()).isFalse();
    }
}
