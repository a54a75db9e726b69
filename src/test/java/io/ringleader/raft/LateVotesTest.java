package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.Settings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The election timer of a candidate in term 2 has expired, because the disks of its voters are slow. */
class LateVotesTest {
    private final OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);

    @BeforeEach
    void campaignInVain() {
        node.receive("2>1 TimeoutNow t1");
        node.sent();
        node.pass(3 * Settings.TIMEOUT_MIN);
        assertThat(node.sentMessages()).anyMatch(Message.PreVote.class::isInstance);
    }

    @Test
    void aLateVoteStillElectsTheCandidate() {
        node.receive("3>1 VoteReply t2 yes");
        assertThat(node.raft().isLeader()).isTrue();
        assertThat(node.raft().term()).isEqualTo(2);
    }

    @Test
    void aPreliminaryVoteBeginsTheNextTermAndIsNoVote() {
        node.receive("3>1 PreVoteReply t3 yes");
        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
        assertThat(node.raft().term()).isEqualTo(3);
    }
}
