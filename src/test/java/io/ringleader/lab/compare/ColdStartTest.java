package io.ringleader.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ColdStartTest {
    @Test
    void aRateIsReachedWhenItHoldsForThreeSeconds() {
        assertThat(ColdStart.secondThatReaches(5, List.of(1.0, 9.0, 2.0, 5.0, 6.0, 7.0)))
                .isEqualTo(4);
    }

    @Test
    void aRateThatNeverHoldsGetsNoFigure() {
        assertThat(Figures.number(ColdStart.secondThatReaches(5, List.of(1.0, 9.0, 9.0))))
                .isEqualTo("not reached");
    }
}
