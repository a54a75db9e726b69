package io.ringleader.lab.linearizability;

import static io.ringleader.lab.linearizability.Answer.deleted;
import static io.ringleader.lab.linearizability.Answer.exists;
import static io.ringleader.lab.linearizability.Answer.hit;
import static io.ringleader.lab.linearizability.Answer.miss;
import static io.ringleader.lab.linearizability.Answer.nonNumeric;
import static io.ringleader.lab.linearizability.Answer.notFound;
import static io.ringleader.lab.linearizability.Answer.notStored;
import static io.ringleader.lab.linearizability.Answer.number;
import static io.ringleader.lab.linearizability.Answer.ok;
import static io.ringleader.lab.linearizability.Answer.stored;
import static io.ringleader.lab.linearizability.Answer.touched;
import static io.ringleader.lab.linearizability.Command.add;
import static io.ringleader.lab.linearizability.Command.append;
import static io.ringleader.lab.linearizability.Command.cas;
import static io.ringleader.lab.linearizability.Command.decr;
import static io.ringleader.lab.linearizability.Command.delete;
import static io.ringleader.lab.linearizability.Command.flushAll;
import static io.ringleader.lab.linearizability.Command.get;
import static io.ringleader.lab.linearizability.Command.getAndTouch;
import static io.ringleader.lab.linearizability.Command.incr;
import static io.ringleader.lab.linearizability.Command.prepend;
import static io.ringleader.lab.linearizability.Command.replace;
import static io.ringleader.lab.linearizability.Command.set;
import static io.ringleader.lab.linearizability.Command.touch;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests for each command which answers the model allows, and which it refuses. Times are in milliseconds, and the
 * tolerance is a second.
 */
class MemcachedModelTest {
    private static final Command META_GET = new Command.Fetch(null, null, null, true);
    private static final Command MARK_STALE = new Command.Delete(null, null, null, true, false);

    private static boolean isPossible(Intervals intervals) {
        return Checker.memcached(new MemcachedModel.Settings(1_000_000_000L, 5_000_000_000_000_000L, 8))
                .check(intervals.history())
                .isValid();
    }

    private static void allows(Object... history) {
        assertThat(isPossible(history)).isTrue();
    }

    private static void refuses(Object... history) {
        assertThat(isPossible(history)).isFalse();
    }

    /** @param commandsAndAnswers commands with their answers, one after the other, or a single {@link Intervals} */
    private static boolean isPossible(Object... commandsAndAnswers) {
        if (commandsAndAnswers[0] instanceof Intervals given) {
            return isPossible(given);
        }
        Intervals intervals = new Intervals();
        for (int i = 0; i < commandsAndAnswers.length; i += 2) {
            intervals.done(2L * i, 2L * i + 1, (Command) commandsAndAnswers[i], (Answer) commandsAndAnswers[i + 1]);
        }
        return isPossible(intervals);
    }

    @Test
    void conditionsOfStoresAreKept() {
        allows(add("a"), stored(), add("b"), notStored(), get(), hit("a"));
        refuses(add("a"), stored(), add("b"), stored());
        allows(replace("a"), notStored(), get(), miss());
        refuses(replace("a"), stored());
        allows(append("a"), notStored(), prepend("a"), notStored());
        allows(set("b"), stored(), append("c"), stored(), prepend("a"), stored(), get(), hit("abc"));
        refuses(set("b"), stored(), append("c"), notStored());
        allows(set("12345678"), stored(), append("9"), notStored());
        refuses(set("12345678"), stored(), append("9"), stored());
        allows(delete(), notFound(), set("a"), stored(), delete(), deleted(), get(), miss());
        refuses(set("a"), stored(), delete(), notFound());
    }

    @Test
    void anAppendKeepsTheClientFlags() {
        allows(set("a", 5, 0), stored(), append("b"), stored(), get(), hit("ab", 5));
        refuses(set("a", 5, 0), stored(), append("b"), stored(), get(), hit("ab", 0));
    }

    @Test
    void numbersCountAsMemcachedCounts() {
        allows(set("18446744073709551615"), stored(), incr(2), number(1));
        allows(set("3"), stored(), decr(5), number(0), get(), hit("0"));
        allows(set("100"), stored(), decr(1), number(99), get(), hit("99 "));
        refuses(set("100"), stored(), decr(1), number(99), get(), hit("99"));
        allows(set("a"), stored(), incr(1), nonNumeric());
        refuses(set("1"), stored(), incr(1), nonNumeric());
        allows(incr(1), notFound());
        refuses(incr(1), number(1));
    }

    @Test
    void oneCasIdIsOneVersion() {
        allows(set("a"), stored(), get(), hit("a").withCas(5), get(), hit("a").withCas(5));
        refuses(set("a"), stored(), get(), hit("a").withCas(5), get(), hit("a").withCas(6));
        refuses(set("a"), stored(), get(), hit("a").withCas(5), set("a"), stored(), get(), hit("a").withCas(5));
    }

    @Test
    void casIdsRise() {
        allows(set("a"), stored(), get(), hit("a").withCas(5), set("b"), stored(), get(), hit("b").withCas(6));
        refuses(set("a"), stored(), get(), hit("a").withCas(5), set("b"), stored(), get(), hit("b").withCas(4));
        refuses(set("a"), stored().withCas(5), delete(), deleted(), set("b"), stored().withCas(5));
    }

    @Test
    void everyChangeButATouchGivesANewCasId() {
        Answer five = hit("1").withCas(5);
        allows(set("1"), stored(), get(), five, touch(0), touched(), get(), five);
        refuses(set("1"), stored(), get(), five, incr(0), number(1), get(), five);
        refuses(set("1"), stored(), get(), five, append(""), stored(), get(), five);
    }

    @Test
    void aComparisonSaysWhatTheUnseenCasIdIs() {
        refuses(set("a"), stored(), cas("b", 7), exists(), get(), hit("a").withCas(7));
        allows(set("a"), stored(), cas("b", 7), exists(), get(), hit("a").withCas(8));
        refuses(set("a"), stored(), cas("b", 7), stored(), get(), hit("b").withCas(7));
        refuses(set("a"), stored(), get(), hit("a").withCas(7), cas("b", 7), exists());
        allows(cas("b", 7), notFound());
    }

    @Test
    void anUnknownCompareAndSetEitherHappenedOrNot() {
        Intervals before = new Intervals()
                .done(0, 1, set("a"), stored())
                .done(2, 3, get(), hit("a").withCas(7))
                .lost(4, cas("b", 7));
        allows(before.done(5, 6, get(), hit("b").withCas(8)));
        refuses(before.done(7, 8, cas("c", 7), stored()));
    }

    @Test
    void anItemLivesExactlyUntilItsDeadline() {
        Intervals set = new Intervals().done(0, 0, set("a", 0, 10), stored());
        allows(set.done(8_000, 8_999, get(), hit("a")));
        allows(set.done(9_000, 9_001, get(), hit("a")).done(9_002, 9_003, get(), miss()));
        refuses(set.done(9_004, 9_005, get(), hit("a")));
        Intervals early = new Intervals().done(0, 0, set("a", 0, 10), stored());
        refuses(early.done(8_000, 8_999, get(), miss()));
        Intervals late = new Intervals().done(0, 0, set("a", 0, 10), stored());
        refuses(late.done(11_000, 11_001, get(), hit("a")));
    }

    @Test
    void touchesMoveTheDeadline() {
        for (Command move : new Command[] {touch(100), getAndTouch(100)}) {
            Answer answer = move instanceof Command.Touch ? touched() : hit("a");
            Intervals moved =
                    new Intervals().done(0, 0, set("a", 0, 10), stored()).done(5_000, 5_000, move, answer);
            allows(moved.done(60_000, 60_001, get(), hit("a").withTtl(45)));
            refuses(moved.done(60_002, 60_003, get(), hit("a").withTtl(10)));
        }
        allows(set("a"), stored(), touch(-1), touched(), get(), miss());
        refuses(set("a"), stored(), touch(-1), touched(), get(), hit("a"));
        allows(set("a"), stored(), getAndTouch(-1), hit("a"), get(), miss());
    }

    @Test
    void aLargeExptimeIsAUnixTime() {
        // The history begins at 5,000,000 seconds of Unix time.
        Intervals set = new Intervals().done(0, 0, set("a", 0, 5_000_010), stored());
        allows(set.done(8_000, 8_001, get(), hit("a")).done(12_000, 12_001, get(), miss()));
        refuses(set("a", 0, 4_999_000), stored(), get(), hit("a"));
    }

    @Test
    void anUnknownSetMayExpireAnyTimeAfterItsTimeToLive() {
        Intervals set = new Intervals().lost(0, set("a", 0, 10));
        allows(set.done(90_000, 90_001, get(), hit("a")).done(90_002, 90_003, get(), miss()));
        Intervals early = new Intervals().lost(0, set("a", 0, 10)).done(1, 2, get(), hit("a"));
        refuses(early.done(3, 4, get(), miss()));
    }

    @Test
    void aFlushTakesEverythingAtOnceOrWhenItsDelayIsOver() {
        allows(set("a"), stored(), flushAll(), ok(), get(), miss());
        refuses(set("a"), stored(), flushAll(), ok(), get(), hit("a"));
        Intervals planned = new Intervals()
                .done(0, 0, flushAll(10), ok())
                .done(5_000, 5_000, set("a"), stored())
                .done(6_000, 6_000, get(), hit("a"));
        allows(planned);
        allows(planned.done(12_000, 12_001, get(), miss()));
        refuses(planned.done(12_002, 12_003, get(), hit("a")));
        Intervals replaced = new Intervals()
                .done(0, 0, flushAll(10), ok())
                .done(1, 1, flushAll(100), ok())
                .done(2, 2, set("a"), stored());
        allows(replaced.done(50_000, 50_001, get(), hit("a")));
    }

    @Test
    void aFlushTakesPartInTheHistoryOfEveryKey() {
        Intervals flushed = new Intervals()
                .done("a", 0, 1, set("1"), stored())
                .done("b", 0, 1, set("2"), stored())
                .done(2, 9, flushAll(), ok());
        assertThat(isPossible(flushed.done("a", 3, 4, get(), miss()).done("b", 5, 6, get(), hit("2"))))
                .as("seen by one key before another")
                .isTrue();
        refuses(flushed.done("b", 10, 11, get(), hit("2")));
    }

    @Test
    void aStaleItemIsWonOnce() {
        Answer won = hit("a").withMarks(true, false, true);
        Answer lost = hit("a").withMarks(true, true, false);
        allows(set("a"), stored(), MARK_STALE, deleted(), META_GET, won, META_GET, lost);
        refuses(set("a"), stored(), MARK_STALE, deleted(), META_GET, won, META_GET, won);
        assertThat(isPossible(set("a"), stored(), MARK_STALE, deleted(), get(), hit("a"), META_GET, lost))
                .as("a classic get wins nothing")
                .isFalse();
        allows(
                set("a"),
                stored(),
                MARK_STALE,
                deleted(),
                META_GET,
                won,
                set("b"),
                stored(),
                META_GET,
                hit("b").withMarks(false, false, false));
    }

    @Test
    void anInvalidatingStoreWithAnOlderIdIsStoredStale() {
        Answer seven = hit("a").withCas(7);
        Command older = new Command.Store(Command.Mode.SET, "b", 0, 0, 6L, null, null, true);
        Command newer = new Command.Store(Command.Mode.SET, "b", 0, 0, 8L, null, null, true);
        Answer stale = hit("b").withMarks(true, false, true);
        allows(set("a"), stored(), get(), seven, older, stored(), META_GET, stale);
        refuses(set("a"), stored(), get(), seven, older, exists());
        allows(set("a"), stored(), get(), seven, newer, exists());
        refuses(set("a"), stored(), get(), seven, newer, stored());
    }

    @Test
    void aMissingItemIsCreatedOnRequest() {
        Command vivify = new Command.Fetch(null, 0L, null, true);
        Answer made = hit("").withMarks(false, false, true);
        allows(vivify, made, vivify, hit("").withMarks(false, true, false));
        refuses(vivify, made, vivify, made);
        refuses(vivify, miss());
        Command count = new Command.Count(false, 5, null, null, null, 0L, 40);
        allows(count, number(40), count, number(45), get(), hit("45"));
        refuses(count, number(45));
    }

    @Test
    void aCommandWithALostAnswerTakesEffectBeforeItsEnd() {
        allows(set("a"), Answer.any(), get(), hit("a"));
        refuses(set("a"), Answer.any(), get(), miss());
        allows(set("b"), stored(), add("a"), Answer.any(), get(), hit("b"));
    }
}
