package io.ringleader.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.LockTimes;
import io.ringleader.node.ClientSide;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.command.Vote;
import io.ringleader.store.transaction.Unsettled;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionResolverTest {
    private final ClientSide side = new ClientSide();
    private boolean isStarved;
    private final TransactionResolver resolver = new TransactionResolver(
            side.router, side.coordinator, side.world, () -> isStarved, ClientSide.COMMAND_TIMEOUT_MILLIS);

    @Test
    void aLeaderEndsTheTransactionOfASilentNodeAtOnce() {
        reportLockOfSilentNode();
        assertThat(side.next().op()).isEqualTo(Op.SETTLE);
    }

    @Test
    void aStarvedLeaderEndsTheTransactionOfASilentNodeOnlyAfterAWait() {
        isStarved = true;
        reportLockOfSilentNode();
        side.world.runMillis(LockTimes.leaderPins(ClientSide.COMMAND_TIMEOUT_MILLIS) + 1);
        assertThat(side.asked).isEmpty();
        reportLockOfSilentNode();
        assertThat(side.next().op()).isEqualTo(Op.SETTLE);
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 6})
    void aLeaderEndsTheTransactionOfAnotherIncarnationAtOnce(long connected) {
        reportLockOfIncarnation(5, connected);
        assertThat(side.next().op()).isEqualTo(Op.SETTLE);
    }

    @Test
    void aLeaderLeavesTheTransactionOfTheConnectedIncarnationAlone() {
        reportLockOfIncarnation(5, 5);
        side.world.runMillis(100);
        assertThat(side.asked).isEmpty();
    }

    private void reportLockOfIncarnation(long incarnation, long connected) {
        side.loop.execute(() -> {
            side.router.onLeaderChanged(0, 1);
            side.router.leaders.onReach(2, true);
            resolver.onIncarnation(2, connected);
            resolver.onUnsettled(0, List.of(new Unsettled(new TransactionId(2, incarnation, 1), true, new int[] {0})));
        });
    }

    private void reportLockOfSilentNode() {
        side.loop.execute(() -> {
            side.router.onLeaderChanged(0, 1);
            side.router.leaders.onReach(2, false);
            resolver.onUnsettled(0, List.of(new Unsettled(new TransactionId(2, 1, 1), true, new int[] {0})));
        });
    }

    /** Node 2 has led the partition before node 1, and its message comes late. */
    @Test
    void aLateMessageOfAFormerLeaderDoesNotPreventTheRecovery() {
        long earlier = side.router.incarnation.current() - 1;
        Unsettled abandoned = new Unsettled(new TransactionId(1, earlier, 1), true, new int[] {0});
        side.loop.execute(() -> {
            side.router.onLeaderChanged(0, 1);
            side.router.onLeads(0, 2);
            resolver.onUnsettled(0, List.of(abandoned));
        });
        assertThat(side.next().op()).isEqualTo(Op.SETTLE);
    }

    /** Partition 0 has lost its YES in a recovery, and answers first. */
    @Test
    void aTransactionThatAParticipantHasCommittedIsNotAborted() {
        side.vote(refuseInFirstOfTwoPartitions(), Vote.COMMITTED);
        assertThat(side.next().op()).isEqualTo(Op.COMMIT);
    }

    @Test
    void aRefusedTransactionIsAbortedEvenIfAParticipantCannotAnswer() {
        side.fail(refuseInFirstOfTwoPartitions(), BatchResult.Status.DISK_FULL);
        assertThat(side.next().op()).isEqualTo(Op.ABORT);
    }

    @Test
    void aSettlementThatHasFailedIsRepeatedAtTheNextReport() {
        reportLockOfSilentNode();
        side.fail(side.next(), BatchResult.Status.DISK_FULL);
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS);
        assertThat(side.asked).isEmpty();
        reportLockOfSilentNode();
        assertThat(side.next().op()).isEqualTo(Op.SETTLE);
    }

    @Test
    void aCommitThatHasFailedIsRepeatedAtTheNextReport() {
        reportLockOfSilentNode();
        side.vote(side.next(), Vote.YES);
        side.fail(side.next(), BatchResult.Status.DISK_FULL);
        side.world.runMillis(ClientSide.COMMAND_TIMEOUT_MILLIS);
        assertThat(side.asked).isEmpty();
        reportLockOfSilentNode();
        side.vote(side.next(), Vote.YES);
        assertThat(side.next().op()).isEqualTo(Op.COMMIT);
    }

    /** Returns the request to the second partition. */
    private ClientSide.Asked refuseInFirstOfTwoPartitions() {
        TransactionId id = new TransactionId(1, side.router.incarnation.current() - 1, 1);
        side.loop.execute(() -> {
            side.router.onLeaderChanged(0, 1);
            resolver.onUnsettled(0, List.of(new Unsettled(id, true, new int[] {0, 1})));
        });
        ClientSide.Asked first = side.next();
        ClientSide.Asked second = side.next();
        side.vote(first, Vote.GONE);
        return second;
    }
}
