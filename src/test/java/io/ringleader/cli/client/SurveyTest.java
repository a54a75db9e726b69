package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SurveyTest {
    private static NodeReport replica(int id, String role, long term, long last, long applied) {
        Map<String, String> raft = new HashMap<>(Map.of("0:role", role, "0:standing", "voter", "0:term", "" + term));
        raft.putAll(Map.of("0:last_index", "" + last, "0:commit_index", "" + applied, "0:applied_index", "" + applied));
        return new NodeReport(id, "", Optional.empty(), Map.of(), raft, Map.of(), Optional.empty());
    }

    private static List<NodeReport> leaderAndFollower(long term, long last, long appliedByFollower) {
        return List.of(replica(1, "leader", term, last, last), replica(2, "follower", term, last, appliedByFollower));
    }

    private static boolean isFollowerInStep(Survey survey) {
        return survey.isInStep(survey.reports().get(1), 0);
    }

    @Test
    void entriesThatArriveDuringTheSurveyDoNotCount() {
        Survey first = Survey.of(leaderAndFollower(3, 100, 90));
        assertThat(first.awaitsVoter()).isTrue();
        Survey second = first.next(leaderAndFollower(3, 200, 100));
        assertThat(isFollowerInStep(second)).isTrue();
        assertThat(second.awaitsVoter()).isFalse();
    }

    @Test
    void aFollowerThatStillCatchesUpIsNotInStep() {
        assertThat(isFollowerInStep(Survey.of(leaderAndFollower(3, 100, 10)).next(leaderAndFollower(3, 100, 99))))
                .isFalse();
    }

    /** After a restart of all nodes, the commit index begins at the snapshot. */
    @Test
    void nobodyIsInStepWhileANewLeaderDoesNotKnowWhatIsCommitted() {
        Survey survey = Survey.of(List.of(replica(1, "leader", 3, 100, 10), replica(2, "follower", 3, 10, 10)));
        assertThat(survey.reports()).noneMatch(node -> survey.isInStep(node, 0));
    }

    @Test
    void entriesThatANewLeaderLacksDoNotCount() {
        assertThat(isFollowerInStep(Survey.of(leaderAndFollower(3, 100, 80)).next(leaderAndFollower(4, 90, 90))))
                .isTrue();
    }

    @Test
    void theShortLogOfAFollowerIsNoGoalOnceTheLeaderAnswers() {
        Survey withoutLeader = Survey.of(List.of(replica(2, "follower", 3, 10, 10)));
        assertThat(isFollowerInStep(withoutLeader.next(leaderAndFollower(3, 100, 10))))
                .isFalse();
    }

    @Test
    void nobodyWaitsForAPartitionWithoutALeader() {
        assertThat(Survey.of(List.of(replica(2, "follower", 3, 100, 99))).awaitsVoter())
                .isFalse();
    }

    @Test
    void nobodyWaitsForAPartitionWithAReplicaThatIsDown() {
        NodeReport leader = replica(1, "leader", 3, 100, 99);
        leader.raft().put("0:lag_2", "1");
        assertThat(Survey.of(List.of(leader, NodeReport.silent(2, "", "down"))).awaitsVoter())
                .isFalse();
    }

    @Test
    void nobodyWaitsForALearner() {
        List<NodeReport> reports = leaderAndFollower(3, 100, 100);
        reports.get(1).raft().put("0:standing", "learner");
        Survey survey = Survey.of(reports);
        assertThat(isFollowerInStep(survey)).isFalse();
        assertThat(survey.awaitsVoter()).isFalse();
    }
}
