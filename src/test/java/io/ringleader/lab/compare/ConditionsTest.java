package io.ringleader.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConditionsTest {
    @Test
    void allPausesCountButConcurrentWorkDoesNot() {
        assertThat(Conditions.pauseMillis("""
                [4.603s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 13M->6M(258M) 5.250ms
                [4.700s][info][gc] GC(1) Pause Remark 9M->9M(258M) 1,500ms
                [4.800s][info][gc] GC(1) Concurrent Mark Cycle 80.000ms
                """)).isEqualTo(6.75);
    }

    @Test
    void stealTimeIsAShareOfAllTicksWithoutCountingGuestsTwice() {
        var before = Conditions.Ticks.parse("cpu  100 0 100 100 0 0 0 10 0 0\ncpu0 1 2 3");
        var after = Conditions.Ticks.parse("cpu  200 0 150 140 0 0 0 20 70 0\ncpu0 1 2 3");
        assertThat(after.stealPercentSince(before)).isEqualTo(5);
    }
}
