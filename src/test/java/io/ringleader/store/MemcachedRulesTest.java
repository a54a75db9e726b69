package io.ringleader.store;

import static io.ringleader.store.Command.add;
import static io.ringleader.store.Command.append;
import static io.ringleader.store.Command.cas;
import static io.ringleader.store.Command.decr;
import static io.ringleader.store.Command.flushAll;
import static io.ringleader.store.Command.gat;
import static io.ringleader.store.Command.get;
import static io.ringleader.store.Command.incr;
import static io.ringleader.store.Command.prepend;
import static io.ringleader.store.Command.replace;
import static io.ringleader.store.Command.set;
import static io.ringleader.store.Command.touch;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.execute.StoreCounters.Counter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the edge cases of the classic commands. {@link NaiveStore} states all rules of the commands, and
 * {@link PartitionStorePropertyTest} compares the store with it.
 */
class MemcachedRulesTest {
    private final StoreDriver store = new StoreDriver();

    @Test
    void aValueThatIsTooLargeLeavesTheOldOne() {
        store.limits(1000, 4).given(set("k", "abcd"));
        assertThat(store.all(set("k", "12345"), add("n", "12345"), replace("k", "12345"), cas("k", 1, "12345")))
                .containsOnly("TOO_LARGE");
        assertThat(store.all(append("k", "12345"), prepend("missing", "12345"))).containsOnly("TOO_LARGE");
        assertThat(store.value("k")).isEqualTo("abcd");
        assertThat(store.store.counters().get(Counter.TOO_LARGE)).isEqualTo(6);
    }

    @Test
    void onlyANewValueGivesANewCasId() {
        store.given(set("k", "1"));
        long first = store.casOf("k");
        store.all(touch("k", 100), gat("k", 100), get("k"));
        assertThat(store.casOf("k")).isEqualTo(first);
        long last = first;
        for (Command change : new Command[] {
            set("k", "1"), replace("k", "1"), append("k", "2"), prepend("k", "1"), incr("k", 1), decr("k", 1)
        }) {
            store.run(change);
            assertThat(store.casOf("k")).as("after %s", change).isGreaterThan(last);
            last = store.casOf("k");
        }
    }

    @Test
    void decrStopsAtZero() {
        store.given(set("k", "5"));
        assertThat(store.run(decr("k", 6))).isEqualTo("NUMBER 0");
        store.given(set("k", "18446744073709551615"));
        assertThat(store.run(decr("k", 1))).isEqualTo("NUMBER 18446744073709551614");
        assertThat(store.run(decr("k", -1L))).isEqualTo("NUMBER 0");
    }

    @ParameterizedTest
    @CsvSource(
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                " 12,13,'13 '",
                "12 ,13,'13 '",
                "0012,13,'13  '",
                "000000000000000000012,13,'13                   '",
                "+5,6,'6 '",
                "-0,1,'1 '",
                "12 apples,13,'13       '",
                "18446744073709551614,18446744073709551615,18446744073709551615"
            })
    void theseTextsAreNumbers(String text, String answer, String stored) {
        store.given(set("k", text));
        assertThat(store.run(incr("k", 1))).isEqualTo("NUMBER " + answer);
        assertThat(store.value("k")).isEqualTo(stored);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "abc",
                "12abc",
                "-1",
                "1.5",
                "18446744073709551616",
                "99999999999999999999",
                "--1",
                "+",
                "- 1",
                "0x10"
            })
    void theseTextsAreNotNumbers(String text) {
        store.given(set("k", text));
        assertThat(store.all(incr("k", 1), decr("k", 1))).containsOnly("NON_NUMERIC");
        assertThat(store.value("k")).isEqualTo(text);
    }

    @Test
    void anAbsoluteExptimeThatIsNowIsExpired() {
        store.given(set("k", 0, StoreDriver.START_MILLIS / 1000, "one"));
        assertThat(store.value("k")).isNull();
    }

    @Test
    void exptimesBeyondAllTimeNeverComeTrue() {
        store.given(set("k", 0, Long.MAX_VALUE, "one"));
        store.all(flushAll(Long.MAX_VALUE));
        store.advanceMillis(1_000_000_000_000_000L).tick();
        assertThat(store.value("k")).isEqualTo("one");
        assertThat(store.store.expiry().dueAt(Long.MAX_VALUE - 1)).isFalse();
    }

    @Test
    void aDelayedFlushRemovesAllItemsStoredBeforeItsTime() {
        store.given(set("a", "1"));
        store.run(flushAll(2));
        store.advanceMillis(1_999).given(set("b", "1"));
        assertThat(store.value("a")).isEqualTo("1");
        store.advanceMillis(1);
        assertThat(store.all(set("c", "1"), get("a"), get("b"))).containsExactly("STORED", "MISS", "MISS");
        assertThat(store.value("c")).isEqualTo("1");
        store.advanceMillis(100_000).tick();
        assertThat(store.value("c")).isEqualTo("1");
    }
}
