package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.lab.trace.TraceRecorder;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Runs fixed seeds of the kinds that {@link SimulationTest} does not run. {@code make soak} runs random ones. */
class RunsTest {
    @BeforeAll
    static void beQuiet() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    @ParameterizedTest
    @CsvSource({"EPISODES, 10", "LASTING, 3", "FULL_MEMORY, 1"})
    void noRunBreaksAPropertyAndASeedDoesTheSameEachTime(Runs.Kind kind, int seeds) {
        Outcome first = run(kind, 1, seeds).get(0);
        assertThat(Runs.run(first.seed(), TraceRecorder.OFF).eventHash()).isEqualTo(first.eventHash());
    }

    /** Runs with full memory take seconds, so they begin at a seed from which a few runs have all situations. */
    @ParameterizedTest
    @CsvSource({"EPISODES, 1, 200", "LASTING, 1, 100", "FULL_MEMORY, 2359, 9"})
    @Tag("long")
    void everySituationHappenedWithoutAViolation(Runs.Kind kind, long first, int seeds) {
        Coverage sum = new Coverage();
        run(kind, first, seeds).forEach(outcome -> sum.add(outcome.coverage()));
        assertThat(sum.missing(kind.expectedCoverage()))
                .as("what never happened in all these runs")
                .isEmpty();
    }

    private static List<Outcome> run(Runs.Kind kind, long first, int count) {
        LongStream seeds = LongStream.of(kind.seeds(first).limit(count).toArray());
        // A run with full memory takes some hundred MB.
        List<Outcome> outcomes = (kind == Runs.Kind.FULL_MEMORY ? seeds : seeds.parallel())
                .mapToObj(seed -> Runs.run(seed, TraceRecorder.OFF))
                .toList();
        assertThat(outcomes.stream().filter(outcome -> !outcome.passed())).isEmpty();
        return outcomes;
    }
}
