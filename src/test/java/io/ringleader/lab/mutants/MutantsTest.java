package io.ringleader.lab.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the lists of mutants fit the source. {@link Trials} checks that tests notice the mutants. */
class MutantsTest {
    @TempDir
    Path directory;

    static List<Mutant> faults() throws IOException {
        return Mutant.faults();
    }

    @Test
    void everyMutantStillFindsTheLineItBreaks() throws IOException {
        for (Mutant mutant : Mutant.ofBothLists()) {
            assertThat(mutant.mutated()).as(mutant.name()).isNotEmpty();
        }
    }

    @Test
    void everyMutantHasItsRow() throws IOException {
        MutantTable table = new MutantTable(MutantTable.FILE);
        assertThat(Mutant.ofBothLists())
                .filteredOn(mutant -> !table.hasRow(mutant))
                .as("the mutants without a row in %s; \"make mutant-rows\" adds their rows", MutantTable.FILE)
                .isEmpty();
    }

    /** If this fails after you have renamed or deleted a test, run {@code make mutants TABLE=1}. */
    @Test
    void aTestThatNoticedAMutantStillExists() throws IOException {
        MutantTable table = new MutantTable(MutantTable.FILE);
        for (Mutant mutant : Mutant.all()) {
            List<String> tests = table.noticing(mutant.name());
            if (!tests.isEmpty()) {
                assertThat(tests)
                        .as("the tests of %s in %s", mutant, MutantTable.FILE)
                        .anyMatch(test -> NamedTests.find(getClass().getClassLoader(), test)
                                .isPresent());
            }
        }
    }

    /** Only the world FIGURE_8 reaches term 5. */
    @Tag("long")
    @Test
    void theModelCheckerFindsFigure8() throws IOException {
        Mutant.named("entry-of-an-old-term-committed-by-counting").compile(ChangedClasses.CLASS_PATH, directory);

        try (ChangedClasses classes = ChangedClasses.of(directory)) {
            assertThatThrownBy(() -> classes.run("lab.modelcheck.ModelCheckerTest#noStateBreaksAProperty"))
                    .hasMessageContaining("Leader Completeness: node 3 leads term 5 without 2@2");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("faults")
    void theTestsOfAFaultNoticeIt(Mutant fault) throws IOException {
        fault.compile(ChangedClasses.CLASS_PATH, directory);
        assertThat(fault.tests()).isNotEmpty();
        for (String test : fault.tests()) {
            try (ChangedClasses classes = ChangedClasses.of(directory)) {
                assertThatThrownBy(() -> classes.run(test)).as(test).isInstanceOf(AssertionError.class);
            }
        }
    }
}
