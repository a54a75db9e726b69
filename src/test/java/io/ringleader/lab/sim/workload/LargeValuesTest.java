package io.ringleader.lab.sim.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LargeValuesTest {
    private static final int PIECE = 1 << 16;
    private static final String VALUE = LargeValues.of("key", 1, 3 * PIECE);

    @Test
    void aValueStaysIntactIfClientsAppendAndPrepend() {
        assertThat(List.of(VALUE, "+12" + VALUE + "7abc", "778", ""))
                .allMatch(each -> LargeValues.isIntact("key", each));
    }

    @Test
    void aWrongOrMissingPieceIsNoticed() {
        String start = VALUE.substring(0, 2 * PIECE);
        assertThat(List.of(
                        start,
                        VALUE.substring(PIECE),
                        start + VALUE.substring(PIECE, 2 * PIECE),
                        start + LargeValues.of("key", 2, 3 * PIECE).substring(2 * PIECE),
                        LargeValues.of("other", 1, 3 * PIECE)))
                .noneMatch(each -> LargeValues.isIntact("key", each));
    }
}
