package io.ringleader.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BudgetTest {
    private static final long COMMON_BYTES = 1_600;
    private static final long RESERVE_BYTES = 1_000;
    private static final long PATIENCE_MILLIS = 1_000;
    private static final int STUCK = 7;

    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final Budget budget = new Budget(
                    new Budget.Size("test", COMMON_BYTES, RESERVE_BYTES),
                    world.process("node").loop("loop", 0),
                    PATIENCE_MILLIS * 1_000_000)
            .withStuckLanes(lane -> lane == STUCK);
    private final Ledger ledger = new Ledger(List.of(budget));
    private final List<Holder> granted = new ArrayList<>();

    private final class Holder implements Budget.Waiter {
        final Budget.Claim claim = budget.claim(this);
        boolean isOverdue;

        @Override
        public void onGranted() {
            granted.add(this);
        }

        @Override
        public void onOverdue() {
            isOverdue = true;
            claim.stopWaiting();
        }
    }

    private Holder ask(long bytes, int lane) {
        Holder holder = new Holder();
        holder.claim.grow(bytes, lane);
        world.runMillis(0);
        return holder;
    }

    private void release(Holder holder) {
        holder.claim.release();
        world.runMillis(0);
    }

    @Test
    void theWaitersOfALaneAreServedInTheOrderOfTheirArrival() {
        Holder first = ask(1_000, 0);
        ask(1_000, 0);
        Holder large = ask(1_000, 0);
        Holder small = ask(1, 0);
        assertThat(small.claim.isWaiting()).isTrue();
        release(first);
        assertThat(granted).containsExactly(large);
    }

    @Test
    void withoutSpareHeapABudgetKeepsAQuarterAndItsReserve() {
        budget.share(new SpareHeap(0, 0, 0, 0));

        IntStream.range(0, 200).forEach(i -> ask(50, Budget.ANY));

        assertThat(budget.usedBytes()).isBetween(100L, COMMON_BYTES / 4 + 50L);
    }

    @Test
    void aLaneThatNeverReleasesLeavesHalfToOtherLanes() {
        IntStream.range(0, 100).forEach(i -> ask(50, STUCK));
        assertThat(budget.usedBytes()).isLessThanOrEqualTo(COMMON_BYTES / 2);
        assertThat(ask(500, 1).claim.bytes()).isEqualTo(500);
        assertThat(ask(RESERVE_BYTES, 2).claim.bytes()).isEqualTo(RESERVE_BYTES);
    }

    /** Lets holders enter the lane and move aside, until the lane admits no more. */
    private void fillLaneAndSideLane(int lane) {
        IntStream.range(0, 200).forEach(i -> ask(10, lane).claim.moveAside(lane, 100 + lane));
    }

    @Test
    void aLaneAndItsSideLaneLeaveAQuarterToOtherLanes() {
        fillLaneAndSideLane(0);
        assertThat(budget.freeBytes()).isBetween(COMMON_BYTES / 4, COMMON_BYTES / 3);
    }

    @Test
    void twoSideLanesLeaveRoomToOtherLanes() {
        fillLaneAndSideLane(0);
        fillLaneAndSideLane(1);
        assertThat(ask(40, 2).claim.bytes()).isEqualTo(40);
    }

    @Test
    void theOldestWaiterGetsTheReserve() {
        ask(1_000, 0);
        Holder inReserve = ask(1_000, 1);
        Holder older = ask(1_000, 3);
        ask(1_000, 2);
        release(inReserve);
        assertThat(granted).containsExactly(older);
    }

    @Test
    void theHolderOfTheReserveGrowsWithoutWaiting() {
        ask(1_400, Budget.ANY);
        Holder inReserve = ask(500, Budget.ANY);
        ask(500, Budget.ANY);
        assertThat(inReserve.claim.grow(RESERVE_BYTES, Budget.ANY)).isTrue();
    }

    @Test
    void aWaiterGetsItsWholeTotalEvenIfItHasReleasedBytesMeanwhile() {
        Holder waiter = ask(100, Budget.ANY);
        ask(1_000, 0);
        Holder inReserve = ask(1_000, 0);
        waiter.claim.grow(900, Budget.ANY);
        waiter.claim.shrink(0);
        release(inReserve);
        assertThat(waiter.claim.bytes()).isEqualTo(900);
    }

    @Test
    void optionalBytesLeaveHalfToThoseThatAreNeeded() {
        IntStream.range(0, 100).forEach(i -> budget.claim().growIfSpare(50));
        assertThat(budget.usedBytes()).isBetween(COMMON_BYTES / 3, COMMON_BYTES / 2);
    }

    @Test
    void aWaiterIsOverdueAfterThePatienceAndEarlierIfItsLaneIsStuck() {
        ask(1_000, 0);
        ask(1_000, 0);
        Holder patient = ask(1_000, 0);
        Holder stuck = ask(1_000, STUCK);
        world.runMillis(PATIENCE_MILLIS * 9 / 10);
        assertThat(stuck.isOverdue).isTrue();
        assertThat(patient.isOverdue).isFalse();
        world.runMillis(PATIENCE_MILLIS / 5);
        assertThat(patient.isOverdue).isTrue();
    }

    @Test
    void theLedgerNamesABudgetThatWasExceededOrIsNotAtRest() {
        Holder tooLarge = ask(10_000, 0);
        assertThat(ledger.held()).contains("10000 bytes", "test");
        release(tooLarge);
        assertThat(ledger.held()).isEmpty();
        assertThat(ledger.exceeded()).contains("10000 bytes", "test");
    }

    @Test
    void noSequenceOfCallsExceedsTheLimitOrLosesBytes() {
        Random random = new Random(1);
        List<Holder> holders =
                IntStream.range(0, 12).mapToObj(i -> new Holder()).toList();
        for (int i = 0; i < 20_000; i++) {
            Budget.Claim claim = holders.get(random.nextInt(holders.size())).claim;
            long bytes = random.nextInt(1 + random.nextInt((int) RESERVE_BYTES));
            switch (random.nextInt(6)) {
                case 0 -> claim.grow(bytes, random.nextInt(9) - 1);
                case 1 -> claim.growNow(bytes, random.nextInt(9) - 1);
                case 2 -> claim.growIfSpare(bytes);
                case 3 -> claim.shrink(bytes);
                case 4 -> claim.release();
                default -> world.runMillis(10);
            }
            assertThat(holders.stream().mapToLong(each -> each.claim.bytes()).sum())
                    .isEqualTo(budget.usedBytes());
        }
        holders.forEach(this::release);
        assertThat(ledger.exceeded() + ledger.held()).isEmpty();
        assertThat(budget.freeBytes()).isEqualTo(COMMON_BYTES);
    }

    @Test
    void holdersDoNotWaitWhileTheAllowanceLasts() {
        budget.allow(10_000);
        IntStream.range(0, 20).forEach(i -> ask(500, Budget.ANY));

        assertThat(budget.waiters()).isZero();
        assertThat(budget.excessBytes()).isEqualTo(10_000 - COMMON_BYTES);
        assertThat(ledger.exceeded()).isEmpty();
    }

    @Test
    void aBudgetThatLosesItsAllowanceIsShortEvenIfNobodyWaits() {
        budget.allow(10_000);
        budget.whileShort(ask(5_000, Budget.ANY).claim::release);
        world.runMillis(PATIENCE_MILLIS);
        assertThat(budget.usedBytes()).isEqualTo(5_000);

        budget.allow(0);
        world.runMillis(PATIENCE_MILLIS);
        assertThat(budget.usedBytes()).isZero();
    }
}
