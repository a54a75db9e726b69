package io.ringleader.lab.sim.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Command;
import io.ringleader.lab.linearizability.HistoryRecorder;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.workload.Call.Item;
import io.ringleader.lab.sim.workload.Call.Kind;
import io.ringleader.node.OneThreadCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A jump of a clock excuses an early expiry only for the items that had an exptime at that moment. */
class EarlyExpiryTest {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final List<String> KEYS = List.of("k", "other");

    private final OneThreadCluster cluster = OneThreadCluster.ofSize(1, 1, 1);
    private final HistoryRecorder history = new HistoryRecorder();
    private final Map<String, Item> ownKeys = new HashMap<>();

    @BeforeEach
    void awaitFirstNote() {
        cluster.runMillis(1_500);
    }

    /** A restart counts a jump in full. */
    private void jump(long millis) {
        cluster.kill(1);
        cluster.clock(1).jumpAhead(millis);
        cluster.start(1);
        cluster.runMillis(10);
    }

    private void record(Command command, Answer answer) {
        int id = history.invoke(0, "k", command, cluster.world().elapsedNanos());
        cluster.runMillis(1);
        history.completed(id, answer, cluster.world().elapsedNanos());
        cluster.runMillis(1);
    }

    private void store(int seconds) {
        record(Command.set("x"), Answer.stored());
        record(Command.touch(seconds), Answer.touched());
    }

    private boolean isPossible(Answer ofRead) {
        record(Command.get(), ofRead);
        Mix mix = new Mix(1, 1, 1, 1, 1, 100, 1, 0, false, 0, false);
        try {
            new Judgement(cluster, mix, new Coverage()).judge(history.history(), List.of());
            return true;
        } catch (SimulationFailure failure) {
            assertThat(failure).hasMessageContaining("not linearizable");
            return false;
        }
    }

    @Test
    void aJumpMayEndAnOlderItem() {
        store(60);
        jump(HOUR_MILLIS);
        assertThat(isPossible(Answer.miss())).isTrue();
    }

    @Test
    void aJumpEndsNoLaterItem() {
        jump(HOUR_MILLIS);
        store(60);
        assertThat(isPossible(Answer.miss())).isFalse();
    }

    @Test
    void aJumpShortensNoLaterItem() {
        jump(HOUR_MILLIS);
        store(60);
        assertThat(isPossible(Answer.hit("x").withTtl(58))).isFalse();
    }

    @Test
    void aJumpEndsNoItemWithoutAnExptime() {
        store(0);
        jump(HOUR_MILLIS);
        assertThat(isPossible(Answer.miss())).isFalse();
    }

    @Test
    void aJumpEndsNoItemThatLivesLongerThanTheJump() {
        store(60);
        jump(50_000);
        assertThat(isPossible(Answer.miss())).isFalse();
    }

    @Test
    void aJumpExcusesNoEarlierMiss() {
        store(60);
        record(Command.get(), Answer.miss());
        jump(HOUR_MILLIS);
        assertThat(isPossible(Answer.miss())).isFalse();
    }

    @Test
    void aFastClockShortensOnlyTheItemsOfItsTime() {
        store(10);
        cluster.clock(1).setRate(2);
        cluster.runMillis(5_000);
        cluster.clock(1).setRate(1);
        assertThat(isPossible(Answer.miss())).isTrue();
        store(4);
        assertThat(isPossible(Answer.miss())).isFalse();
    }

    private void call(Kind kind) {
        Call.draw(kind, KEYS, "x", false, cluster.options(), cluster.fastestMillis())
                .effect()
                .accept(ownKeys);
    }

    private boolean ownerMayRead(String answer) {
        return Call.read("get", KEYS).mayAnswer(answer, ownKeys, cluster.fastestMillis());
    }

    @Test
    void anOwnerMayLoseAnOlderItemButMayNotReadAnotherValue() {
        call(Kind.SET_TO_EXPIRE);
        assertThat(ownerMayRead("END")).isFalse();
        jump(HOUR_MILLIS);
        assertThat(ownerMayRead("END")).isTrue();
        assertThat(ownerMayRead("VALUE k 0 1\r\ny\r\nEND")).isFalse();
    }

    @Test
    void anOwnerLosesNoItemWithoutAnExptime() {
        call(Kind.SET);
        call(Kind.APPEND);
        jump(HOUR_MILLIS);
        assertThat(ownerMayRead("END")).isFalse();
    }

    @Test
    void anOwnerLosesNoItemThatItHasTouchedAfterTheJump() {
        call(Kind.SET_TO_EXPIRE);
        jump(HOUR_MILLIS);
        call(Kind.TOUCH);
        assertThat(ownerMayRead("END")).isFalse();
    }
}
