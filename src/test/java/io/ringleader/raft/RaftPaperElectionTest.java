package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.Settings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the claims of §5.1, §5.2 and §5.4.1 of the extended Raft paper: terms, leader election, the election
 * restriction.
 */
class RaftPaperElectionTest {
    private static OneNode inRole(Role role) {
        OneNode node = OneNode.fresh(3);
        if (role == Role.PRE_CANDIDATE) {
            node.timeout();
        } else if (role == Role.CANDIDATE) {
            node.campaign();
        } else if (role == Role.LEADER) {
            node = OneNode.of(3).leaderOf(1);
        }
        node.sent();
        assertThat(node.raft().role()).isEqualTo(role);
        return node;
    }

    /**
     * §5.1: "If one server's current term is smaller than the other's, then it updates its current term to the larger
     * value."
     */
    @ParameterizedTest
    @EnumSource(Role.class)
    void aServerUpdatesItsTermToALargerOne(Role role) {
        OneNode node = inRole(role);

        node.receive("2>1 AppendEntries t7 after 0@0 [] commit 0");

        assertThat(node.raft().term()).isEqualTo(7);
        assertThat(node.node.disk.hardState().term()).isEqualTo(7);
        assertThat(node.node.disk.hardState()).as("the vote").isEqualTo(new HardState(7, HardState.NOBODY));
    }

    /**
     * §5.1: "If a candidate or leader discovers that its term is out of date, it immediately reverts to follower
     * state."
     */
    @ParameterizedTest
    @EnumSource(Role.class)
    void aCandidateOrLeaderOfAnOldTermBecomesAFollower(Role role) {
        OneNode node = inRole(role);

        node.receive("2>1 VoteReply t9 no");

        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.raft().leader()).isEqualTo(HardState.NOBODY);
    }

    /** §5.1: "If a server receives a request with a stale term number, it rejects the request." */
    @Test
    void aRequestWithAStaleTermIsRejected() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(5);

        node.receive("2>1 AppendEntries t4 after 1@1 [2@4] commit 1");
        node.receive("2>1 Heartbeat t4 commit 1 round 0");
        node.receive("2>1 RequestVote t4 log 9@4");

        assertThat(node.log()).as("no effect").isEqualTo("[1@1]");
        assertThat(node.raft().commitIndex()).as("no effect").isZero();
        assertThat(node.sent())
                .as("the rejections")
                .containsExactly(
                        "1>2 AppendReply t5 refused 0, log ends before 1",
                        "1>2 AppendReply t5 refused 0, log ends before 1",
                        "1>2 VoteReply t5 no");
    }

    /** §5.2: "When servers start up, they begin as followers." */
    @Test
    void serversStartAsFollowers() {
        OneNode node = OneNode.of(3).votedFor(1).log("[1@1 2@4]").inTerm(4);

        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.raft().term()).isEqualTo(4);
        assertThat(node.sent()).isEmpty();
    }

    /** §5.2: "A server remains in follower state as long as it receives valid RPCs from a leader or candidate." */
    @Test
    void aFollowerThatReceivesHeartbeatsStaysAFollower() {
        OneNode node = OneNode.of(3).inTerm(1);
        for (int i = 0; i < 100; i++) {
            node.receive("2>1 Heartbeat t1 commit 0 round 0");
            node.pass(Settings.TIMEOUT_MIN - 1);
        }

        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.raft().leader()).isEqualTo(2);
    }

    /** §5.2: "Leaders send periodic heartbeats to all followers in order to maintain their authority." */
    @Test
    void aLeaderSendsPeriodicHeartbeatsToAll() {
        OneNode node = OneNode.of(3).leaderOf(1);
        node.matchedBy2And3(1);
        node.sent();

        node.pass(Settings.HEARTBEAT);

        assertThat(node.sent())
                .as("one for each follower")
                .hasSize(2)
                .as("the heartbeats")
                .containsExactly("1>2 Heartbeat t1 commit 1 round 0", "1>3 Heartbeat t1 commit 1 round 0");
    }

    /**
     * §5.2: "If a follower receives no communication over a period of time called the election timeout, it begins an
     * election."
     */
    @Test
    void aFollowerWithoutALeaderBeginsAnElection() {
        OneNode node = OneNode.fresh(3);

        node.pass(Settings.TIMEOUT_MIN - 1);
        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        node.pass(Settings.TIMEOUT_MAX - Settings.TIMEOUT_MIN + 1);

        assertThat(node.raft().role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    /**
     * §5.2: "To begin an election, a follower increments its current term and transitions to candidate state. It then
     * votes for itself ..."
     */
    @Test
    void aCandidateVotesForItselfInANewTerm() {
        OneNode node = OneNode.of(3).inTerm(4);

        node.campaign();

        assertThat(node.raft().role()).as("the role").isEqualTo(Role.CANDIDATE);
        assertThat(node.node.disk.hardState().term()).as("the term").isEqualTo(5);
        assertThat(node.node.disk.hardState()).as("the vote").isEqualTo(new HardState(5, OneNode.ID));
    }

    /** §5.2: "... and issues RequestVote RPCs in parallel to each of the other servers in the cluster." */
    @Test
    void aCandidateAsksAllOtherServersForVotes() {
        OneNode node = OneNode.of(3).log("[1@2 2@4]").inTerm(4);

        node.campaign();

        assertThat(node.sent()).containsExactly("1>2 RequestVote t5 log 2@4", "1>3 RequestVote t5 log 2@4");
    }

    /**
     * §5.2: "A candidate wins an election if it receives votes from a majority of the servers in the full cluster for
     * the same term."
     */
    @ParameterizedTest
    @CsvSource({
        "1,0,true",
        "2,0,false",
        "2,1,true",
        "3,0,false",
        "3,1,true",
        "4,1,false",
        "4,2,true",
        "5,1,false",
        "5,2,true"
    })
    void aCandidateWinsWithVotesFromAMajorityOfTheFullCluster(int voters, int granted, boolean wins) {
        OneNode node = OneNode.fresh(voters);
        node.campaign();

        for (int voter = 2; voter < 2 + granted; voter++) {
            node.receive(voter + ">1 VoteReply t1 yes");
        }

        assertThat(node.raft().isLeader())
                .as(wins ? "a majority" : "no majority")
                .isEqualTo(wins);
    }

    /** §5.2: a candidate needs votes "for the same term", so a vote of an earlier election does not count. */
    @Test
    void aVoteOfAnEarlierTermDoesNotCount() {
        OneNode node = OneNode.fresh(3);
        node.campaign();
        node.campaign();

        node.receive("2>1 VoteReply t1 yes");

        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
    }

    /** §5.2: "Each server will vote for at most one candidate in a given term, on a first-come-first-served basis." */
    @Test
    void aServerVotesForAtMostOneCandidateInATerm() {
        OneNode node = OneNode.fresh(3);

        node.receive("2>1 RequestVote t1 log 0@0");
        node.receive("3>1 RequestVote t1 log 0@0");
        node.receive("2>1 RequestVote t1 log 0@0");

        assertThat(node.sent())
                .as("no second vote")
                .doesNotContain("1>3 VoteReply t1 yes")
                .as("the first vote")
                .contains("1>2 VoteReply t1 yes")
                .as("a repeated request")
                .doesNotContain("1>2 VoteReply t1 no")
                .as("the replies")
                .containsExactly("1>2 VoteReply t1 yes", "1>3 VoteReply t1 no", "1>2 VoteReply t1 yes");
    }

    /** Figure 2: votedFor is persistent, so a restart does not give a second vote. */
    @Test
    void aVoteSurvivesARestart() {
        OneNode node = OneNode.fresh(3);
        node.receive("2>1 RequestVote t1 log 0@0");

        node.restart();
        node.receive("3>1 RequestVote t1 log 0@0");

        assertThat(node.sent())
                .as("no second vote")
                .doesNotContain("1>3 VoteReply t1 yes")
                .as("the reply")
                .containsExactly("1>3 VoteReply t1 no");
    }

    /**
     * §5.2: "Once a candidate wins an election, it becomes leader. It then sends heartbeat messages to all of the other
     * servers."
     */
    @Test
    void aNewLeaderSendsHeartbeatsAtOnce() {
        OneNode node = OneNode.fresh(3);
        node.campaign();
        node.sent();

        node.receive("2>1 VoteReply t1 yes");

        assertThat(node.sent())
                .containsExactly(
                        "1>2 AppendEntries t1 after 0@0 [1@1] commit 0",
                        "1>3 AppendEntries t1 after 0@0 [1@1] commit 0");
    }

    /**
     * §5.2: "If the leader's term is at least as large as the candidate's current term, then the candidate recognizes
     * the leader as legitimate and returns to follower state."
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aCandidateRecognizesALeaderOfItsTermOrALaterOne(long term) {
        OneNode node = inRole(Role.CANDIDATE);

        node.receive("3>1 Heartbeat t" + term + " commit 0 round 0");

        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.raft().leader()).isEqualTo(3);
    }

    /**
     * §5.2: "If the term in the RPC is smaller than the candidate's current term, then the candidate rejects the RPC
     * and continues."
     */
    @Test
    void aCandidateRejectsALeaderOfAnEarlierTerm() {
        OneNode node = OneNode.of(3).inTerm(3);
        node.campaign();

        node.receive("3>1 Heartbeat t3 commit 0 round 0");

        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
    }

    /** §5.2: "each candidate will time out and start a new election by incrementing its term". */
    @Test
    void aCandidateWithoutAResultStartsANewElection() {
        OneNode node = inRole(Role.CANDIDATE);

        node.campaign();

        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
        assertThat(node.raft().term()).isEqualTo(2);
    }

    /** §5.2: "election timeouts are chosen randomly from a fixed interval", each time an election starts. */
    @Test
    void electionTimeoutsAreRandomWithinAFixedInterval() {
        OneNode node = OneNode.fresh(3);
        Set<Long> timeouts = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            node.timeout();
            long timeout = node.state().electionDeadlineNanos() - node.now();
            assertThat(timeout).isBetween(Settings.TIMEOUT_MIN, Settings.TIMEOUT_MAX);
            timeouts.add(timeout);
        }

        assertThat(timeouts).hasSizeGreaterThan(90);
    }

    /**
     * §5.4.1: "If the logs have last entries with different terms, then the log with the later term is more up-to-date.
     * If the logs end with the same term, then whichever log is longer is more up-to-date." The voter has 2 entries,
     * the last of term 3.
     */
    @ParameterizedTest
    @CsvSource({"2,3,true", "3,3,true", "1,3,false", "1,4,true", "9,2,false", "0,0,false"})
    void aVoterDeniesItsVoteIfItsOwnLogIsMoreUpToDate(long lastIndex, long lastTerm, boolean granted) {
        OneNode node = OneNode.of(3).log("[1@1 2@3]").inTerm(4);

        node.receive("2>1 RequestVote t5 log " + lastIndex + "@" + lastTerm);

        assertThat(node.sent())
                .as(granted ? "an up-to-date log" : "an older log")
                .doesNotContain("1>2 VoteReply t5 " + (granted ? "no" : "yes"))
                .as("the reply")
                .containsExactly("1>2 VoteReply t5 " + (granted ? "yes" : "no"));
    }

    /** §5.4.1: the comparison includes entries that are only in the snapshot. */
    @Test
    void aVoterComparesWithItsSnapshotIfItsLogIsEmpty() {
        OneNode node = OneNode.of(3).snapshot("[1@1 2@1 3@1 4@1 5@1]").inTerm(4);

        node.receive("2>1 RequestVote t5 log 4@1");
        node.receive("3>1 RequestVote t5 log 5@1");

        assertThat(node.sent())
                .as("an older log")
                .doesNotContain("1>2 VoteReply t5 yes")
                .as("an up-to-date log")
                .containsExactly("1>2 VoteReply t5 no", "1>3 VoteReply t5 yes");
    }

    /** Figure 2: "If election timeout elapses without ... granting vote to candidate: convert to candidate". */
    @Test
    void onlyAGrantedVoteResetsTheElectionTimer() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);
        node.pass(Settings.TIMEOUT_MIN / 2);
        long deadline = node.state().electionDeadlineNanos();

        node.receive("2>1 RequestVote t2 log 0@0");
        assertThat(node.state().electionDeadlineNanos()).isEqualTo(deadline);

        node.receive("3>1 RequestVote t2 log 1@1");
        assertThat(node.state().electionDeadlineNanos()).isNotEqualTo(deadline);
    }

    /** Accepts any reply, so that the exercise "vote" does not blame the timer for a wrong vote. */
    @Test
    void theElectionTimerIsResetExactlyIfTheReplyGrantsTheVote() {
        OneNode node = OneNode.of(3).log("[1@1]").inTerm(1);
        for (String request : List.of("2>1 RequestVote t2 log 0@0", "3>1 RequestVote t2 log 1@1")) {
            node.pass(Settings.TIMEOUT_MIN / 4);
            long deadline = node.state().electionDeadlineNanos();

            node.receive(request);

            boolean isGranted = node.sent().stream().anyMatch(reply -> reply.endsWith("yes"));
            assertThat(node.state().electionDeadlineNanos() != deadline)
                    .as(isGranted ? "a vote resets the timer" : "only a vote resets the timer")
                    .isEqualTo(isGranted);
        }
    }
}
