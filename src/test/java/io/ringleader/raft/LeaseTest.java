package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.Settings;
import io.ringleader.raft.Message.PreVoteReply;
import io.ringleader.raft.Message.VoteReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests leases (thesis §6.4.1). While a leader has a lease, it serves reads without asking other nodes, and the voters
 * must not elect another leader.
 */
class LeaseTest {
    private static final Settings SETTINGS = new Settings().leases();

    /**
     * A leader of term 2 in a group of three, with all entries committed. No node has answered a round of heartbeats
     * yet.
     */
    private static OneNode leader() {
        OneNode node = OneNode.of(3).settings(SETTINGS).log("[1@1]").leaderOf(2);
        node.matchedBy2And3(2);
        node.sent();
        return node;
    }

    /** Lets the leader send its next heartbeat, and returns the number of this round of heartbeats. */
    private static long heartbeat(OneNode leader) {
        leader.sent();
        leader.pass(Settings.HEARTBEAT);
        return leader.sentMessages().stream()
                .filter(Message.Heartbeat.class::isInstance)
                .mapToLong(message -> ((Message.Heartbeat) message).readRound())
                .max()
                .orElseThrow();
    }

    private static void answer(OneNode leader, int from, long round) {
        leader.receive(from + ">1 HeartbeatReply t" + leader.raft().term() + " round " + round);
    }

    /** Returns a leader with a lease: node 2 has just answered its heartbeat, so the leader has a majority. */
    private static OneNode leaderWithLease() {
        OneNode node = leader();
        answer(node, 2, heartbeat(node));
        node.sent();
        return node;
    }

    private static boolean servesAtOnce(OneNode node, long readId) {
        int before = node.reads.size();
        node.read(readId);
        return node.reads.size() > before;
    }

    @Test
    void aLeaderCommitsOnlyWhatAnAwaitedVoterHas() {
        OneNode node = leader();
        assertThat(node.raft().awaitVoter(3, Long.MAX_VALUE / 2)).isTrue();
        node.propose("x");
        node.propose("y");
        node.matched(2, 4);
        assertThat(node.raft().commitIndex()).isEqualTo(2);
        node.matched(3, 3);
        assertThat(node.raft().commitIndex()).isEqualTo(3);
    }

    @Test
    void aLeaderCommitsWithoutAnAwaitedVoterWhenTheTimeIsUp() {
        OneNode node = leader();
        node.raft().awaitVoter(3, Long.MIN_VALUE);
        node.propose("x");
        node.matched(2, 3);
        assertThat(node.raft().commitIndex()).isEqualTo(2);
        heartbeat(node);
        assertThat(node.raft().commitIndex()).isEqualTo(3);
    }

    @Test
    void aServerThatDoesNotVoteIsNotAwaited() {
        assertThat(leader().raft().awaitVoter(4, Long.MAX_VALUE / 2)).isFalse();
    }

    @Test
    void aLeaderWithALeaseServesAReadAtOnce() {
        OneNode node = leaderWithLease();
        node.read(7);
        assertThat(node.reads).containsExactly(new Effects.Read(7, 2));
        assertThat(node.sent()).isEmpty();
    }

    @Test
    void aSingleVoterServesAReadInTheBurstOfAHeartbeat() {
        OneNode node = OneNode.of(1).settings(SETTINGS).log("[1@1]").leaderOf(2);
        node.advance(Settings.TIMEOUT_MAX); // its lease has run out
        node.raft().read(7, node.now());
        node.pass(0);
        assertThat(node.reads).extracting(Effects.Read::readId).containsExactly(7L);
    }

    /** A single voter has no followers that answer its heartbeats. So it must not keep a list of unanswered rounds. */
    @Test
    void aSingleVoterRemembersNoUnansweredRounds() {
        OneNode node = OneNode.of(1).settings(SETTINGS).leaderOf(1);
        node.pass(Settings.HEARTBEAT);
        node.pass(Settings.HEARTBEAT);
        assertThat(node.raft().describe(node.now())).contains("lease for").doesNotContain(" sent ");
    }

    @Test
    void withoutRepliesOfAMajorityThereIsNoLease() {
        OneNode node = leader();
        heartbeat(node);
        assertThat(servesAtOnce(node, 7)).isFalse();
        OneNode five = OneNode.of(5).settings(SETTINGS).log("[1@1]").leaderOf(2);
        List.of(2, 3, 4, 5).forEach(voter -> five.matched(voter, 2));
        answer(five, 2, heartbeat(five));
        assertThat(servesAtOnce(five, 7)).isFalse();
    }

    @Test
    void aLeaseBeginsWhenTheHeartbeatIsSent() {
        OneNode node = leader();
        long round = heartbeat(node);
        long sentNanos = node.now();
        node.pass(Settings.HEARTBEAT / 2);
        answer(node, 2, round);
        assertLeaseEndsAt(node, sentNanos + Settings.TIMEOUT_MIN);
    }

    private static void assertLeaseEndsAt(OneNode node, long nanos) {
        node.advance(nanos - 1 - node.now());
        assertThat(servesAtOnce(node, 7)).isTrue();
        node.advance(1);
        assertThat(servesAtOnce(node, 8)).isFalse();
    }

    @Test
    void aLeaseBeginsWithTheRoundThatWasAnswered() {
        OneNode node = leader();
        long round = heartbeat(node);
        long sentNanos = node.now();
        heartbeat(node);
        answer(node, 2, round);
        assertLeaseEndsAt(node, sentNanos + Settings.TIMEOUT_MIN);
    }

    @Test
    void aLeaseNeedsACommittedEntryOfTheLeadersTerm() {
        OneNode node = OneNode.of(3).settings(SETTINGS).log("[1@1]").leaderOf(2);
        answer(node, 2, heartbeat(node));
        assertThat(servesAtOnce(node, 7)).isFalse();
    }

    @Test
    void aReplyOfALearnerDoesNotCountForALease() {
        OneNode node = OneNode.of(3).settings(SETTINGS).log("[1@1]").leaderOf(2);
        node.matched(2, 2);
        node.node.changeVoters(new Configuration(1, List.of(1L, 2L, 4L)), node.now());
        long round = heartbeat(node);
        answer(node, 4, round);
        assertThat(servesAtOnce(node, 7)).isFalse();
        answer(node, 2, round);
        assertThat(servesAtOnce(node, 8)).isTrue();
    }

    /**
     * The target of a transfer starts an election at once, and the voters do not wait until the lease of the old leader
     * ends.
     */
    @Test
    void aLeaderThatSentTimeoutNowHasNoLeaseInThatTerm() {
        OneNode node = leaderWithLease();
        node.node.transfer(2, node.now());
        assertThat(node.sent()).contains("1>2 TimeoutNow t2");
        assertThat(servesAtOnce(node, 7)).isFalse();
        for (int i = 0; i < 25; i++) {
            answer(node, 2, heartbeat(node));
        }
        assertThat(node.raft().isTransferring()).isFalse();
        assertThat(servesAtOnce(node, 8)).isFalse();
    }

    @Test
    void aLeaderThatAbortsATransferAfterTimeoutNowGetsNoLeaseBack() {
        OneNode node = leaderWithLease();
        node.node.transfer(2, node.now());
        assertThat(node.sent()).contains("1>2 TimeoutNow t2");
        node.raft().abortTransferTo(2);
        assertThat(node.raft().isTransferring()).isFalse();
        answer(node, 3, heartbeat(node));
        assertThat(servesAtOnce(node, 7)).isFalse();
    }

    @Test
    void aTransferKeepsTheLeaseUntilTimeoutNowIsSent() {
        OneNode node = leaderWithLease();
        node.propose("x");
        node.node.transfer(2, node.now());
        assertThat(servesAtOnce(node, 7)).isTrue();
    }

    @Test
    void aNewLeaderHasNoLease() {
        OneNode node = leaderWithLease();
        node.receive("3>1 Heartbeat t3 commit 0 round 0");
        assertThat(servesAtOnce(node, 7)).isFalse();
        node.winElection();
        node.matched(2, node.state().log.lastIndex());
        assertThat(servesAtOnce(node, 8)).isFalse();
    }

    @Test
    void aLeaderWithALeaseAnswersAFollowerAtOnce() {
        OneNode node = OneNode.of(5).settings(SETTINGS).log("[1@1]").leaderOf(2);
        node.matchedBy2And3(2);
        long round = heartbeat(node);
        answer(node, 2, round);
        answer(node, 3, round);
        node.receive("2>1 ReadIndex t2");
        assertThat(node.sent()).containsExactly("1>2 ReadIndexReply t2 index 2");
    }

    @Test
    void withoutLeasesOnlyReadsBeginRounds() {
        OneNode node = OneNode.of(3).log("[1@1]").leaderOf(2);
        node.matched(2, 2);
        assertThat(heartbeat(node)).isZero();
        answer(node, 2, 0);
        assertThat(servesAtOnce(node, 7)).isFalse();
    }

    // ---- voters

    private static boolean grants(OneNode node, long term, boolean transfer) {
        node.sent();
        node.receive("3>1 RequestVote t" + term + " log 9@" + (term - 1) + (transfer ? " for a transfer" : ""));
        return node.sentMessages().contains(new VoteReply(OneNode.ID, 3, term, true));
    }

    @Test
    void aRestartedVoterVotesForNoNodeForAnElectionTimeout() {
        OneNode node = OneNode.of(3).settings(SETTINGS).log("[1@1]").inTerm(1);
        node.receive("2>1 Heartbeat t1 commit 0 round 0");
        node.restart();
        node.advance(Settings.TIMEOUT_MIN - 1);
        node.receive("3>1 PreVote t2 log 9@1");
        assertThat(node.sentMessages()).containsExactly(new PreVoteReply(OneNode.ID, 3, 1, false));
        assertThat(grants(node, 2, false)).isFalse();
        node.advance(1);
        assertThat(grants(node, 2, false)).isTrue();
    }

    @Test
    void aVoterHonorsALeaseThatIsLongerThanItsOwnElectionTimeout() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);
        node.raft().useLeases(0, 3 * Settings.TIMEOUT_MIN, 0);
        node.receive("2>1 Heartbeat t1 commit 0 round 0");
        node.advance(3 * Settings.TIMEOUT_MIN - 1);
        assertThat(grants(node, 2, false)).isFalse();
        node.advance(1);
        assertThat(grants(node, 2, false)).isTrue();
    }

    /**
     * A voter hears from the leader of term 1, and then learns from another server that there is a term 2. The leader
     * of term 1 may still have a lease, so the voter must not vote for a candidate of term 2 yet.
     */
    @Test
    void aVoterStaysWithTheLeaderInALaterTermToo() {
        OneNode node = OneNode.of(3).settings(SETTINGS).log("[1@1]").inTerm(1);
        node.receive("2>1 Heartbeat t1 commit 0 round 0");
        node.receive("3>1 PreVoteReply t2 no");
        assertThat(node.raft().term()).isEqualTo(2);
        assertThat(grants(node, 2, false)).isFalse();
        node.advance(Settings.TIMEOUT_MIN);
        assertThat(grants(node, 2, false)).isTrue();
    }

    @Test
    void aVoterVotesAtOnceForTheTargetOfATransfer() {
        OneNode node = OneNode.of(3).settings(SETTINGS).log("[1@1]").inTerm(1);
        node.receive("2>1 Heartbeat t1 commit 0 round 0");
        assertThat(grants(node, 2, true)).isTrue();
        OneNode target = OneNode.of(3).settings(SETTINGS).log("[1@1]").inTerm(1);
        target.receive("2>1 Heartbeat t1 commit 0 round 0");
        target.receive("2>1 TimeoutNow t1");
        assertThat(target.raft().role()).isEqualTo(Role.CANDIDATE);
    }
}
