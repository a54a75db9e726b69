package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchRequest;
import io.ringleader.gateway.BatchResult.Status;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.replica.Health.Syncs;
import io.ringleader.raft.Created;
import io.ringleader.raft.HardState;
import io.ringleader.raft.Message;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.store.PartitionStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node that pauses, or whose peers answer late. Its election timeouts are 300 to 600 ms. */
class SlowNodeTest extends RaftHostHarness {
    private static final String RECOVER = "ringleader recover";

    private final CapturedLog starvation = new CapturedLog(PauseDetector.class);
    private final CapturedLog advice = new CapturedLog(LeaderlessAdvice.class);

    @AfterEach
    void releaseLogs() {
        starvation.close();
        advice.close();
    }

    // ---- elections

    @Test
    void aLeaderStaysThroughItsOwnPause() {
        becomeLeader();
        pause(2_900);
        assertThat(group.raft.isLeader()).isTrue();
        world.runMillis(300);
        assertThat(group.raft.isLeader()).isFalse();
    }

    @Test
    void aLeaderStepsDownAfterAPauseThatHasDelayedTheTimeOfItsPartition() {
        becomeLeader();
        pause(3_200);
        assertThat(group.raft.isLeader()).isFalse();
    }

    @Test
    void aNodeThatHardlyRunsStillCampaigns() {
        deliver("2>1 Heartbeat t5 commit 0 round 0");
        pause(5_000);
        assertThat(sent(Message.PreVote.class)).isEmpty();
        starve(600 / HEARTBEAT_MILLIS, 5_000);
        assertThat(sent(Message.PreVote.class)).isNotEmpty();
    }

    // ---- writes whose clients may have given up

    @Test
    void aLeaderRefusesTheWritesThatHaveWaitedDuringALongPause() {
        becomeLeader();
        assertThat(statusOf(askDuringPause(900))).isEqualTo(Status.BUSY);
        assertThat(group.raft.lastIndex()).isEqualTo(1);

        world.runMillis(HEARTBEAT_MILLIS);
        BatchRequest repeated = ask(write(10));
        acknowledge();
        assertThat(statusOf(repeated)).isEqualTo(Status.OK);
    }

    @Test
    void aLeaderTakesTheWritesThatHaveWaitedDuringAShortPause() {
        becomeLeader();
        BatchRequest write = askDuringPause(800);
        acknowledge();
        assertThat(statusOf(write)).isEqualTo(Status.OK);
    }

    /** No pause has ever deposed an only voter. If it refused, repeated long pauses would stop all its writes. */
    @Test
    void anOnlyVoterTakesTheWritesThatHaveWaitedDuringALongPause() {
        onLoop(() -> host.continueAlone(group, 7, 0, () -> {}));
        world.runMillis(1_000);
        BatchRequest write = askDuringPause(5_000);
        world.runMillis(1);
        assertThat(statusOf(write)).isEqualTo(Status.OK);
    }

    @Test
    void aWriteWaitsOnlyOneTimeoutForTheFirstRepliesToANewLeader() {
        world.runUntil(() -> !sent(Message.PreVote.class).isEmpty(), 1_000);
        deliver("2>1 PreVoteReply t1 yes");
        world.runMillis(1_000);
        deliver("2>1 VoteReply t1 yes");
        BatchRequest write = ask(write(10));
        world.runMillis(300 - HEARTBEAT_MILLIS - 5);
        assertThat(statusOf(write)).isNull();
        world.runMillis(2 * HEARTBEAT_MILLIS);
        assertThat(statusOf(write)).isEqualTo(Status.BUSY);

        acknowledge();
        assertThat(group.raft.commitIndex()).isEqualTo(group.raft.lastIndex()).isEqualTo(1);
    }

    // ---- the disk

    @Test
    void aPauseMakesNoDiskSlow() {
        beginHangingWrite();
        pause(10_000);
        assertThat(syncs()).isEqualTo(Syncs.FAST);
    }

    @Test
    void aPauseMakesNoStoreHang() {
        becomeLeader();
        storeLoop.hold();
        ask(write(10));
        acknowledge();
        world.runMillis(HEARTBEAT_MILLIS);
        pause(10_000);
        assertThat(syncs()).isEqualTo(Syncs.FAST);
    }

    @Test
    void aNodeThatRunsNoticesAHangingDiskOnTimeEvenAfterAPause() {
        pause(10_000);
        beginHangingWrite();
        world.runMillis(440);
        assertThat(syncs()).isEqualTo(Syncs.FAST);
        world.runMillis(10 + HEARTBEAT_MILLIS);
        assertThat(syncs()).isEqualTo(Syncs.SLOW);
        world.runMillis(3_000 - 450);
        assertThat(syncs()).isEqualTo(Syncs.HANGING);
    }

    @Test
    void aStarvedNodeNoticesAHangingDisk() {
        beginHangingWrite();
        starve(3_000 / HEARTBEAT_MILLIS, 500);
        assertThat(syncs()).isEqualTo(Syncs.HANGING);
    }

    // ---- messages

    @Test
    void aStarvedNodeSaysSoOnceAMinute() {
        starve(130, 500);
        assertThat(starvation.warnings())
                .singleElement()
                .asString()
                .startsWith("This node gets too little processor time");
        starve(40, 500);
        assertThat(starvation.warnings()).hasSize(2);
    }

    @Test
    void oneLongPauseIsNoStarvation() {
        world.runMillis(1);
        pause(30_000);
        world.runMillis(20_000);
        assertThat(starvation.warnings()).isEmpty();
    }

    @Test
    void rarePausesAreNoStarvation() {
        for (int i = 0; i < 20; i++) {
            world.runMillis(1_000);
            pause(200);
        }
        assertThat(starvation.warnings()).isEmpty();
    }

    @Test
    void aNodeWhosePeersAnswerLateSaysSoOnceAMinute() {
        repeatForSeconds(65, () -> deliver("2>1 PreVoteReply t0 no"));
        assertThat(advice.warnings())
                .singleElement()
                .asString()
                .contains("answer late")
                .doesNotContain(RECOVER);
        repeatForSeconds(10, () -> deliver("2>1 PreVoteReply t0 no"));
        assertThat(advice.warnings()).hasSize(2);
    }

    @Test
    void aStarvedNodeWithAMajorityDoesNotAdviseToRecover() {
        for (int i = 0; i < 20; i++) {
            deliver("2>1 PreVoteReply t0 no");
            starve(20, 800);
        }
        assertThat(advice.warnings()).isNotEmpty().noneMatch(line -> line.contains(RECOVER));
    }

    /** Reverted replicas send no messages, although their nodes are connected. */
    @Test
    void aNodeWhoseConnectedPeersAreRevertedAdvisesToRecover() {
        world.runMillis(9_900);
        assertThat(advice.warnings()).isEmpty();
        world.runMillis(1_000);
        assertThat(advice.warnings()).singleElement().asString().contains(RECOVER);
    }

    @Test
    void aNodeWhosePeersDoNotDialBackNamesDns() {
        oneWay = List.of(2, 3);
        onLoop(() -> host.lifecycle().createLearner(preferring1(1)));
        world.runMillis(12_000);
        assertThat(advice.warnings()).singleElement().asString().contains("DNS").doesNotContain(RECOVER);
    }

    @Test
    void aMinorityThatDoesNotDialBackDoesNotHideALostMajority() {
        oneWay = List.of(2);
        onLoop(() -> host.setReverted(group, true));
        world.runMillis(12_000);
        assertThat(advice.warnings()).singleElement().asString().contains(RECOVER);
    }

    @Test
    void aNodeWhosePeerHasLostItsDataAdvisesToRecover() {
        repeatForSeconds(12, () -> deliver(new Message.PreVoteReply(2 + FURTHER_SERVER, 1, 0, false)));
        assertThat(advice.warnings()).singleElement().asString().contains(RECOVER);
    }

    @Test
    void aNodeThatHasLostItsOwnDataAdvisesToRecover() {
        onLoop(() -> host.lifecycle().createLearner(preferring1(1)));
        repeatForSeconds(12, () -> deliver("2>1 Heartbeat t5 commit 0 round 0"));
        assertThat(advice.warnings()).singleElement().asString().contains(RECOVER);
    }

    @Test
    void anEmptyReplicaThatWaitsForItsCopyGivesAdviceOnlyWhenItsLeaderFallsSilent() {
        int partition = preferring1(1);
        onLoop(() -> host.lifecycle().createLearner(partition));
        repeatForSeconds(30, () -> {
            deliver("2>1 Heartbeat t5 commit 0 round 0");
            onLoop(() -> host.onSize(partition, 1_000));
        });
        assertThat(advice.warnings()).isEmpty();

        repeatForSeconds(12, () -> deliver("2>1 Heartbeat t5 commit 0 round 0"));
        assertThat(advice.warnings()).singleElement().asString().contains(RECOVER);
    }

    @Test
    void aLearnerThatReachesAMajorityDoesNotAdviseToRecover() {
        addLearner();
        repeatForSeconds(12, () -> deliver("2>1 Heartbeat t5 commit 0 round 0"));
        assertThat(advice.warnings())
                .singleElement()
                .asString()
                .contains("See the logs of the voters")
                .doesNotContain(RECOVER);
    }

    @Test
    void aLearnerThatReachesNoMajorityAdvisesToRecover() {
        addLearner();
        disconnected = List.of(3);
        repeatForSeconds(12, () -> deliver("2>1 Heartbeat t5 commit 0 round 0"));
        assertThat(advice.warnings()).singleElement().asString().contains(RECOVER);
    }

    @Test
    void aRevertedReplicaIsNoPartOfAMajority() {
        onLoop(() -> host.setReverted(group, true));
        repeatForSeconds(12, () -> deliver("2>1 PreVoteReply t0 no"));
        assertThat(advice.warnings()).singleElement().asString().contains(RECOVER);
    }

    @Test
    void aNodeAdvisesToRecoverSoonAfterItsLatePeersHaveGone() {
        repeatForSeconds(12, () -> deliver("2>1 PreVoteReply t0 no"));
        world.runMillis(4_000);
        assertThat(advice.warnings()).hasSize(2).last().asString().contains(RECOVER);
    }

    @Test
    void aNodeWhosePeersHaveHangingDisksNamesTheDisks() {
        repeatForSeconds(
                12, () -> onLoop(() -> host.onHealth(2, new Health(false, false, false, false, Syncs.HANGING))));
        assertThat(advice.warnings())
                .singleElement()
                .asString()
                .contains("Check the disks")
                .doesNotContain(RECOVER);
    }

    /** Adds a learner that knows the voters. One of them is a lost replica of this node. */
    private void addLearner() {
        int partition = preferring1(1);
        Created created = Created.learner(1 + FURTHER_SERVER);
        wal.append(partition, created);
        store.add(partition, new PartitionStore(partition), 0);
        host.add(
                partition,
                new PersistentState(
                        created.server(), new HardState(1, HardState.NOBODY), SnapshotPoint.NONE, VOTERS, List.of()));
    }

    private void pause(int millis) {
        process.standStill(millis * MILLI);
        world.runMillis(millis + 1);
    }

    private void starve(int pauses, int millis) {
        for (int i = 0; i < pauses; i++) {
            pause(millis);
        }
    }

    private BatchRequest askDuringPause(int millis) {
        process.standStill(millis * MILLI);
        BatchRequest write = ask(write(10));
        world.runMillis(millis);
        return write;
    }

    /** The node learns of a new term, and cannot write it. */
    private void beginHangingWrite() {
        logLoop.hold();
        deliver("2>1 Heartbeat t5 commit 0 round 0");
    }

    private Syncs syncs() {
        return host.health().own().syncs();
    }

    private void repeatForSeconds(int seconds, Runnable action) {
        for (int i = 0; i < 2 * seconds; i++) {
            action.run();
            world.runMillis(499);
        }
    }
}
