package io.ringleader.driver;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The times of the warnings, with the timeout of a {@link Replica}. The README of the library names these times. */
class OutageTest {
    private final Outage outage = new Outage(10_000);

    @Test
    void refusedConnectionsCauseOneWarningAfterFourSeconds() {
        assertThat(warningsOfFailuresAt(0, 1, 3, 4, 5, 9, 3_600, 3_605)).containsExactly(4);
    }

    @Test
    void aFailureLongAgoDoesNotCount() {
        assertThat(warningsOfFailuresAt(0, 3_600, 3_603, 3_604)).containsExactly(3_604);
    }

    @Test
    void aSilentConnectionCausesAWarningAtItsTimeout() {
        assertThat(outage.recordFailure(0, SECONDS.toNanos(10))).isTrue();
    }

    private List<Integer> warningsOfFailuresAt(int... seconds) {
        return IntStream.of(seconds)
                .filter(second -> outage.recordFailure(SECONDS.toNanos(second), SECONDS.toNanos(second)))
                .boxed()
                .toList();
    }
}
