package io.ringleader.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Node 1 sends an echo to nodes 2 and 3 each 100 ms. Its election timeout is 500 ms. */
class LagsTest {
    private static final long MILLI = 1_000_000;
    private static final long INTERVAL = 100 * MILLI;

    private record Answer(int node, long askedNanos, long dueNanos) {}

    private final Lags lags = new Lags(1, 500 * MILLI);
    private final PriorityQueue<Answer> answers = new PriorityQueue<>(Comparator.comparingLong(Answer::dueNanos));
    private final List<Integer> everSlow = new ArrayList<>();
    private Map<Integer, Integer> slow = Map.of();
    private Runnable meanwhile = () -> {};
    private long nowNanos;

    private void run(int echoes, long millisOf2, long millisOf3) {
        for (int i = 0; i < echoes; i++) {
            lags.onAsked(List.of(2, 3), nowNanos);
            slow = lags.slowAmong(List.of(1, 2, 3), slow.keySet());
            everSlow.addAll(slow.keySet());
            answers.add(new Answer(2, nowNanos, nowNanos + millisOf2 * MILLI));
            answers.add(new Answer(3, nowNanos, nowNanos + millisOf3 * MILLI));
            meanwhile.run();
            nowNanos += INTERVAL;
            while (!answers.isEmpty() && answers.peek().dueNanos <= nowNanos) {
                Answer answer = answers.poll();
                lags.onAnswer(answer.node, answer.askedNanos, answer.dueNanos);
            }
        }
    }

    @Test
    void aNodeThatAnswersMuchLaterIsSlowUntilItIsFastAgain() {
        run(40, 2, 2);
        run(30, 2, 42);
        assertThat(slow).isEqualTo(Map.of(3, 40));
        run(33, 2, 2);
        assertThat(slow).isEmpty();
    }

    @Test
    void oneShortPauseMakesNoNodeSlow() {
        run(40, 2, 2);
        for (int millis = 600; millis > 0; millis -= 100) {
            run(1, 2, millis);
        }
        run(40, 2, 2);
        assertThat(everSlow).isEmpty();
    }

    @Test
    void noNodeIsSlowIfAllLinksBecomeSlowAndFastAgain() {
        run(40, 2, 2);
        run(60, 200, 400);
        run(60, 2, 2);
        assertThat(everSlow).isEmpty();
    }

    @Test
    void aNewLinkDoesNotSeemFast() {
        run(80, 3_000, 3_000);
        lags.forget(2);
        run(80, 3_000, 3_000);
        assertThat(everSlow).isEmpty();
    }

    @Test
    void aTerribleLagIsNoticedAmongOverloadedNodes() {
        run(80, 1_000, 3_000);
        assertThat(slow).isEqualTo(Map.of(3, 2_000));
    }

    @Test
    void aLinkThatCarriesMuchDataIsOnlyBusy() {
        meanwhile = () -> lags.onBytes(3, 5_000_000);
        run(80, 2, 90);
        assertThat(everSlow).isEmpty();
    }

    @Test
    void largeMessagesExcuseALinkOnlyForAWhile() {
        meanwhile = () -> lags.onBlocked(3);
        run(45, 2, 4_000);
        assertThat(everSlow).isEmpty();
        run(35, 2, 4_000);
        assertThat(slow).containsOnlyKeys(3);
    }

    @Test
    void aNodeThatHasMovedAwayIsOnlyDistantAfterTenMinutes() {
        run(40, 2, 2);
        run(5_900, 2, 60);
        assertThat(lags.wasFaster(3)).isTrue();
        run(110, 2, 60);
        assertThat(lags.wasFaster(3)).isFalse();
    }

    @Test
    void aNodeThatReturnsAtADistantPlaceWasNeverFaster() {
        run(40, 2, 2);
        lags.forget(3);
        run(40, 2, 60);
        assertThat(slow).containsOnlyKeys(3);
        assertThat(lags.wasFaster(3)).isFalse();
    }

    @Test
    void echoesLeaveInEachTenthOfTheirInterval() {
        assertThat(LongStream.range(-10, 10).map(round -> 10 * Lags.offsetNanos(round, INTERVAL) / INTERVAL))
                .containsOnly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
    }
}
