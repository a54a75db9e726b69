package io.ringleader.lab.faults.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.faults.jepsen.Finding.Validity;
import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.History;
import io.ringleader.lab.linearizability.HistoryRecorder;
import io.ringleader.lab.linearizability.Operation.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.assertj.core.api.ListAssert;
import org.junit.jupiter.api.Test;

/** The checks of a run find the errors in example histories, and accept good ones. */
class ChecksTest {
    private static final long SECOND = 1_000_000_000L;

    private final HistoryRecorder recorder = new HistoryRecorder();
    private long nanos;

    private void asked(String key, Command command, Answer answer) {
        recorder.completed(recorder.invoke(1, key, command, nanos++), answer, nanos++);
    }

    private void unknown(String key, Command command) {
        recorder.unknown(recorder.invoke(1, key, command, nanos++), nanos++);
    }

    private void notApplied(String key, Command command) {
        recorder.notApplied(recorder.invoke(1, key, command, nanos++), nanos++);
    }

    private History history() {
        return recorder.history();
    }

    private void counterFrom(long start) {
        asked("c", Command.add(Long.toString(start)), Answer.stored());
    }

    @Test
    void aCounterMayIncludeAnIncrementWhoseOutcomeIsUnknown() {
        counterFrom(Workloads.COUNTER_START);
        asked("c", Command.incr(3), Answer.number(5_000_003));
        unknown("c", Command.incr(4));
        unknown("c", Command.decr(2));
        for (long value : new long[] {5_000_001, 5_000_003, 5_000_007}) {
            asked("c", Command.get(), Answer.hit(Long.toString(value)));
        }
        assertThat(CounterCheck.check(history()).validity()).isEqualTo(Validity.VALID);
    }

    @Test
    void aLostOrDoubledIncrementIsFound() {
        counterFrom(Workloads.COUNTER_START);
        asked("c", Command.incr(3), Answer.number(5_000_003));
        notApplied("c", Command.incr(5));
        asked("c", Command.get(), Answer.hit("5000006"));
        asked("c", Command.get(), Answer.hit("5000000"));
        asked("c", Command.get(), Answer.hit("5000008"));
        Finding finding = CounterCheck.check(history());
        assertThat(finding.validity()).isEqualTo(Validity.INVALID);
        assertThat(finding.details()).containsEntry("outside", 3L);
    }

    @Test
    void aTransactionOfWhichOnlyAPartIsSeenIsWrong() {
        asked("shared1", Command.add("1 "), Answer.stored());
        asked("shared2", Command.add("2 "), Answer.stored());
        int one = recorder.invoke(1, "shared1", Command.cas("1 3 ", 1), nanos++);
        int other = recorder.invoke(1, "shared2", Command.cas("2 3 ", 2), nanos++);
        asked("shared1", Command.get(), Answer.hit("1 3 "));
        recorder.completed(one, Answer.stored(), nanos++);
        recorder.completed(other, Answer.stored(), nanos++);
        notApplied("shared2", Command.cas("2 4 ", 2));
        asked("shared2", Command.get(), Answer.hit("2 3 "));
        assertThat(TransactionCheck.check(history()).validity()).isEqualTo(Validity.VALID);
        int unknown = recorder.invoke(1, "shared1", Command.cas("1 3 5 ", 1), nanos++);
        recorder.unknown(unknown, nanos++);
        unknown = recorder.invoke(1, "shared2", Command.cas("2 3 5 ", 1), nanos++);
        recorder.unknown(unknown, nanos++);
        asked("shared1", Command.get(), Answer.hit("1 3 5 "));
        asked("shared2", Command.get(), Answer.hit("2 3 "));
        Finding finding = TransactionCheck.check(history());
        assertThat(finding.validity()).isEqualTo(Validity.INVALID);
        assertThat(finding.details()).containsEntry(Finding.SUBJECTS, 2L);
    }

    private int[] writes(int version, Map<String, Integer> read, String... keys) {
        Command command = Command.cas(new Registers.Value(version, read).toString(), 1);
        return Stream.of(keys)
                .mapToInt(key -> recorder.invoke(1, key, command, nanos++))
                .toArray();
    }

    private void stored(int[] writes) {
        for (int id : writes) {
            recorder.completed(id, Answer.stored(), nanos++);
        }
    }

    @Test
    void registersHaveOneOrderUnlessTwoTransactionsMissEachOther() {
        stored(writes(1, Map.of("rw1", 0, "rw2", 0), "rw1", "rw2"));
        unknown("rw1", Command.cas("2 rw1=1", 1));
        stored(writes(3, Map.of("rw1", 2, "rw2", 1), "rw2"));
        asked("rw1", Command.get(), Answer.hit("2 rw1=1"));
        assertThat(RegisterCheck.check(history()).validity()).isEqualTo(Validity.VALID);
        // write skew: each of the two transactions has read the register that the other one changes
        int[] one = writes(4, Map.of("rw1", 2, "rw2", 3), "rw1");
        int[] other = writes(5, Map.of("rw1", 2, "rw2", 3), "rw2");
        stored(one);
        stored(other);
        assertThat(RegisterCheck.check(history()).validity()).isEqualTo(Validity.INVALID);
    }

    private void setOfOneTwoAndPerhapsThree() {
        asked("s", Command.add("1 "), Answer.stored());
        asked("s", Command.append("2 "), Answer.stored());
        unknown("s", Command.append("3 "));
        notApplied("s", Command.append("4 "));
    }

    @Test
    void aFlushCausesNoFalseFinding() {
        asked("k", Command.set("a"), Answer.stored());
        asked(null, Command.flushAll(), Answer.ok());
        counterFrom(Workloads.COUNTER_START);
        asked("c", Command.incr(3), Answer.number(5_000_003));
        asked("s", Command.add("1 "), Answer.stored());
        assertThat(CounterCheck.check(history()).validity()).isEqualTo(Validity.VALID);
        assertThat(SetCheck.check(history()).hasSubjects())
                .as("sets that a flush may have removed are not judged")
                .isFalse();
        assertThat(ExpiryCheck.check(history(), List.of()).hasSubjects()).isFalse();
    }

    private ListAssert<Object> assertThatSet(String name) {
        return assertThat((List<?>) SetCheck.check(history()).details().get(name))
                .asInstanceOf(InstanceOfAssertFactories.LIST);
    }

    @Test
    void aSetMayHoldElementsWithAnUnknownOutcome() {
        setOfOneTwoAndPerhapsThree();
        asked("s", Command.get(), Answer.hit("1 2 "));
        asked("s", Command.get(), Answer.hit("1 2 3 "));
        Finding finding = SetCheck.check(history());
        assertThat(finding.validity()).isEqualTo(Validity.VALID);
        assertThat(finding.details())
                .containsEntry("acknowledged", 2L)
                .containsEntry("reads", 2L)
                .containsEntry("recovered", 1L);
    }

    @Test
    void anElementThatTheLastReadMissesIsLost() {
        setOfOneTwoAndPerhapsThree();
        asked("s", Command.get(), Answer.hit("1 "));
        assertThatSet("lost").containsExactly("2 of s");
        assertThatSet("stale").isEmpty();
        assertThat(SetCheck.check(history()).validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void anElementThatOnlyAnEarlierReadMissesIsStale() {
        setOfOneTwoAndPerhapsThree();
        asked("s", Command.get(), Answer.hit("2 "));
        asked("s", Command.get(), Answer.hit("1 2 "));
        assertThatSet("lost").isEmpty();
        assertThatSet("stale").containsExactly("1 of s");
        assertThat(SetCheck.check(history()).validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void aSetThatIsGoneHasLostEverything() {
        setOfOneTwoAndPerhapsThree();
        asked("s", Command.get(), Answer.miss());
        assertThatSet("lost").containsExactly("1 of s", "2 of s");
    }

    @Test
    void anElementThatIsThereTwiceOrWasNeverGivenIsFound() {
        setOfOneTwoAndPerhapsThree();
        asked("s", Command.get(), Answer.hit("1 2 3 3 4 9 "));
        assertThatSet("duplicated").containsExactly("3 of s");
        assertThatSet("invented").containsExactly("4 of s", "9 of s");
        assertThat(SetCheck.check(history()).validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void anItemMayLiveLongerByTheTimeOfAFault() {
        assertThat(expiry(20 * SECOND, Answer.hit("v"))).isEqualTo(Validity.INVALID);
        Journal.FaultSpan outage = new Journal.FaultSpan("kill", "all nodes", SECOND, 5 * SECOND, 19 * SECOND);
        assertThat(ExpiryCheck.check(history(), List.of(outage)).validity()).isEqualTo(Validity.VALID);
    }

    private Validity expiry(long readAtNanos, Answer answer) {
        String key = Workloads.SET_ONCE + 1;
        asked(key, Command.set("v", 0, 2), Answer.stored());
        nanos = readAtNanos;
        asked(key, Command.get(), answer);
        return ExpiryCheck.check(history(), List.of()).validity();
    }

    @Test
    void aCheckOfCertainKeysSaysThatThereWereNone() {
        asked("k", Command.set("a"), Answer.stored());
        asked("k", Command.get(), Answer.hit("a"));
        assertThat(List.of(
                        CounterCheck.check(history()),
                        SetCheck.check(history()),
                        ExpiryCheck.check(history(), List.of())))
                .noneMatch(Finding::hasSubjects);
        setOfOneTwoAndPerhapsThree();
        assertThat(SetCheck.check(history()).hasSubjects()).isTrue();
    }

    @Test
    void anItemIsThereUntilItsTimeIsOver() {
        assertThat(expiry(2 * SECOND - SECOND / 5, Answer.hit("v"))).isEqualTo(Validity.VALID);
    }

    @Test
    void anItemIsGoneWhenItsTimeIsOver() {
        assertThat(expiry(2 * SECOND + SECOND / 5, Answer.miss())).isEqualTo(Validity.VALID);
    }

    @Test
    void anItemThatIsGoneTooEarlyIsFound() {
        assertThat(expiry(2 * SECOND - SECOND / 5, Answer.miss())).isEqualTo(Validity.INVALID);
    }

    @Test
    void anItemThatStaysForTooLongIsFound() {
        assertThat(expiry(2 * SECOND + SECOND / 5, Answer.hit("v"))).isEqualTo(Validity.INVALID);
    }

    @Test
    void aHistoryWithAStaleReadIsNotLinearizable() throws InterruptedException {
        asked("good", Command.set("a"), Answer.stored());
        asked("bad", Command.set("a"), Answer.stored());
        asked("bad", Command.set("b"), Answer.stored());
        asked("bad", Command.get(), Answer.hit("a"));
        asked("good", Command.get(), Answer.hit("a"));
        LinearizableCheck check = new LinearizableCheck(0, List.of(), Duration.ofSeconds(30));
        assertThat(check.check(history()).validity()).isEqualTo(Validity.INVALID);
        assertThat(check.invalid()).containsOnlyKeys("bad");
        assertThat(check.explanation()).contains("bad");
    }

    @Test
    void manyAppendsWithUnknownOutcomesAreDecided() throws InterruptedException {
        asked("k", Command.set("-"), Answer.stored());
        "abcdefgh".chars().forEach(c -> unknown("k", Command.append(Character.toString(c))));
        "123456".chars().forEach(c -> asked("k", Command.append(Character.toString(c)), Answer.stored()));
        asked("k", Command.get(), Answer.hit("-hgfedcba123456"));
        assertThat(linearizable()).isEqualTo(Validity.VALID);
    }

    @Test
    void aValueMayBeReplacedAfterItHasGrown() throws InterruptedException {
        asked("k", Command.set("a"), Answer.stored());
        asked("k", Command.append("b"), Answer.stored());
        asked("k", Command.get(), Answer.hit("ab"));
        asked("k", Command.set("c"), Answer.stored());
        assertThat(linearizable()).isEqualTo(Validity.VALID);
    }

    private Validity linearizable() throws InterruptedException {
        return new LinearizableCheck(0, List.of(), Duration.ofSeconds(30))
                .check(history())
                .validity();
    }

    @Test
    void aFlushTakesPartInTheHistoryOfEveryKey() throws InterruptedException {
        asked("k", Command.set("a"), Answer.stored());
        asked(null, Command.flushAll(), Answer.ok());
        asked("k", Command.get(), Answer.miss());
        assertThat(linearizable()).isEqualTo(Validity.VALID);
        asked("k", Command.get(), Answer.hit("a"));
        assertThat(linearizable()).isEqualTo(Validity.INVALID);
    }

    @Test
    void aKeyForWhichThereWasNoTimeIsUnknown() throws InterruptedException {
        for (int i = 0; i < 30; i++) {
            unknown("k", Command.append(i + " "));
            unknown("k", Command.add(i + " "));
        }
        asked("k", Command.get(), Answer.hit("7 77 "));
        assertThat(new LinearizableCheck(0, List.of(), Duration.ZERO)
                        .check(history())
                        .validity())
                .isEqualTo(Validity.UNKNOWN);
    }

    @Test
    void aRunInWhichAFunctionNeverHadAnAnswerIsNotValid() {
        asked("k", Command.get(), Answer.miss());
        for (int i = 0; i < 30; i++) {
            unknown("k", Command.set("v" + i));
        }
        List<String> functions = new ArrayList<>(Collections.nCopies(31, "set"));
        functions.set(0, "read");
        assertThat(StatsCheck.check(history(), functions).validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void onlyDocumentedErrorsSayThatThereWasNoEffect() throws Replies.StrangeAnswerException {
        Invocation set = Invocation.set("k", "v", 0);
        assertThat(Replies.line("SERVER_ERROR not applied: partition 3 ...", set)
                        .outcome())
                .isEqualTo(Outcome.NOT_APPLIED);
        assertThat(Replies.line("SERVER_ERROR not read: busy, partition 3", Invocation.read("k"))
                        .outcome())
                .isEqualTo(Outcome.NOT_APPLIED);
        assertThat(Replies.line("SERVER_ERROR outcome unknown, it may have been ...", set)
                        .outcome())
                .isEqualTo(Outcome.UNKNOWN);
        assertThat(Replies.line("SERVER_ERROR not applied: partition 3 ...", Invocation.flushAll())
                        .outcome())
                .as("other partitions may have been flushed")
                .isEqualTo(Outcome.UNKNOWN);
        assertThatThrownBy(() -> Replies.line("SERVER_ERROR out of memory storing object", set))
                .isInstanceOf(Replies.StrangeAnswerException.class)
                .hasMessageContaining("out of memory");
    }

    @Test
    void aKeyIsRetiredWhenItWasAskedForOftenOrItsOutcomesAreUnknown() {
        KeyPool pool = new KeyPool("k", 1, 10);
        Random random = new Random(1);
        for (int i = 0; i < 10; i++) {
            assertThat(pool.pick(random).key()).isEqualTo("k0");
        }
        assertThat(pool.pick(random)).isEqualTo(new KeyPool.Pick("k1", 0));
        for (int i = 0; i < 10; i++) {
            pool.outcomeUnknown("k1");
        }
        assertThat(pool.pick(random)).isEqualTo(new KeyPool.Pick("k2", 0));
        assertThat(pool.all()).containsExactly("k0", "k1", "k2");
    }
}
