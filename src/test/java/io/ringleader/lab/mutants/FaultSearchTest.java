package io.ringleader.lab.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.mutants.FaultSearch.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class FaultSearchTest {
    private static final List<String> FAULTS = List.of("a", "b", "c", "d", "e", "f", "g");

    private final List<Finding> findings = new ArrayList<>();

    @Test
    void aFaultThatFailsAloneIsNoticedOnce() {
        FaultSearch search = search(faults -> faults.contains("e"));
        search.trySeed(1);
        search.trySeed(2);

        assertThat(findings).containsExactly(new Finding(List.of("e"), 1, 1, "failed"));
        assertThat(search.unnoticed()).containsExactly("a", "b", "c", "d", "f", "g");
    }

    @Test
    void aFaultIsNoticedEvenIfTheOtherFaultsOfItsHalfHideIt() {
        search(faults -> faults.equals(List.of("e")) || faults.size() == FAULTS.size())
                .trySeed(1);

        assertThat(findings).extracting(Finding::faults).containsExactly(List.of("e"));
    }

    @Test
    void faultsThatFailOnlyTogetherAreNotNoticed() {
        FaultSearch search = search(faults -> faults.containsAll(List.of("b", "e")));
        search.trySeed(1);

        assertThat(search.unnoticed()).isEqualTo(FAULTS);
    }

    @Test
    void aDisturbingFaultHidesNoFaultFromEvenSeeds() {
        FaultSearch search = search(faults -> faults.contains("e") && !faults.contains("a"));
        search.trySeed(1);
        search.trySeed(2);

        assertThat(findings).containsExactly(new Finding(List.of("e"), 2, 2, "failed"));
    }

    @Test
    void aFailureOfTheUnchangedProgramCountsForNoFault() {
        search(faults -> true).trySeed(1);

        assertThat(findings).extracting(Finding::faults).containsExactly(List.of());
    }

    private FaultSearch search(Predicate<List<String>> fails) {
        return new FaultSearch(
                FAULTS,
                Set.of("a"),
                (seed, faults) -> fails.test(faults) ? Optional.of("failed") : Optional.empty(),
                findings::add);
    }
}
