package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.invariant.Invariant;
import io.ringleader.lab.sim.workload.DisturbedBackups;
import io.ringleader.lab.sim.workload.LateMembers;
import io.ringleader.lab.sim.workload.MixedWorkload;
import io.ringleader.lab.sim.workload.OvertakenNotices;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Simulates whole clusters with a fixed set of seeds. {@code make sim SEED=n} repeats a single seed. */
class SimulationTest {
    private static final int SEEDS_OF_SHORT_TEST = 2;
    private static final int FIRST_SEED_OF_COVERAGE = 41;
    private static final int SEEDS = 140;
    private static final int RUNS_WITH_DENSE_RIVALS = 6;
    private static final int SEEDS_RUN_TWICE = 5;
    /** Each change of the product changes what the seeds do, so a few rare situations may be missing by chance. */
    private static final int SEEN_PERCENT = 95;

    @BeforeAll
    static void beQuiet() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    @Test
    void noRunBreaksAProperty() {
        requireGoodRuns(1, SEEDS_OF_SHORT_TEST);
    }

    @Tag("long")
    @Tag("check")
    @Test
    void noFurtherRunBreaksAProperty() {
        int first = 1 + SEEDS_OF_SHORT_TEST;
        requireGoodRuns(first, FIRST_SEED_OF_COVERAGE - first);
    }

    @Tag("long")
    @Test
    void nearlyEverySituationHappensWithoutAViolation() {
        Coverage sum = requireGoodRuns(FIRST_SEED_OF_COVERAGE, SEEDS);
        List<String> expected = Simulation.expectedCoverage();
        assertThat(sum.missing(expected))
                .as("what never happened in all these runs")
                .hasSizeLessThanOrEqualTo(expected.size() * (100 - SEEN_PERCENT) / 100);
        assertThat(sum.missing(List.of(
                        LateMembers.REACHED,
                        OvertakenNotices.REACHED,
                        DisturbedBackups.INTERRUPTED,
                        DisturbedBackups.MEETS_FLUSH)))
                .as("the rare places at which the scenes aim in vain")
                .isEmpty();
        assertThat(100 * sum.count(MixedWorkload.KEYS_UNDECIDED))
                .as("keys whose history was too hard to judge, in hundredths")
                .isLessThan(sum.count(MixedWorkload.KEYS_JUDGED));
    }

    /** {@code -Dsim.first=N} and {@code -Dsim.runs=N} choose other runs of this kind. */
    @Tag("long")
    @Test
    void noRunWithDenseRivalsBreaksAProperty() {
        long[] seeds = Seeds.withDenseRivals(Long.getLong("sim.first", FIRST_SEED_OF_COVERAGE + SEEDS))
                .limit(Integer.getInteger("sim.runs", RUNS_WITH_DENSE_RIVALS))
                .toArray();
        requireGoodRuns(LongStream.of(seeds));
    }

    /** This test fails if a run is not deterministic, or if an audit changes what a node does. */
    @Tag("long")
    @Test
    void aSeedGivesTheSameRunWithAndWithoutAudits() {
        LongStream.rangeClosed(1, SEEDS_RUN_TWICE).parallel().forEach(seed -> {
            Outcome first = Simulation.run(seed);
            Outcome second = Invariant.withoutAudits(() -> Simulation.run(seed));
            assertThat(second.eventHash()).as("the event hash of seed " + seed).isEqualTo(first.eventHash());
            assertThat(second.coverage()).hasToString(first.coverage().toString());
        });
    }

    @Tag("long")
    @Test
    void anotherSeedDoesSomethingElse() {
        assertThat(Simulation.run(3).eventHash()).isNotEqualTo(Simulation.run(2).eventHash());
    }

    private static Coverage requireGoodRuns(long first, int count) {
        return requireGoodRuns(LongStream.range(first, first + count));
    }

    private static Coverage requireGoodRuns(LongStream seeds) {
        List<Outcome> outcomes = seeds.parallel().mapToObj(Simulation::run).toList();
        List<Outcome> failed =
                outcomes.stream().filter(outcome -> !outcome.passed()).toList();
        failed.forEach(outcome -> TracePage.write(outcome.seed()));
        assertThat(failed).isEmpty();
        Coverage sum = new Coverage();
        outcomes.forEach(outcome -> sum.add(outcome.coverage()));
        return sum;
    }
}
