package io.ringleader.raft;

import static io.ringleader.lab.script.Settings.TIMEOUT_MAX;
import static io.ringleader.lab.script.Settings.TIMEOUT_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Message.PreVote;
import io.ringleader.raft.Message.PreVoteReply;
import io.ringleader.raft.Message.VoteReply;
import org.junit.jupiter.api.Test;

/** Node 1 is a candidate in term 1, whose election takes longer than a timeout. */
class SlowTieTest {
    private static OneNode slowCandidate(int voters) {
        OneNode node = OneNode.fresh(voters);
        node.campaign();
        node.timeout();
        node.advance(TIMEOUT_MIN / 2);
        return node;
    }

    private static boolean askForPreVote(OneNode node, long lastIndexAndTerm) {
        node.sent();
        node.receive(new PreVote(2, 1, 2, lastIndexAndTerm, lastIndexAndTerm));
        return node.sentMessages().contains(new PreVoteReply(1, 2, 2, true));
    }

    @Test
    void aSlowCandidateWithTheLowerIdGoesFirst() {
        assertThat(askForPreVote(slowCandidate(3), 0)).isFalse();
    }

    @Test
    void aLongerLogGoesFirst() {
        assertThat(askForPreVote(slowCandidate(3), 1)).isTrue();
    }

    @Test
    void aCandidateThatNeedsMoreVotesYields() {
        assertThat(askForPreVote(slowCandidate(5), 0)).isTrue();
    }

    @Test
    void aCandidateThatGetsNoMoreTicksYields() {
        OneNode node = slowCandidate(3);
        node.advance(TIMEOUT_MAX);
        assertThat(askForPreVote(node, 0)).isTrue();
    }

    private static OneNode refusedByAll(int voters) {
        OneNode node = slowCandidate(voters);
        node.others().forEach(voter -> node.receive(new VoteReply(voter, 1, 1, false)));
        return node;
    }

    @Test
    void aSlowLoserDoesNotDeposeTheWinnerWithAnEarlierPreVote() {
        OneNode node = refusedByAll(3);
        node.receive(new PreVoteReply(2, 1, 2, true));
        assertThat(node.raft().term()).isEqualTo(1);
    }

    @Test
    void aSlowLoserCampaignsAgainIfNoWinnerAppears() {
        OneNode node = refusedByAll(3);
        node.pass(TIMEOUT_MAX + TIMEOUT_MIN);
        node.receive(new PreVoteReply(2, 1, 2, true));
        assertThat(node.raft().term()).isEqualTo(2);
    }

    @Test
    void aSlowLoserDoesNotWaitIfNoRivalCanHaveWon() {
        OneNode node = refusedByAll(2);
        node.receive(new PreVoteReply(2, 1, 2, true));
        assertThat(node.raft().term()).isEqualTo(2);
    }

    @Test
    void aFrozenVoterDoesNotLengthenTheWaitForAWinner() {
        OneNode node = OneNode.fresh(3);
        node.campaign();
        node.advance(9 * TIMEOUT_MIN);
        node.others().forEach(voter -> node.receive(new VoteReply(voter, 1, 1, false)));
        node.pass(TIMEOUT_MAX + TIMEOUT_MIN / 2);
        node.receive(new PreVoteReply(2, 1, 2, true));
        assertThat(node.raft().term()).isEqualTo(2);
    }

    @Test
    void aYoungCandidateYields() {
        OneNode node = OneNode.fresh(3);
        node.campaign();
        assertThat(askForPreVote(node, 0)).isTrue();
    }
}
