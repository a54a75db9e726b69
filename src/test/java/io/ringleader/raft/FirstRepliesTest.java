package io.ringleader.raft;

import static io.ringleader.lab.script.Settings.TIMEOUT_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.Settings;
import org.junit.jupiter.api.Test;

/** How long a new leader waits for the first replies of its voters. */
class FirstRepliesTest {
    private final OneNode node = OneNode.fresh(3);

    @Test
    void aNewLeaderWaitsTwiceAsLongAsItsVotesTook() {
        winAfter(2 * TIMEOUT_MIN);
        assertLeadsForExactly(4 * TIMEOUT_MIN);
    }

    @Test
    void afterFastVotesALeaderWaitsForTheUsualTimeout() {
        winAfter(TIMEOUT_MIN / 10);
        assertLeadsForExactly(TIMEOUT_MIN);
    }

    @Test
    void aNewLeaderWaitsAtMostTenTimeouts() {
        winAfter(9 * TIMEOUT_MIN);
        assertLeadsForExactly(10 * TIMEOUT_MIN);
    }

    @Test
    void theFirstReplyEndsTheLongerWait() {
        winAfter(4 * TIMEOUT_MIN);
        node.matched(2, 1);
        assertLeadsForExactly(TIMEOUT_MIN);
    }

    @Test
    void aLongCandidacyEarnsNoLongerWait() {
        winAfter(10 * TIMEOUT_MIN);
        assertLeadsForExactly(TIMEOUT_MIN);
    }

    @Test
    void anOutageBeforeTheElectionEarnsNoLongerWait() {
        node.campaign();
        node.timeout();
        node.timeout();
        winAfter(0);
        assertLeadsForExactly(TIMEOUT_MIN);
    }

    @Test
    void theOwnDiskEarnsNoLongerWait() {
        node.diskIsManual();
        node.campaign();
        node.pass(3 * TIMEOUT_MIN);
        node.receive("1>1 VoteReply t1 yes");
        node.receive("2>1 VoteReply t1 yes");
        assertLeadsForExactly(TIMEOUT_MIN);
    }

    @Test
    void aPauseOfTheCandidateEarnsNoLongerWait() {
        node.campaign();
        node.pause(3 * TIMEOUT_MIN);
        node.receive("2>1 VoteReply t1 yes");
        assertLeadsForExactly(TIMEOUT_MIN);
    }

    @Test
    void theLongerWaitEndsWithItsTerm() {
        winAfter(4 * TIMEOUT_MIN);
        node.raft().resign("the test wants another term", node.now());
        winAfter(0);
        assertLeadsForExactly(TIMEOUT_MIN);
    }

    @Test
    void aWaitingLeaderAnswersNoReadByALease() {
        OneNode leased = OneNode.of(3).settings(new Settings().leases()).inTerm(0);
        leased.campaign();
        leased.pass(2 * TIMEOUT_MIN);
        leased.receive("2>1 VoteReply t1 yes");
        leased.pass(TIMEOUT_MIN / 10);
        leased.read(7);
        assertThat(leased.raft().isLeader()).isTrue();
        assertThat(leased.reads).isEmpty();
    }

    @Test
    void leadersThatWaitDifferentlyHaveDifferentDescriptions() {
        OneNode other = OneNode.fresh(3);
        other.campaign();
        other.advance(3 * TIMEOUT_MIN);
        node.campaign();
        node.advance(4 * TIMEOUT_MIN);
        assertThat(node.raft().describe(node.now())).isNotEqualTo(other.raft().describe(other.now()));

        other.receive("2>1 VoteReply t1 yes");
        node.receive("2>1 VoteReply t1 yes");
        assertThat(node.raft().describe(node.now())).isNotEqualTo(other.raft().describe(other.now()));
    }

    @Test
    void theDescriptionCapsTheSilenceOfAVoterThatNeverReplies() {
        winAfter(2 * TIMEOUT_MIN);
        node.advance(20 * TIMEOUT_MIN);
        String before = node.raft().describe(node.now());
        node.advance(TIMEOUT_MIN);
        assertThat(node.raft().describe(node.now())).isEqualTo(before);
    }

    /** Node 2 votes after this time. Node 3 never answers. */
    private void winAfter(long nanos) {
        node.campaign();
        node.pass(nanos);
        node.receive("2>1 VoteReply t" + node.raft().term() + " yes");
    }

    private void assertLeadsForExactly(long nanos) {
        node.pass(nanos);
        assertThat(node.raft().isLeader()).as("leads until the end of the wait").isTrue();
        node.pass(1);
        assertThat(node.raft().isLeader()).as("leads after the wait").isFalse();
    }
}
