package io.ringleader.store;

import static io.ringleader.store.Participant.part;
import static io.ringleader.store.Participant.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.Notice;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.ReadKeys;
import io.ringleader.store.command.Vote;
import io.ringleader.store.transaction.LockBans;
import io.ringleader.store.transaction.LockQueue;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transaction 10 holds the key k. The number of a transaction is also its start time, so lower numbers are older. */
class LockQueueTest {
    private final Participant here = new Participant();

    @BeforeEach
    void lockKey() {
        assertThat(here.queue(10, set("k", "10"))).isEqualTo("YES");
    }

    private List<String> noticesOf(byte op, long number) {
        here.tell(op, number);
        return here.notices();
    }

    private int answered(String key, boolean byLease, long sinceIndex) {
        byte[] get = Command.encode(List.of(Command.get(key)));
        ReadKeys keys = byLease ? ReadKeys.of(get) : null;
        return here.store
                .read(here.nowMillis(), get, 1, new ByteWriter(), 1_000, keys, false, sinceIndex)
                .answered();
    }

    // ---- the order

    @Test
    void theOldestWaiterGetsTheKey() {
        assertThat(here.queue(30, set("k", "30"))).isEqualTo("WAITING 0");
        assertThat(here.queue(20, set("k", "20"))).isEqualTo("WAITING 0");
        assertThat(noticesOf(Op.COMMIT, 10)).containsExactly("20 YES");
        assertThat(noticesOf(Op.ABORT, 20)).containsExactly("30 YES");
    }

    @Test
    void aTransactionDoesNotTakeAFreeKeyFromAnOlderWaiter() {
        here.queue(20, set("k", "20"), set("free", "20"));
        assertThat(here.queue(30, set("free", "30"))).startsWith("WAITING");
        assertThat(noticesOf(Op.WITHDRAW, 20)).containsExactly("30 YES");
    }

    @Test
    void aTransactionTakesAFreeKeyFromAYoungerWaiter() {
        here.queue(30, set("k", "30"), set("free", "30"));
        assertThat(here.queue(20, set("free", "20"))).isEqualTo("YES");
    }

    @Test
    void aTransactionThatPassesAWaiterHearsItsStartTime() {
        here.queue(30, set("k", "30"), set("free", "30"));
        here.queue(20, set("free", "20"));
        assertThat(here.store.notices()).containsExactly(new Notice(Participant.id(20), 7, Vote.YES, -1, 30));
    }

    @Test
    void aTransactionThatPassesNoWaiterGetsNoNotice() {
        here.queue(30, set("k", "30"));
        here.queue(20, set("free", "20"));
        assertThat(here.notices()).isEmpty();
    }

    @Test
    void aGatewayThatSendsNoStartTimeGetsNoNotice() {
        here.queue(30, set("k", "30"), set("free", "30"));
        assertThat(here.prepare(20, set("free", "20"))).isEqualTo("YES");
        assertThat(here.notices()).isEmpty();
    }

    @Test
    void waitersThatOnlyCheckAKeyGetItTogether() {
        here.queue(20, part("k").present());
        here.queue(21, part("k").present());
        here.queue(22, set("k", "22"));
        here.queue(23, part("k").present());
        assertThat(noticesOf(Op.COMMIT, 10)).containsExactly("20 YES", "21 YES");
    }

    @Test
    void aWaiterIsComparedWithWhatTheHolderHasWritten() {
        here.queue(20, part("k").absent());
        here.queue(21, set("k", "21"));
        assertThat(noticesOf(Op.COMMIT, 10)).containsExactly("20 NO", "21 YES");
    }

    @Test
    void theNextPrepareOfABatchDoesNotPassAWaiter() {
        here.queue(20, set("k", "20"));
        assertThat(here.commitAndQueue(10, 11, set("k", "11"))).startsWith("WAITING");
    }

    @Test
    void aRunDoesNotPassAWaiter() {
        here.queue(20, set("k", "20"), set("free", "20"));
        assertThat(here.run(30, new int[] {7, 8}, Command.set("free", "30"))).containsExactly("BUSY 0");
    }

    @Test
    void aTransactionWithoutAStartTimeDoesNotWait() {
        assertThat(here.prepare(20, set("k", "20"))).isEqualTo("BUSY");
    }

    // ---- wounds

    @Test
    void anOlderWaiterWoundsTheHolder() {
        here.queue(5, set("k", "5"));
        assertThat(here.notices()).containsExactly("10 WOUNDED");
    }

    @Test
    void anEntryWoundsAHolderOnlyOnce() {
        here.queue(30, set("a", "30"), set("b", "30"));
        here.queue(20, set("a", "20"), set("b", "20"));
        assertThat(here.notices()).containsExactly("30 WOUNDED");
    }

    @Test
    void aYoungerWaiterWoundsNobody() {
        here.queue(20, set("k", "20"));
        assertThat(here.notices()).isEmpty();
    }

    @Test
    void aCheckDoesNotWoundAnotherCheck() {
        here.queue(20, part("shared").absent());
        here.queue(5, part("shared").absent(), set("k", "5"));
        assertThat(here.notices()).containsExactly("10 WOUNDED");
    }

    // ---- the end of a wait

    @Test
    void aWithdrawalThatCrossesTheCommitOfAWaiterLearnsOfIt() {
        here.queueAlone(20, set("k", "20"));
        here.tell(Op.COMMIT, 10);
        assertThat(here.tell(Op.WITHDRAW, 20)).isEqualTo("COMMITTED");
    }

    @Test
    void aWithdrawalThatCrossesARefusalLearnsThatNothingWasDone() {
        here.queue(20, part("k").absent());
        here.tell(Op.COMMIT, 10);
        assertThat(here.tell(Op.WITHDRAW, 20)).isEqualTo("BUSY");
    }

    @Test
    void aPartitionForgetsItsFormerWaitersUpToANumberAndNoOtherRecord() {
        here.queue(20, part("k").absent());
        here.tell(Op.SETTLE, 25); // its PREPARE may still arrive
        here.queue(30, part("k").absent());
        here.queue(40, part("k").absent());
        here.tell(Op.COMMIT, 10);
        here.forgetFormerWaiters(30);
        assertThat(Stream.of(10, 20, 30, 40).map(number -> here.tell(Op.WITHDRAW, number)))
                .containsExactly("COMMITTED", "NOTHING", "NOTHING", "BUSY");
        assertThat(here.queue(25, set("other", "25"))).isEqualTo("BUSY");
    }

    @Test
    void aSettledWaiterNeverGetsItsKeys() {
        here.queueAlone(20, set("k", "20"));
        assertThat(here.tell(Op.SETTLE, 20)).isEqualTo("NOTHING");
        here.tell(Op.COMMIT, 10);
        assertThat(here.read("k")).containsExactly("10");
    }

    @Test
    void aHoldEndsAllWaits() {
        here.queue(20, set("k", "20"));
        here.hold(1, 1_000);
        assertThat(here.notices()).containsExactly("20 BUSY");
        assertThat(here.queue(21, set("k", "21"))).isEqualTo("BUSY");
    }

    @Test
    void aRecoveryEndsAllWaits() {
        here.queueAlone(20, set("k", "20"));
        here.store.apply(here.store.appliedIndex() + 1, CommandBatch.casGap(1_000), new ByteWriter());
        here.tell(Op.COMMIT, 10);
        assertThat(here.read("k")).containsExactly("10");
    }

    @Test
    void aWaiterIsNoYesAfterAllNodesHaveStopped() {
        Participant other = new Participant(8);
        other.queue(20, set("other", "20"));
        here.queue(20, set("k", "20"));
        LastVotes votes = new LastVotes();
        List.of(here, other).forEach(each -> votes.add(each.store));
        List.of(here, other).forEach(each -> votes.decide(each.store));
        assertThat(other.listed()).isEmpty();
    }

    @Test
    void theTrashLacksAWaiterThatGotItsKeyAfterTheFlush() {
        here.queueAlone(20, set("k", "20"));
        here.plain(Command.delete("k"));
        here.tell(Op.COMMIT, 10);
        PartitionStore replay = Results.restore(7, Results.snapshot(here.store));
        here.plain(Command.flushAll(0));
        replay.applyUntilFlush(here.lastEntry, 0, here.lastEntry.length);
        here.store = replay;
        assertThat(here.listed()).containsExactly("k=10");
    }

    // ---- plain commands

    @Test
    void aWaitingWriteComesBeforeTheNextWaiter() {
        here.queue(20, set("k", "20"));
        assertThat(here.plain(Command.set("k", "plain"))).isEmpty();
        assertThat(noticesOf(Op.COMMIT, 10)).isEmpty();
        assertThat(here.plain(Command.set("k", "plain"))).containsExactly("STORED");
        assertThat(here.notices()).containsExactly("20 YES");
    }

    @Test
    void aWaitingWriteThatNeverReturnsKeepsWaitersOutOnlyForASecond() {
        here.queue(20, set("k", "20"));
        here.plainOf(2, Command.set("k", "plain"));
        here.tell(Op.COMMIT, 10);
        here.advanceMillis(LockBans.AWAITED_MILLIS).plain(Command.delete("other"));
        assertThat(here.notices()).containsExactly("20 YES");
    }

    @Test
    void aWaitingReadComesBeforeTheNextLock() {
        here.queue(20, set("k", "20"));
        long sinceIndex = here.store.appliedIndex();
        here.tell(Op.COMMIT, 10);
        assertThat(answered("k", false, sinceIndex)).isEqualTo(1);
    }

    @Test
    void aNewReadWaitsForTheNextLock() {
        here.queue(20, set("k", "20"));
        here.tell(Op.COMMIT, 10);
        assertThat(here.read("k")).containsExactly("WAITS");
    }

    @Test
    void aWaitingReadDoesNotPassAnOlderLock() {
        long sinceIndex = here.store.appliedIndex();
        here.plain(Command.delete("other"));
        assertThat(answered("k", false, sinceIndex)).isZero();
    }

    @Test
    void aLeaseDoesNotCoverAKeyThatAWaiterWants() {
        here.queueAlone(20, set("k", "20"), set("free", "20"));
        assertThat(answered("free", true, here.store.appliedIndex())).isZero();
        assertThat(answered("free", false, here.store.appliedIndex())).isEqualTo(1);
    }

    @Test
    void theWaitOfATransactionDoesNotMakeItsLockOld() {
        here.queue(20, set("k", "20"));
        here.advanceMillis(Participant.PATIENCE_MILLIS).tell(Op.COMMIT, 10);
        assertThat(here.plain(Command.delete("k"))).isEmpty();
    }

    // ---- limits and snapshots

    @Test
    void aFullQueueKeepsItsOldestWaiters() {
        here.itemMaxBytes(1 << 20);
        String large = "x".repeat(100_000);
        here.queue(30, set("k", large));
        here.queue(40, set("k", large));
        assertThat(here.queue(50, set("k", large))).isEqualTo("BUSY 0");
        assertThat(here.queue(20, set("k", large))).startsWith("WAITING");
        assertThat(here.notices()).containsExactly("40 BUSY");
    }

    @Test
    void theReportedLimitCoversPreparedAndWaitingTransactions() {
        here.itemMaxBytes(1 << 20);
        String large = "x".repeat(100_000);
        for (int number = 20; number < 22; number++) {
            assertThat(here.queue(number, set("k", large))).startsWith("WAITING");
            assertThat(here.queue(number + 10, set("other" + number, large))).isEqualTo("YES");
        }
        StoreMemory memory = here.store.memory();
        assertThat(memory.preparedBytes()).isGreaterThan(400_000).isLessThanOrEqualTo(memory.preparedLimitBytes());
    }

    @Test
    void aLargeWaiterLeavesRoomForTransactionsOfOtherKeys() {
        here.itemMaxBytes(1 << 20);
        assertThat(here.queue(20, set("k", "x".repeat(500_000)))).startsWith("WAITING");
        assertThat(here.queue(30, set("other", "30"))).isEqualTo("YES");
    }

    @Test
    void theNumberOfWaitersIsLimited() {
        here.itemMaxBytes(1 << 20).partitionMaxBytes(1 << 30);
        IntStream.range(0, 16).forEach(i -> here.plain(Command.set("large" + i, "x".repeat(1 << 20))));
        IntStream.range(0, LockQueue.WAITERS_MAX + 5).forEach(i -> here.queue(20 + i, set("k", "v")));
        assertThat(here.store.waiters()).hasSize(LockQueue.WAITERS_MAX);
    }

    @Test
    void theOrderSurvivesASnapshot() {
        here.queue(30, set("k", "30"));
        here.queue(20, set("k", "20"));
        here.restored();
        assertThat(noticesOf(Op.COMMIT, 10)).containsExactly("20 YES");
    }

    /** A replica that has just loaded a snapshot has seen no limits, and must vote like the other replicas. */
    @Test
    void aWaiterGetsItsVoteUnderTheLimitsOfThePresentBatch() {
        here.queue(20, set("k", "20"));
        here.plain(Command.delete("k"));
        here.tell(Op.COMMIT, 10);
        here.restored().plain(Command.delete("k"));
        assertThat(here.notices()).containsExactly("20 YES");
    }

    // ---- proxies of release 0.10.0

    @Test
    void anOldProxyGetsTheKeyThatItHasReserved() {
        here.queue(20, set("k", "20"));
        here.insist("k");
        here.tell(Op.COMMIT, 10);
        here.insist("k");
        assertThat(here.restored().prepare(30, set("k", "30"))).isEqualTo("YES");
        assertThat(noticesOf(Op.COMMIT, 30)).containsExactly("20 YES");
    }

    @Test
    void aReservationThatIsNotUsedEnds() {
        here.queue(20, set("k", "20"));
        here.insist("k");
        here.tell(Op.COMMIT, 10);
        here.insist("k");
        here.advanceMillis(LockBans.AWAITED_MILLIS).plain(Command.delete("other"));
        assertThat(here.notices()).containsExactly("20 YES");
    }

    @Test
    void withoutStartTimesASnapshotKeepsItsOldFormat() {
        Participant old = new Participant();
        old.prepare(1, set("k", "1"));
        old.insist("k");
        assertThat(old.store.beginCapture().version).isEqualTo(StoreSnapshot.VERSION);
    }
}
