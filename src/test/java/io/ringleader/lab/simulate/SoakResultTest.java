package io.ringleader.lab.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.check.KnownFault;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SoakResultTest {
    private final SoakResult result = new SoakResult();

    private void addGood(int seeds) {
        LongStream.range(0, seeds).forEach(seed -> result.add(100 + seed, List.of()));
    }

    private void addSlow(String check, long... seeds) {
        for (long seed : seeds) {
            result.add(seed, List.of(failure(FailureKind.TIMING, check + ": after " + seed + " ms")));
        }
    }

    private static SimulationFailure failure(FailureKind kind, String what) {
        return new SimulationFailure(kind, what, null);
    }

    @ParameterizedTest
    @EnumSource(names = {"SAFETY", "LIVENESS"})
    void oneSeedThatIsMoreThanSlowFailsTheSoak(FailureKind kind) {
        addGood(10_000);
        result.add(1, List.of(failure(FailureKind.TIMING, "Late"), failure(kind, "Bad")));

        assertThat(result.hasPassed()).isFalse();
    }

    @Test
    void eachCheckOfTimingHasItsOwnBudgetAndListsItsSeeds() {
        addSlow("An answer is late", 1, 2);
        addSlow("A rival gets too few turns", 3, 4);

        assertThat(result.hasPassed()).isTrue();
        assertThat(result.lines())
                .filteredOn(line -> !line.startsWith("known fault"))
                .containsExactly(
                        "slow: TIMING, 2 of 2 allowed: A rival gets too few turns: [3, 4]",
                        "slow: TIMING, 2 of 2 allowed: An answer is late: [1, 2]",
                        "The soak has passed: 4 seeds, 0 failed, 4 slow.");
    }

    @ParameterizedTest
    @EnumSource
    void theSeedsOfAKnownFaultAreCountedAndDoNotFailTheSoak(KnownFault fault) {
        addGood(5);
        LongStream.of(100, 101, 102).forEach(seed -> result.addKnown(seed, Set.of(fault)));

        assertThat(result.hasPassed()).isTrue();
        assertThat(result.lines()).contains("known fault: " + fault + ", in 3 of 5 seeds: [100, 101, 102]");
    }

    @ParameterizedTest
    @EnumSource
    void aKnownFaultDoesNotHideAFailureOfTheSameSeed(KnownFault fault) {
        result.add(1, List.of(failure(FailureKind.SAFETY, "Bad")));
        result.addKnown(1, Set.of(fault));

        assertThat(result.hasPassed()).isFalse();
    }

    @Test
    void theBudgetIsTwoSeedsPlusOneInAThousand() {
        addSlow("An answer is late", 1, 2, 3);
        addGood(996);
        assertThat(result.hasPassed()).isFalse();

        addGood(1);
        assertThat(result.hasPassed()).isTrue();
    }
}
