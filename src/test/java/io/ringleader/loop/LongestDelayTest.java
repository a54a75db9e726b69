package io.ringleader.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LongestDelayTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void aDelayIsShownForAMinuteAndThenGivesWayToShorterDelays() {
        LongestDelay longest = new LongestDelay();
        longest.add(70, 59 * SECOND);
        longest.add(5, 59 * SECOND);
        longest.add(3, 61 * SECOND);

        assertThat(longest.nanosAt(119 * SECOND)).isEqualTo(70);
        assertThat(longest.nanosAt(120 * SECOND)).isEqualTo(3);
        assertThat(longest.nanosAt(180 * SECOND)).isZero();
    }

    @Test
    void aTurnCountsFromTheFirstTimeThatTheLoopIsAwake() {
        TaskQueue tasks = new TaskQueue(() -> {});
        long before = System.nanoTime();
        tasks.endWait();
        long workBegan = System.nanoTime();
        tasks.execute(() -> {});
        tasks.runBurst();
        long workNanos = System.nanoTime() - workBegan;
        tasks.endWait();
        tasks.endTurn();

        assertThat(tasks.longestDelayNanos()).isBetween(workNanos, System.nanoTime() - before);
    }

    @Test
    void aLateTimerCountsAsADelay() {
        TaskQueue tasks = new TaskQueue(() -> {});
        tasks.schedule(0, () -> {});
        long due = System.nanoTime();
        tasks.runBurst();
        long lateNanos = System.nanoTime() - due;
        tasks.runBurst();

        assertThat(tasks.longestDelayNanos()).isGreaterThanOrEqualTo(lateNanos);
    }
}
