package io.ringleader.raft;

import static io.ringleader.lab.script.Settings.TIMEOUT_MAX;
import static io.ringleader.lab.script.Settings.TIMEOUT_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.raft.Message.PreVote;
import io.ringleader.raft.Message.PreVoteReply;
import org.junit.jupiter.api.Test;

/** Node 1 is a candidate in term 1, and node 2 asks for its pre-vote. */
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

    @Test
    void aYoungCandidateYields() {
        OneNode node = OneNode.fresh(3);
        node.campaign();
        assertThat(askForPreVote(node, 0)).isTrue();
    }
}
