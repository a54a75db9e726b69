package io.ringleader.gateway.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.transaction.WaitingLine.Place;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitingLineTest {
    private final WaitingLine line = new WaitingLine(() -> {});
    private long lastNumber;

    /** Adds a waiter that needs this many tickets of a semaphore. */
    private Place join(long tickets, long firstRead) {
        Condition condition = new Condition.OfPart(new byte[] {'k'}, false, true, 0, tickets);
        return line.join(new Waiter(null, ++lastNumber, 0, null, null), condition, firstRead);
    }

    private Place judge(long read, long freeTickets) {
        return line.judge(read, condition -> ((Condition.OfPart) condition).least() <= freeTickets);
    }

    @Test
    void aReadTestsOneConditionForAnyNumberOfEqualWaiters() {
        Place first = join(1, 1);
        for (int i = 0; i < 1_000; i++) {
            join(1, 1);
        }
        List<Condition> tested = new ArrayList<>();
        assertThat(line.judge(1, tested::add)).isSameAs(first);
        assertThat(tested).hasSize(1);
    }

    @Test
    void theOldestWaiterWhoseConditionHoldsIsNext() {
        Place gone = join(1, 1);
        Place large = join(5, 1);
        Place small = join(1, 1);
        gone.leave();
        assertThat(judge(1, 5)).isSameAs(large);
        assertThat(judge(2, 4)).isSameAs(small);
        assertThat(judge(3, 0)).isNull();
    }

    @Test
    void aNewWaiterInheritsNoResultsFromItsGroup() {
        Place old = join(1, 1);
        judge(1, 0);
        Place late = join(1, 3);
        judge(2, 1);
        assertThat(List.of(old.hasFailed(), old.hasHeld(), line.hasHadChance())).containsOnly(true);
        old.leave();
        assertThat(List.of(late.hasFailed(), late.hasHeld(), line.hasHadChance()))
                .containsOnly(false);
        assertThat(judge(2, 1)).isNull();
    }
}
