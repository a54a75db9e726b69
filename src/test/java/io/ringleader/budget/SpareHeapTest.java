package io.ringleader.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SpareHeapTest {
    private static final long COMMON_BYTES = 1_600;
    private static final long OWN_BYTES = COMMON_BYTES / 4;
    private static final long RESERVE_BYTES = 5_000;
    private static final long ITEM_HEAP_BYTES = COMMON_BYTES - OWN_BYTES;

    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final Loop loop = world.process("node").loop("loop", 0);
    private final SpareHeap spare = new SpareHeap(ITEM_HEAP_BYTES, 0, 0, 100);
    private final Budget ofRegions = sharing(Budget.Size.inRegions("regions", COMMON_BYTES, RESERVE_BYTES));
    private final Budget ofArrays = sharing(new Budget.Size("arrays", COMMON_BYTES, RESERVE_BYTES));

    private Budget sharing(Budget.Size size) {
        Budget budget = new Budget(size, loop, 1_000_000_000);
        budget.share(spare);
        return budget;
    }

    private static Budget.Claim take(Budget budget, long bytes) {
        Budget.Claim claim = budget.claim();
        assertThat(claim.growIfSpare(bytes)).isTrue();
        return claim;
    }

    @Test
    void whatOneBudgetTakesIsMissingInTheOther() {
        assertThat(ofRegions.freeBytes()).isEqualTo(COMMON_BYTES);

        take(ofArrays, OWN_BYTES + 100);

        assertThat(ofRegions.freeBytes()).isEqualTo(COMMON_BYTES - 2 * 100);
    }

    @Test
    void aBudgetKeepsItsQuarterWhileAnotherBudgetHoldsHeapThatTheItemsNeed() {
        take(ofRegions, 1_000);

        spare.onUsed(ITEM_HEAP_BYTES, 0);

        assertThat(ofRegions.freeBytes()).isZero();
        assertThat(ofArrays.freeBytes()).isEqualTo(OWN_BYTES);
        take(ofArrays, OWN_BYTES / 2);
    }

    @Test
    void noOtherBudgetTakesTheHeapThatIsSetAside() {
        spare.setAsideFor(ofRegions);

        assertThat(ofArrays.claim().growIfSpare(OWN_BYTES + 100)).isFalse();
        assertThat(ofRegions.freeBytes()).isEqualTo(COMMON_BYTES);
    }

    @Test
    void theItemsGetTheHeapThatIsSetAside() {
        spare.setAsideFor(ofRegions);

        spare.onUsed(ITEM_HEAP_BYTES, 0);

        assertThat(ofRegions.freeBytes()).isEqualTo(OWN_BYTES);
    }

    @Test
    void largestRequestsPassTwoBudgetsWithoutSpareHeap() {
        spare.onUsed(ITEM_HEAP_BYTES, 0);
        List<Request> requests = Stream.generate(Request::new).limit(20).toList();

        requests.forEach(Request::onGranted);
        world.runMillis(100);

        assertThat(requests).allMatch(request -> request.isDone);
    }

    /** Holds the first budget while it waits for the second budget. */
    private final class Request implements Budget.Waiter {
        final Budget.Claim input = ofRegions.claim(this);
        final Budget.Claim command = ofArrays.claim(this);
        boolean isDone;

        @Override
        public void onGranted() {
            if (input.grow(RESERVE_BYTES, Budget.ANY) && command.grow(RESERVE_BYTES, 0)) {
                input.release();
                loop.schedule(1_000_000, command::release);
                isDone = true;
            }
        }
    }

    @Test
    void aWaiterGetsHeapThatAnotherBudgetReleases() {
        Budget.Claim other = take(ofRegions, 1_500);
        ofArrays.claim().growNow(RESERVE_BYTES, 0);
        Budget.Claim waiting = ofArrays.claim(() -> {});
        assertThat(waiting.grow(600, 1)).isFalse();

        other.release();
        world.runMillis(100);

        assertThat(waiting.bytes()).isEqualTo(600);
    }

    @Test
    void twoLoopsThatSawTheSameFreeBytesDoNotBothGetThem() {
        assertThat(spare.take(1_000)).isTrue();
        assertThat(spare.take(1_000)).isFalse();
        assertThat(spare.freeBytes()).isEqualTo(ITEM_HEAP_BYTES - 1_000);
    }

    @Test
    void allHeapComesBackWhateverTheHoldersAndItemsDid() {
        Random random = new Random(1);
        List<Budget.Claim> claims = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            claims.addAll(List.of(ofRegions.claim(), ofArrays.claim()));
        }
        for (int step = 0; step < 10_000; step++) {
            Budget.Claim claim = claims.get(random.nextInt(claims.size()));
            switch (random.nextInt(4)) {
                case 0 -> claim.growIfSpare(random.nextInt(600));
                case 1 -> claim.growNow(random.nextInt(600), random.nextInt(3));
                case 2 -> claim.shrink(random.nextInt(200));
                default -> spare.onUsed(random.nextLong(ITEM_HEAP_BYTES), 0);
            }
        }

        claims.forEach(Budget.Claim::release);
        spare.onUsed(0, 0);

        assertThat(spare.freeBytes()).isEqualTo(ITEM_HEAP_BYTES);
    }

    @Test
    void theAllowanceShrinksWhileTheItemsGrowAndEndsBeforeTheNodeIsFull() {
        assertThat(spare.allowanceOfRequests(0)).isEqualTo(100);
        assertThat(spare.allowanceOfRequests(950)).isEqualTo(50);
        assertThat(spare.allowanceOfRequests(1_050)).isZero();
    }
}
