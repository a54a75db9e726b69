package io.ringleader.gateway.transaction;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.transaction.KeyQueues.Place;
import io.ringleader.store.command.Part;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyQueuesTest {
    private final KeyQueues queues = new KeyQueues();
    private final List<String> begun = new ArrayList<>();

    private static Part delete(String key) {
        return new Part().begin(key.getBytes(US_ASCII), 0, key.length()).remove();
    }

    /** Each part is in a partition of its own. */
    private Place join(String name, Part... parts) {
        TransactionPlan plan = new TransactionPlan();
        for (int i = 0; i < parts.length; i++) {
            plan.add(i, parts[i], false);
        }
        Place place = queues.join(plan, () -> begun.add(name));
        place.beginIfDue();
        return place;
    }

    @Test
    void transactionsWithACommonKeyBeginInTheOrderOfArrival() {
        Place first = join("first", delete("hot"), delete("a"));
        join("second", delete("hot"), delete("b"));
        join("third", delete("hot"), delete("c"));
        join("apart", delete("d"), delete("e"));
        first.leave();
        assertThat(begun).containsExactly("first", "apart", "second");
    }

    @Test
    void transactionsOfOnePartitionDoNotWaitForEachOther() {
        join("first", delete("hot"));
        join("second", delete("hot"));
        assertThat(begun).containsExactly("first", "second");
    }

    @Test
    void transactionsThatExpectAVersionOfTheKeyBeginTogether() {
        Place first = join("first", delete("hot").cas(1), delete("a"));
        join("second", delete("hot").cas(1), delete("b"));
        join("third", delete("hot").cas(1), delete("c"));
        assertThat(begun).containsExactly("first");
        first.leave();
        assertThat(begun).containsExactly("first", "second", "third");
    }

    @Test
    void aTransactionThatLeavesEarlyBeginsOnce() {
        Place first = join("first", delete("hot"), delete("a"));
        Place second = join("second", delete("hot"), delete("b"));
        second.leave();
        first.leave();
        second.leave();
        assertThat(begun).containsExactly("first", "second");
        assertThat(queues.has(delete("hot").keyHash())).isFalse();
    }

    @Test
    void aNodeThatHasUsedAKeyForLongEndsItsStreak() {
        Place first = join("first", delete("hot"), delete("a"));
        Place second = join("second", delete("hot"), delete("b"));
        join("third", delete("hot"), delete("c"));
        assertThat(first.onCommitted(0)).isFalse();
        first.leave();
        assertThat(second.onCommitted(KeyQueues.STREAK_NANOS)).isTrue();
    }

    @Test
    void beyondTheLimitTransactionsDoNotQueue() {
        for (int i = 0; i < KeyQueues.ENTRIES_MAX / 2; i++) {
            join("queued", delete("hot"), delete("k" + i));
        }
        join("beyond", delete("hot"), delete("a"));
        assertThat(begun).containsExactly("queued", "beyond");
    }
}
