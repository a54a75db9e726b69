package io.ringleader.raft;

import static io.ringleader.lab.script.Settings.HEARTBEAT;
import static io.ringleader.lab.script.Settings.TIMEOUT_MAX;
import static io.ringleader.lab.script.Settings.TIMEOUT_MIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringleader.lab.script.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a pause that the owner reports postpones, and what it does not. */
class PausedTest {
    private static final long LONG = 60 * TIMEOUT_MIN;

    @Test
    void aPauseDoesNotCountTowardsTheElectionTimeout() {
        OneNode node = follower();
        node.pass(HEARTBEAT);
        long left = untilElection(node);
        node.pause(LONG);
        node.pass(left - 1);
        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        node.pass(1);
        assertThat(node.raft().role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void aPauseIsNoSilenceOfTheFollowers() {
        OneNode node = OneNode.settledLeader(3);
        node.pause(LONG);
        node.pass(TIMEOUT_MIN);
        assertThat(node.raft().isLeader()).isTrue();
        node.pass(1);
        assertThat(node.raft().isLeader()).isFalse();
    }

    @Test
    void aGapBetweenTicksIsNoPause() {
        OneNode node = OneNode.settledLeader(3);
        node.pass(LONG);
        assertThat(node.raft().isLeader()).isFalse();
    }

    @Test
    void repeatedPausesLeaveAFollowerItsTimeoutInRunningTime() {
        OneNode node = follower();
        long timeout = untilElection(node);
        assertThat(runningTimeAs(Role.FOLLOWER, node)).isBetween(timeout, timeout + HEARTBEAT);
    }

    @Test
    void repeatedPausesLeaveALeaderItsTimeoutInRunningTime() {
        assertThat(runningTimeAs(Role.LEADER, OneNode.settledLeader(3))).isEqualTo(TIMEOUT_MIN + HEARTBEAT);
    }

    @Test
    void aPauseThatIsReportedTwiceCountsOnce() {
        OneNode node = follower();
        long left = untilElection(node);
        node.pause(LONG);
        node.raft().paused(LONG, node.now());
        assertThat(untilElection(node)).isEqualTo(left);
    }

    @Test
    void aPauseBeforeTheLastHeartbeatPostponesNoElection() {
        OneNode node = follower();
        receiveBeforeThePauseIsReported(node, "2>1 Heartbeat t1 commit 0 round 0");
        assertThat(untilElection(node)).isLessThanOrEqualTo(TIMEOUT_MAX);
    }

    @Test
    void aPauseBeforeAGrantedPreVotePostponesNoElection() {
        OneNode node = follower();
        receiveBeforeThePauseIsReported(node, "3>1 PreVote t2 log 0@0");
        assertThat(untilElection(node)).isEqualTo(TIMEOUT_MIN / 2);
    }

    @Test
    void aPauseBeforeTheLastReplyPostponesNoStepDown() {
        OneNode node = OneNode.settledLeader(3);
        receiveBeforeThePauseIsReported(node, "2>1 HeartbeatReply t1 round 0");
        node.pass(TIMEOUT_MIN + 1);
        assertThat(node.raft().isLeader()).isFalse();
    }

    @Test
    void aPausePostponesNoUrgentElection() {
        OneNode node = follower();
        node.raft().leaderEnded(HEARTBEAT, node.now());
        node.pause(LONG);
        node.pass(0);
        assertThat(node.raft().role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void aPauseDoesNotExtendTheRefusalOfVotes() {
        OneNode node = follower();
        node.pause(TIMEOUT_MIN - 1);
        node.receive("3>1 RequestVote t2 log 0@0");
        assertThat(node.raft().votedFor()).isEqualTo(HardState.NOBODY);
        node.pause(1);
        node.receive("3>1 RequestVote t2 log 0@0");
        assertThat(node.raft().votedFor()).isEqualTo(3);
    }

    @Test
    void aPauseDoesNotExtendALease() {
        OneNode node = OneNode.of(3).settings(new Settings().leases()).leaderOf(1);
        node.matchedBy2And3(1);
        node.pass(0);
        node.receive("2>1 HeartbeatReply t1 round 1");
        node.pause(TIMEOUT_MIN - 1);
        node.read(7);
        node.pause(1);
        node.read(8);
        assertThat(node.raft().isLeader()).isTrue();
        assertThat(node.reads).extracting(Effects.Read::readId).containsExactly(7L);
    }

    @Test
    void aPauseCausesNoStepAndNoEffects() {
        List<Step> steps = new ArrayList<>();
        StepObserver observer = new StepObserver() {
            @Override
            public void took(Raft raft, Step step, Effects effects) {
                steps.add(step);
            }
        };
        PersistentState stored = PersistentState.of(Created.voter(1, List.of(1L, 2L, 3L)));
        Raft raft = new Raft(stored, RaftConfig.defaults(), new Random(1), 0, observer);
        raft.paused(LONG, LONG);
        assertThat(steps).isEmpty();
        assertThat(raft.takeEffects().isEmpty()).isTrue();
    }

    @Test
    void aNegativePauseIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> follower().raft().paused(-1, 0))
                .withMessage("A pause of -1 ns must be 0 ns or longer.");
    }

    private static OneNode follower() {
        OneNode node = OneNode.of(3).inTerm(1);
        node.receive("2>1 Heartbeat t1 commit 0 round 0");
        return node;
    }

    private static long untilElection(OneNode node) {
        return node.raft().untilElectionNanos(node.now());
    }

    private static void receiveBeforeThePauseIsReported(OneNode node, String message) {
        node.advance(LONG);
        node.receive(message);
        node.raft().paused(LONG, node.now());
    }

    /** Lets the node pause, and run for a heartbeat interval, until it leaves the role. */
    private static long runningTimeAs(Role role, OneNode node) {
        long running = 0;
        for (; node.raft().role() == role && running < LONG; running += HEARTBEAT) {
            node.pause(LONG);
            node.pass(HEARTBEAT);
        }
        return running;
    }
}
