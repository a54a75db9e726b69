package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.lab.sim.workload.MixedWorkload;
import io.ringleader.lab.trace.TraceRecorder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.LoggerFactory;

/** Simulates whole clusters with a fixed set of seeds. {@code make sim SEED=n} repeats a single seed. */
class SimulationTest {
    /** From this seed on, a few seeds are enough to see all kinds of faults. */
    private static final long FIRST_SEED = 230_430;

    private static final int SEEDS = 200;
    private static final int SEEDS_OF_SHORT_TEST = 40;
    private static final int SEEDS_RUN_TWICE = 10;

    @BeforeAll
    static void beQuiet() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    @Test
    void noRunBreaksAProperty() {
        requireGoodRuns(SEEDS_OF_SHORT_TEST);
    }

    private static Collection<Outcome> requireGoodRuns(int seeds) {
        ConcurrentLinkedQueue<Outcome> outcomes = new ConcurrentLinkedQueue<>();
        onAllCores(FIRST_SEED, seeds, seed -> outcomes.add(Simulation.run(seed)));
        assertThat(outcomes).hasSize(seeds);
        outcomes.stream().filter(outcome -> !outcome.passed()).forEach(outcome -> TracePage.write(outcome.seed()));
        assertThat(outcomes.stream().filter(outcome -> !outcome.passed())).isEmpty();
        return outcomes;
    }

    @Tag("long")
    @Test
    void everyKindOfFaultHappenedWithoutAViolation() {
        Collection<Outcome> outcomes = requireGoodRuns(SEEDS);
        Coverage sum = new Coverage();
        outcomes.forEach(outcome -> sum.add(outcome.coverage()));
        assertThat(sum.missing(Simulation.expectedCoverage()))
                .as("what never happened in all these runs")
                .isEmpty();
        assertThat(100 * sum.count(MixedWorkload.KEYS_UNDECIDED))
                .as("keys whose history was too hard to judge, in hundredths")
                .isLessThan(sum.count(MixedWorkload.KEYS_JUDGED));
    }

    @Test
    void aSeedDoesTheSameEachTime() {
        onAllCores(FIRST_SEED, SEEDS_RUN_TWICE, seed -> {
            Outcome first = Simulation.run(seed);
            Outcome second = Simulation.run(seed);
            assertThat(second.eventHash()).as("the event hash of seed " + seed).isEqualTo(first.eventHash());
            assertThat(second.events()).isEqualTo(first.events());
            assertThat(second.coverage()).hasToString(first.coverage().toString());
        });
    }

    @Test
    void anotherSeedDoesSomethingElse() {
        assertThat(Simulation.run(1).eventHash()).isNotEqualTo(Simulation.run(2).eventHash());
    }

    /** Seeds that once showed a bug, with a description of the bug. */
    @TestFactory
    Stream<DynamicTest> aBugThatWasFoundStaysFixed() throws IOException {
        return regressionSeeds().stream()
                .map(line -> DynamicTest.dynamicTest(line, () -> {
                    Outcome outcome = Runs.run(Long.parseLong(line.split(" ")[0]), TraceRecorder.OFF);
                    if (!outcome.passed()) {
                        TracePage.write(outcome.seed());
                    }
                    assertThat(outcome.passed()).as(outcome.toString()).isTrue();
                }));
    }

    private static List<String> regressionSeeds() throws IOException {
        try (InputStream in = SimulationTest.class.getResourceAsStream("/sim/regression-seeds.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    private static void onAllCores(long first, int count, LongConsumer run) {
        LongStream.of(Runs.Kind.SIMULATION.seeds(first).limit(count).toArray())
                .parallel()
                .forEach(run);
    }
}
