package io.ringleader.gateway.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RivalryTest {
    private static final long MILLI = 1_000_000;

    @ParameterizedTest
    @CsvSource({"11, 30, false", "12, 30, true", "40, 5, false", "48, 5, true", "2, 800, true"})
    void aTransactionIsOldAfterManyShortRoundsOrFewLongRounds(int losses, long roundMillis, boolean isOld) {
        Rivalry rivalry = new Rivalry(0, 5_000 * MILLI);
        long roundNanos = roundMillis * MILLI;
        for (int i = 0; i < losses; i++) {
            rivalry.onLost(i * roundNanos, (i + 1) * roundNanos);
        }
        assertThat(rivalry.isOld(losses * roundNanos)).isEqualTo(isOld);
    }
}
