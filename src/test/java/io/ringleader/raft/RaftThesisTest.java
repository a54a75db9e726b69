package io.ringleader.raft;

import static io.ringleader.raft.OneNode.settledLeader;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests claims of Ongaro's thesis that are not in the paper: leadership transfer (§3.10), disruptive servers (§4.2.3),
 * CheckQuorum (§6.2), reads (§6.4), PreVote (§9.6), the leader's disk in parallel with the network (§10.2.1).
 */
class RaftThesisTest {
    private static boolean transfer(OneNode node, long target) {
        return node.node.transfer(target, node.now());
    }

    // ---- §3.10 leadership transfer

    /**
     * Thesis §3.10: "2. The prior leader fully updates the target server's log to match its own, using the normal
     * mechanism."
     */
    @Test
    void aTransferWaitsUntilTheTargetHasTheWholeLog() {
        OneNode node = settledLeader(3);
        node.propose("x");
        node.matched(3, 2);
        node.sent();

        transfer(node, 2);
        assertThat(node.sent()).isEmpty();
        node.matched(2, 2);

        assertThat(node.sent()).containsExactly("1>2 TimeoutNow t1");
    }

    /**
     * Thesis §3.10: "3. ... sends a TimeoutNow request to the target". The target starts an election at once, without a
     * pre-vote.
     */
    @Test
    void theTargetStartsAnElectionAtOnce() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);
        node.receive("2>1 Heartbeat t1 commit 1 round 0");
        node.sent();

        node.receive("2>1 TimeoutNow t1");

        assertThat(node.sent())
                .containsExactly(
                        "1>2 RequestVote t2 log 1@1 for a transfer", "1>3 RequestVote t2 log 1@1 for a transfer");
    }

    /**
     * Thesis §3.10: "If leadership transfer does not complete after about an election timeout, the prior leader
     * aborts."
     */
    @Test
    void aTransferThatDoesNotCompleteIsAborted() {
        OneNode node = settledLeader(3);
        transfer(node, 2);

        for (long passed = 0; passed < Settings.TIMEOUT_MAX; passed += Settings.HEARTBEAT) {
            assertThat(node.raft().propose(new byte[0])).isEqualTo(Raft.Proposed.NOT_LEADER);
            node.pass(Settings.HEARTBEAT);
            node.receive("3>1 HeartbeatReply t1 round 0");
        }

        assertThat(node.raft().propose(new byte[0])).isEqualTo(Raft.Proposed.ACCEPTED);
    }

    /** Thesis §3.10: the owner may know before the timeout that the target has failed. */
    @Test
    void onlyTheEndOfItsTargetAbortsATransferEarly() {
        OneNode node = settledLeader(3);
        transfer(node, 2);

        node.raft().abortTransferTo(3);
        assertThat(node.raft().propose(new byte[0])).isEqualTo(Raft.Proposed.NOT_LEADER);
        node.raft().abortTransferTo(2);
        assertThat(node.raft().propose(new byte[0])).isEqualTo(Raft.Proposed.ACCEPTED);
    }

    /** Thesis §3.10: a late or repeated TimeoutNow starts no election in a later term. */
    @Test
    void aTimeoutNowOfAnEarlierTermIsIgnored() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(5);

        node.receive("2>1 TimeoutNow t4");

        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.raft().term()).isEqualTo(5);
    }

    /** Thesis §3.10: the node must be the leader, and the target must be another voter. */
    @Test
    void leadershipIsTransferredToAnotherVoterOnly() {
        assertThat(transfer(OneNode.fresh(3), 2)).isFalse();
        assertThat(transfer(settledLeader(3), 1)).isFalse();
        assertThat(transfer(settledLeader(3), 9)).isFalse();
    }

    // ---- §4.2.3 disruptive servers

    /**
     * Thesis §4.2.3: "if a server receives a RequestVote request within the minimum election timeout of hearing from a
     * current leader, it does not update its term or grant its vote".
     */
    @ParameterizedTest
    @CsvSource({"0,false", "999,false", "1000,true"})
    void aFollowerWithALeaderIgnoresRequestsForVotes(long millisSince, boolean votes) {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);
        node.receive("2>1 Heartbeat t1 commit 0 round 0");
        node.sent();
        node.pass(millisSince * Settings.MILLI);
        node.sent();

        node.receive("3>1 RequestVote t9 log 5@5");

        assertThat(node.raft().term()).isEqualTo(votes ? 9 : 1);
        assertThat(node.sent()).hasSize(votes ? 1 : 0);
    }

    /** Thesis §4.2.3: a leader that hears from a majority does not step down for a candidate with a higher term. */
    @Test
    void aLeaderIsNotDeposedByADisruptiveServer() {
        OneNode node = settledLeader(3);

        node.receive("3>1 RequestVote t9 log 5@5");

        assertThat(node.raft().isLeader()).isTrue();
        assertThat(node.raft().term()).isEqualTo(1);
    }

    /**
     * Thesis §4.2.3: "a flag indicates that it has permission to disrupt the leader". The target of a transfer sets
     * this flag.
     */
    @Test
    void theTargetOfATransferMayDisruptTheLeader() {
        OneNode node = settledLeader(3);

        node.receive("3>1 RequestVote t2 log 1@1 for a transfer");

        assertThat(node.raft().isLeader()).isFalse();
        assertThat(node.sent()).containsExactly("1>3 VoteReply t2 yes");
    }

    // ---- §6.2 CheckQuorum

    /**
     * Thesis §6.2: "a leader steps down if an election timeout elapses without a successful round of heartbeats to a
     * majority".
     */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void aLeaderWithoutAMajorityStepsDown(int voters) {
        OneNode node = settledLeader(voters);
        int enough = voters / 2;
        for (int i = 0; i < 20; i++) {
            node.pass(Settings.HEARTBEAT);
            node.others().stream().limit(enough).forEach(voter -> node.receive(voter + ">1 HeartbeatReply t1 round 0"));
        }
        assertThat(node.raft().isLeader()).isTrue();

        for (int i = 0; i < 11; i++) {
            node.pass(Settings.HEARTBEAT);
            node.others().stream()
                    .limit(enough - 1)
                    .filter(voter -> node.raft().isLeader())
                    .forEach(voter -> node.receive(voter + ">1 HeartbeatReply t1 round 0"));
        }

        assertThat(node.raft().isLeader()).isFalse();
        assertThat(node.raft().term()).isEqualTo(1);
    }

    // ---- §6.4 reads

    /**
     * Thesis §6.4: "1. If the leader has not yet marked an entry from its current term committed, it waits until it has
     * done so."
     */
    @Test
    void aReadWaitsForAnEntryOfTheLeadersOwnTerm() {
        OneNode node = OneNode.of(3).log("[1@1 2@2]").leaderOf(4);
        node.read(7);
        node.receive("2>1 HeartbeatReply t4 round 0");
        node.receive("3>1 HeartbeatReply t4 round 0");
        assertThat(node.reads).isEmpty();

        node.matched(2, 3);
        node.receive("2>1 HeartbeatReply t4 round 1");

        assertThat(node.reads).containsExactly(new Effects.Read(7, 3));
    }

    /**
     * Thesis §6.4: "2. The leader saves its current commit index": the read need not see entries that are committed
     * later.
     */
    @Test
    void aReadTakesTheCommitIndexOfItsArrival() {
        OneNode node = settledLeader(3);
        node.read(7);
        node.propose("x");
        node.matched(2, 2);

        node.receive("2>1 HeartbeatReply t1 round 1");

        assertThat(node.reads).containsExactly(new Effects.Read(7, 1));
    }

    /**
     * Thesis §6.4: "3. ... issues a new round of heartbeats": a round that was sent before the read arrived proves
     * nothing.
     */
    @Test
    void aRoundThatStartedBeforeTheReadDoesNotCount() {
        OneNode node = settledLeader(3);
        node.read(7);
        node.read(8);

        node.receive("2>1 HeartbeatReply t1 round 1");

        assertThat(node.reads)
                .extracting(Effects.Read::readId)
                .as("an earlier round")
                .doesNotContain(8L)
                .as("the own round")
                .containsExactly(7L);
    }

    /**
     * Thesis §6.4: "the leader can ... use a single round of heartbeats for any number of read-only queries that have
     * accumulated".
     */
    @Test
    void readsOfOneBurstShareARound() {
        OneNode node = settledLeader(3);
        node.raft().read(7, node.now());
        node.raft().read(8, node.now());
        node.node.pump();

        assertThat(node.sentTo(2)).containsExactly("1>2 Heartbeat t1 commit 1 round 1");
        node.receive("3>1 HeartbeatReply t1 round 1");
        assertThat(node.reads).extracting(Effects.Read::readId).containsExactly(7L, 8L);
    }

    /** Thesis §6.4: the leader repeats a lost round of heartbeats at its next periodic heartbeat. */
    @Test
    void aLostRoundIsRepeated() {
        OneNode node = settledLeader(3);
        node.read(7);
        node.sent();

        node.pass(Settings.HEARTBEAT);

        assertThat(node.sentTo(2)).containsExactly("1>2 Heartbeat t1 commit 1 round 1");
    }

    /** Thesis §6.4: a node that is not the leader any more refuses reads. */
    @Test
    void readsAreRefusedWithoutALeader() {
        OneNode follower = OneNode.fresh(3);
        follower.read(7);
        assertThat(follower.refusedReads).containsExactly(7L);

        OneNode leader = OneNode.of(3).leaderOf(1);
        leader.read(7);
        leader.matched(2, 1);
        leader.read(8);
        leader.receive("2>1 Heartbeat t5 commit 0 round 0");
        assertThat(leader.refusedReads).containsExactlyInAnyOrder(7L, 8L);
        assertThat(leader.reads).isEmpty();
    }

    // ---- §9.6 PreVote

    /**
     * Thesis §9.6: "a candidate only increments its term if it first learns from a majority that they would be willing
     * to grant votes".
     */
    @Test
    void theTermRisesOnlyAfterPreVotesOfAMajority() {
        OneNode node = OneNode.fresh(5);
        node.timeout();
        assertThat(node.sent()).hasSize(4).first().isEqualTo("1>2 PreVote t1 log 0@0");

        node.receive("2>1 PreVoteReply t1 yes");
        node.receive("2>1 PreVoteReply t1 yes");
        assertThat(node.raft().term()).isZero();
        node.receive("3>1 PreVoteReply t1 yes");

        assertThat(node.raft().term()).isEqualTo(1);
        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
    }

    /** Thesis §9.6: a pre-vote changes neither the term nor the vote of the voter. */
    @Test
    void aPreVoteChangesNothingAtTheVoter() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(4);

        node.receive("2>1 PreVote t9 log 5@5");

        assertThat(node.sent()).containsExactly("1>2 PreVoteReply t9 yes");
        assertThat(node.raft().term()).isEqualTo(4);
        assertThat(node.state().votedFor()).isEqualTo(HardState.NOBODY);
    }

    /**
     * Thesis §9.6: a node grants a pre-vote if it "has not received heartbeats from a valid leader for at least a
     * baseline election timeout".
     */
    @Test
    void aFollowerWithALeaderGrantsNoPreVote() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(4);
        node.receive("2>1 Heartbeat t4 commit 0 round 0");
        node.sent();

        node.receive("3>1 PreVote t5 log 5@5");

        assertThat(node.sent()).containsExactly("1>3 PreVoteReply t4 no");
    }

    /** Thesis §9.6: a node refuses a pre-vote if its own log is more up-to-date. */
    @ParameterizedTest
    @CsvSource({"5,2,2,true", "5,1,9,true", "5,1,2,false", "5,9,1,false", "4,9,9,false", "3,9,9,false"})
    void aPreVoteFollowsTheRulesOfAVote(long term, long lastIndex, long lastTerm, boolean granted) {
        OneNode node = OneNode.of(3).log("[1@1 2@2]").inTerm(4);

        node.receive("2>1 PreVote t" + term + " log " + lastIndex + "@" + lastTerm);

        assertThat(node.sent())
                .containsExactly("1>2 PreVoteReply t" + (granted ? term : 4) + (granted ? " yes" : " no"));
    }

    /** Thesis §9.6: a node that has voted in its current term can still vote in a later term. */
    @Test
    void aPreVoteDoesNotDependOnEarlierVotes() {
        OneNode node = OneNode.of(3).votedFor(3).log("[1@1]").inTerm(4);

        node.receive("2>1 PreVote t5 log 1@1");

        assertThat(node.sent()).containsExactly("1>2 PreVoteReply t5 yes");
    }

    /**
     * A node that grants a pre-vote delays its own election, so that the other node can win. The delay ends before the
     * other node would try again.
     */
    @Test
    void aNodeWaitsAfterItHasGrantedAPreVote() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(4);
        node.advance(node.state().electionDeadlineNanos() - 1);

        node.receive("2>1 PreVote t5 log 1@1");

        assertThat(node.state().electionDeadlineNanos()).isEqualTo(node.now() + Settings.TIMEOUT_MIN / 2);
    }

    /**
     * A pre-candidate that grants a pre-vote to a node with a better log becomes a follower. Otherwise the two nodes
     * would split the votes.
     */
    @Test
    void aPreCandidateYieldsToABetterLog() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(4);
        node.timeout();

        node.receive("2>1 PreVote t5 log 2@1");
        node.receive("3>1 PreVoteReply t5 yes");

        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.raft().term()).isEqualTo(4);
    }

    @Test
    void preVotesCannotDelayAnElectionAgainAndAgain() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(4);
        for (int i = 0; i < 100; i++) {
            node.receive("2>1 PreVote t5 log 2@1");
            node.advance(50 * Settings.MILLI);
        }

        assertThat(node.raft().untilElectionNanos(node.now())).isNegative();
    }

    /**
     * Suppose two nodes send each other a PreVote. For 100 ms, the node with the lower id refuses, so that it can win
     * itself. It grants the pre-vote at once if the other node has a better log or a higher term.
     */
    @ParameterizedTest
    @CsvSource({"5,1,99,false", "5,1,100,true", "5,2,0,true", "6,1,0,true"})
    void theLowerIdHasPriorityAmongPreCandidates(long term, long lastIndex, long millis, boolean granted) {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(4);
        node.timeout();
        node.sent();
        node.advance(millis * Settings.MILLI);

        node.receive("2>1 PreVote t" + term + " log " + lastIndex + "@1");

        assertThat(node.sent()).containsExactly("1>2 PreVoteReply t" + (granted ? term + " yes" : "4 no"));
    }

    /**
     * The election timeouts of two nodes expire at the same time. One of them wins at once, and the votes are not
     * split.
     */
    @Test
    void twoSimultaneousPreCandidatesDoNotSplitTheVotes() {
        RaftCluster cluster = RaftCluster.threeLedBy(1);
        long term = cluster.node(1).raft().term();
        cluster.crash(1);
        cluster.advance(Settings.TIMEOUT_MAX);

        cluster.tick(2);
        cluster.tick(3);
        cluster.settle();

        assertThat(cluster.leaders()).singleElement().satisfies(leader -> {
            assertThat(leader.id).isEqualTo(2);
            assertThat(leader.raft().term()).isEqualTo(term + 1);
        });
    }

    /**
     * A candidate that can no longer get a majority tries again soon. It does not wait for a whole election timeout.
     */
    @ParameterizedTest
    @CsvSource({"1,false", "2,false", "3,true"})
    void aCandidateThatCannotWinRetriesSoon(int refusals, boolean soon) {
        OneNode node = OneNode.fresh(5);
        node.campaign();

        for (int voter = 2; voter < 2 + refusals; voter++) {
            node.receive(voter + ">1 VoteReply t" + node.raft().term() + " no");
            node.receive(voter + ">1 VoteReply t" + node.raft().term() + " no");
        }

        assertThat(node.state().electionDeadlineNanos() <= node.now() + Settings.TIMEOUT_MIN / 2)
                .isEqualTo(soon);
    }

    // ---- §10.2.1 the leader's disk

    /** Thesis §10.2.1: "the leader ... can write to its disk in parallel with replicating to the followers". */
    @Test
    void entriesAreSentBeforeTheyAreOnTheLeadersDisk() {
        OneNode node = settledLeader(3);
        node.diskIsManual();

        node.propose("x");

        assertThat(node.node.disk.lastIndex()).isEqualTo(1);
        assertThat(node.sentTo(2)).containsExactly("1>2 AppendEntries t1 after 1@1 [2@1] commit 1");
    }

    /**
     * Thesis §10.2.1: "the leader may even commit an entry before it has been written to its own disk, if a majority of
     * followers have".
     */
    @Test
    void anEntryMayCommitBeforeItIsOnTheLeadersDisk() {
        OneNode node = settledLeader(3);
        node.diskIsManual();
        node.propose("x");

        node.matched(2, 2);
        assertThat(node.raft().commitIndex()).isEqualTo(1);
        node.matched(3, 2);

        assertThat(node.raft().commitIndex()).isEqualTo(2);
        assertThat(node.node.disk.lastIndex()).isEqualTo(1);
    }

    /** Thesis §10.2.1: a candidate counts its own vote only when the vote is on its disk. */
    @Test
    void aCandidateCountsItsOwnVoteOnlyOnceItIsDurable() {
        OneNode node = OneNode.fresh(1);
        node.diskIsManual();

        node.timeout();
        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
        node.node.completeDisk(1);

        assertThat(node.raft().isLeader()).isTrue();
    }

    /**
     * Suppose the disk is full. If the node began a new term at each election timeout, the writes that wait for the
     * disk would fill the memory.
     */
    @Test
    void aCandidateBeginsNoNewTermBeforeItsVoteIsDurable() {
        OneNode node = OneNode.fresh(3);
        node.diskIsManual();
        node.campaign();

        node.campaign();
        assertThat(node.raft().term()).isEqualTo(1);
        node.node.completeDisk(1);
        assertThat(node.sent()).contains("1>2 RequestVote t1 log 0@0");
        node.campaign();

        assertThat(node.raft().term()).isEqualTo(2);
    }
}
