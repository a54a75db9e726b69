package io.ringleader.lab.modelcheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks all states that a small cluster of real Rafts can reach. None of them may violate a safety property. */
class ModelCheckerTest {
    private static final Logger log = LoggerFactory.getLogger(ModelCheckerTest.class);
    private static final int MAX_STATES = 40_000_000;
    private static final String SMALL_WORLDS = "REPORTS_OF_THREE|FIGURE_8|CHANGE_OF_ONE";
    private static final String LARGE_WORLDS = "LARGE_.*";

    @ParameterizedTest
    @EnumSource(mode = Mode.MATCH_ANY, names = SMALL_WORLDS)
    void noStateBreaksAProperty(World world) {
        explore(world);
    }

    @Tag("long")
    @Tag("check")
    @ParameterizedTest
    @EnumSource(mode = Mode.MATCH_NONE, names = SMALL_WORLDS + "|" + LARGE_WORLDS)
    void noStateOfAMediumWorldBreaksAProperty(World world) {
        explore(world);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(mode = Mode.MATCH_ANY, names = LARGE_WORLDS)
    void noStateOfALargeWorldBreaksAProperty(World world) {
        assumeTrue(
                System.getenv("LARGE_WORLDS_ARE_CHECKED") == null,
                ".ci/run has found that this world has passed with the same sources");
        explore(world);
    }

    private static void explore(World world) {
        ModelChecker.Result result = new ModelChecker(world.bounds).run(MAX_STATES);
        log.info("{}: {}: {}", world, world.bounds, result);
        assertThat(result.violation()).isNull();
        assertThat(result.reached().keySet()).as("what must have happened").containsAll(world.mustBeReached);
        assertThat(result.states())
                .as("states; another number means another behaviour")
                .isEqualTo(world.states);
    }

    /** {@link #explore} compares the same numbers of states with what the checker visits. */
    @Test
    void theManualListsEachWorldWithItsBoundsAndStates() throws IOException {
        String rows = Stream.of(World.values()).map(World::row).collect(Collectors.joining());

        assertThat(Files.readString(Path.of("docs/verification.md")))
                .withFailMessage("The table of worlds in docs/verification.md must have these rows:%n%s", rows)
                .contains("---: |\n" + rows + "\n");
    }

    // ---- the checker finds mistakes

    @Tag("long")
    @Test
    void aVoteThatIsNotWrittenIsFound() {
        Bounds bounds = Bounds.of(3, 1, 2).with(Budget.CRASHES, 1);
        assertThat(violation(bounds, Fault.VOTES_ARE_NOT_WRITTEN))
                .contains("Election Safety: nodes 1 and 2 were both elected in term 1")
                .contains("starts again");
    }

    @Test
    void aPromiseThatOvertakesTheDiskIsFound() {
        Bounds bounds = Bounds.of(3, 2, 1).with(Budget.CRASHES, 1).withSlowDisks();
        assertThat(violation(bounds, Fault.PROMISES_DO_NOT_WAIT)).contains("Durable Commitment");
    }

    @Test
    void anEntryThatACrashTakesFromTheDiskIsFound() {
        Bounds bounds = Bounds.of(3, 2, 1).with(Budget.CRASHES, 1);
        assertThat(violation(bounds, Fault.CRASHES_LOSE_DURABLE_ENTRIES))
                .contains("Durable Commitment: node 1 has committed 1@1, which is on the disks of only [1]");
    }

    @Tag("check")
    @Test
    void aConflictThatStaysOnTheDiskIsFound() {
        assertThat(violation(Bounds.of(3, 2, 1), Fault.OVERWRITES_ARE_LOST)).contains("Durable Commitment");
    }

    @Tag("long")
    @Test
    void aReadThatAnOldRoundConfirmsIsFound() {
        Bounds bounds = Bounds.of(3, 2, 1).with(Budget.READS, 1).with(Budget.TICKS, 1);
        assertThat(violation(bounds, Fault.READS_ARE_CONFIRMED_BY_OLD_ROUNDS)).contains("Stale read");
    }

    @Tag("long")
    @Test
    void anAnswerThatIsTakenForOneToALaterQuestionIsFound() {
        Bounds bounds = Bounds.of(3, 1, 2).with(Budget.FOLLOWER_READS, 2).with(Budget.PROPOSALS, 1);
        assertThat(violation(bounds, Fault.ANSWERS_HOLD_FOR_LATER_READS)).contains("Stale read");
    }

    @Test
    void aNeededVoterThatRefusesStrangersIsFound() {
        Bounds bounds = Bounds.of(1, 3, 1)
                .withLeader()
                .withChangeTo(2)
                .with(Budget.CHANGES, 1)
                .with(Budget.CRASHES, 1);
        assertThat(violation(bounds, Fault.CANDIDATES_MUST_BE_KNOWN)).contains("Nobody can ever lead");
    }

    /** The shortest path to the violation, step by step. */
    private static String violation(Bounds bounds, Fault fault) {
        String violation = new ModelChecker(bounds, fault).run(MAX_STATES).violation();
        log.info("{}: {}", fault, violation);
        assertThat(violation).as("what is found").isNotNull();
        return violation;
    }
}
