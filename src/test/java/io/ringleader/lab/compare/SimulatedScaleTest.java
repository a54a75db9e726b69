package io.ringleader.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SimulatedScaleTest {
    @Test
    void aSetTakesFourLinksAndOneOrTwoSyncs() {
        assertThat(new SimulatedScale(3).line()).startsWith("| 3 | 3.");
    }
}
