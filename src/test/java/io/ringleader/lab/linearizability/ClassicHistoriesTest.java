package io.ringleader.lab.linearizability;

import static io.ringleader.lab.linearizability.Answer.hit;
import static io.ringleader.lab.linearizability.Answer.miss;
import static io.ringleader.lab.linearizability.Answer.number;
import static io.ringleader.lab.linearizability.Answer.stored;
import static io.ringleader.lab.linearizability.Command.append;
import static io.ringleader.lab.linearizability.Command.cas;
import static io.ringleader.lab.linearizability.Command.delete;
import static io.ringleader.lab.linearizability.Command.get;
import static io.ringleader.lab.linearizability.Command.incr;
import static io.ringleader.lab.linearizability.Command.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.linearizability.Verdict.Evidence;
import io.ringleader.lab.linearizability.Verdict.KeyVerdict;
import io.ringleader.lab.linearizability.Verdict.Linearized;
import io.ringleader.lab.linearizability.Verdict.Result;
import org.junit.jupiter.api.Test;

/** Tests the checker with well-known histories from the literature. Some of them are linearizable. */
class ClassicHistoriesTest {
    private static final Checker CHECKER = Checker.memcached(MemcachedModel.Settings.STANDARD);

    private static Result judge(Intervals intervals) {
        return CHECKER.check(intervals.history()).result();
    }

    private static void requireValid(Intervals intervals) {
        assertThat(judge(intervals)).isEqualTo(Result.VALID);
    }

    private static void requireInvalid(Intervals intervals) {
        assertThat(judge(intervals)).isEqualTo(Result.INVALID);
    }

    /** Returns a history that begins with a set of this value, from millisecond 0 to 1. */
    private static Intervals afterSet(String value) {
        return new Intervals().done(0, 1, set(value), stored());
    }

    @Test
    void aReadDuringAWriteMaySeeTheOldOrTheNewValue() {
        for (Answer seen : new Answer[] {hit("a"), hit("b")}) {
            requireValid(afterSet("a").done(2, 9, set("b"), stored()).done(3, 4, get(), seen));
        }
    }

    @Test
    void aReadThatReturnsTheOldValueAfterTheNewOneWasSeenIsStale() {
        requireInvalid(afterSet("a")
                .done(2, 9, set("b"), stored())
                .done(3, 4, get(), hit("b"))
                .done(5, 6, get(), hit("a")));
    }

    @Test
    void anUpdateThatIsOverwrittenByOneThatDidNotSeeItIsLost() {
        requireInvalid(afterSet("0").done(2, 5, incr(1), number(1)).done(3, 6, incr(1), number(1)));
    }

    @Test
    void aWriteThatWasNotAppliedIsNotRead() {
        requireInvalid(afterSet("a").notApplied(2, 3, set("b")).done(2, 5, get(), hit("b")));
    }

    @Test
    void anUnknownWriteMayBeConfirmedByALaterRead() {
        requireValid(afterSet("a")
                .lost(2, set("b"))
                .done(3, 4, get(), hit("a"))
                .done(90, 91, get(), hit("b"))
                .done(92, 93, get(), hit("b")));
    }

    @Test
    void anUnknownIncrementIsAppliedAtMostOnce() {
        Intervals once = afterSet("5").lost(2, incr(1)).done(3, 4, incr(1), number(7));
        requireValid(once);
        requireInvalid(once.done(5, 6, get(), hit("8")));
    }

    @Test
    void theCommandsOfOneConnectionTakeEffectInTheirOrder() {
        HistoryRecorder pipeline = new HistoryRecorder();
        int set = pipeline.invoke(1, "k", set("a"), 0);
        int get = pipeline.invoke(1, "k", get(), 1);
        pipeline.completed(set, stored(), 2);
        pipeline.completed(get, miss(), 3);
        assertThat(CHECKER.check(pipeline.history()).result()).isEqualTo(Result.INVALID);
        assertThat(judge(new Intervals().done(0, 2, set("a"), stored()).done(1, 3, get(), miss())))
                .as("two connections")
                .isEqualTo(Result.VALID);
    }

    @Test
    void ofTwoCompareAndSetsWithOneIdOnlyOneSucceeds() {
        Intervals start = afterSet("a").done(2, 3, get(), hit("a").withCas(7)).done(4, 9, cas("b", 7), stored());
        requireValid(start);
        requireInvalid(start.done(5, 8, cas("c", 7), stored()));
    }

    @Test
    void keysAreJudgedEachByItself() {
        Verdict verdict = CHECKER.check(new Intervals()
                .done("good", 0, 1, set("a"), stored())
                .done("bad", 0, 1, set("a"), stored())
                .done("good", 2, 3, get(), hit("a"))
                .done("bad", 2, 3, get(), hit("z"))
                .history());
        assertThat(verdict.result()).isEqualTo(Result.INVALID);
        assertThat(verdict.keys()).extracting(KeyVerdict::result).containsExactly(Result.VALID, Result.INVALID);
        assertThat(verdict.firstInvalid().orElseThrow().key()).isEqualTo("bad");
    }

    @Test
    void aValidHistoryComesWithAMomentForEachOperation() {
        Verdict verdict = CHECKER.check(new Intervals()
                .done(0, 9, set("a"), stored())
                .done(1, 2, get(), miss())
                .done(3, 8, delete(), Answer.deleted())
                .done(4, 5, get(), hit("a"))
                .lost(6, set("never"))
                .history());
        assertThat(verdict.isValid()).isTrue();
        KeyVerdict key = verdict.keys().get(0);
        assertThat(key.linearization())
                .extracting(done -> done.operation().id())
                .containsExactly(1, 0, 3, 2);
        assertThat(key.linearization())
                .extracting(Linearized::atNanos)
                .isSorted()
                .allSatisfy(at -> assertThat(at).isBetween(0L, 9_000_000L));
        for (Linearized done : key.linearization()) {
            assertThat(done.atNanos())
                    .isBetween(done.operation().invokedNanos(), done.operation().completedNanos());
        }
        assertThat(verdict.explain()).startsWith("VALID: 1 keys, 4 operations");
    }

    @Test
    void theEvidenceIsTheFirstReturnThatNothingExplains() {
        Verdict verdict = CHECKER.check(afterSet("a")
                .done(2, 9, set("b"), stored())
                .lost(2, set("c"))
                .done(3, 4, get(), hit("b"))
                .done(5, 6, get(), hit("a"))
                .done(20, 21, get(), hit("nonsense"))
                .history());
        Evidence evidence = verdict.firstInvalid().orElseThrow().evidence();
        assertThat(evidence.unplaceable().id()).isEqualTo(4);
        assertThat(evidence.prefix()).extracting(done -> done.operation().id()).containsExactly(0, 1, 3);
        assertThat(evidence.pending()).extracting(Operation::id).containsExactly(2);
        assertThat(evidence.states()).containsExactlyInAnyOrder("value \"b\", cas above 0", "value \"c\", cas above 0");
        assertThat(verdict.explain())
                .contains("INVALID: 1 keys", "#4 client 4 [5000 us, 6000 us] get \"k\" -> HIT value=\"a\"")
                .doesNotContain("nonsense");
    }

    @Test
    void aSearchThatBecomesTooLargeIsUndecided() {
        Intervals many = afterSet("0");
        for (int i = 1; i <= 12; i++) {
            many.done(2, 100, append(Integer.toHexString(i)), stored());
        }
        History history = many.done(101, 102, get(), hit("impossible")).history();
        MemcachedModel model = new MemcachedModel(MemcachedModel.Settings.STANDARD);
        Verdict verdict = new Checker(model, new Limits(1000, 1_000_000)).check(history);
        assertThat(verdict.result()).isEqualTo(Result.UNDECIDED);
        assertThat(verdict.explain()).contains("given up after 1001 steps", "the limits are 1000 and 1000000");
        assertThat(new Checker(model, new Limits(1_000_000_000, 1000))
                        .check(history)
                        .result())
                .isEqualTo(Result.UNDECIDED);
    }
}
