package io.ringleader.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PauseDetectorTest {
    private static final long MILLI = 1_000_000;
    private static final long TICK_NANOS = 50 * MILLI;

    private final PauseDetector pauses = new PauseDetector(TICK_NANOS, 1_500 * MILLI);
    private long nowNanos;

    @Test
    void starvationEndsAfterAPeriodWithoutPauses() {
        tick(10, 1_000);
        assertThat(pauses.isStarved()).isTrue();
        tick(200, 0);
        assertThat(pauses.isStarved()).isFalse();
    }

    private void tick(int times, long lateMillis) {
        for (int i = 0; i < times; i++) {
            pauses.expectTick(nowNanos + TICK_NANOS);
            nowNanos += TICK_NANOS + lateMillis * MILLI;
            pauses.onTick(nowNanos);
        }
    }
}
