package io.ringleader.lab.simulate;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimulationFailure;
import io.ringleader.lab.sim.check.KnownFault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The seeds of a soak that have failed, by check. One failure of safety or liveness fails the soak. A check of timing fails the
 * soak only if it exceeds its <i>budget</i>. A budget can hide a rare fault, so the result lists all seeds. It also lists the
 * seeds of each {@link KnownFault}, which do not fail the soak.
 */
final class SoakResult {
    private static final int BUDGET_SEEDS = 2;
    private static final int BUDGET_ONE_IN = 1_000;

    private record Check(FailureKind kind, String name) {}

    private final Map<Check, List<Long>> byCheck =
            new TreeMap<>(Comparator.comparing(Check::kind).thenComparing(Check::name));
    private final Map<KnownFault, List<Long>> byKnownFault = new EnumMap<>(KnownFault.class);
    private long seeds;
    private long failedSeeds;
    private long slowSeeds;

    void add(long seed, List<SimulationFailure> failures) {
        seeds++;
        if (failures.stream().anyMatch(each -> each.kind() != FailureKind.TIMING)) {
            failedSeeds++;
        } else if (!failures.isEmpty()) {
            slowSeeds++;
        }
        for (SimulationFailure failure : failures) {
            byCheck.computeIfAbsent(new Check(failure.kind(), failure.check()), _ -> new ArrayList<>())
                    .add(seed);
        }
    }

    void addKnown(long seed, Set<KnownFault> faults) {
        faults.forEach(fault ->
                byKnownFault.computeIfAbsent(fault, _ -> new ArrayList<>()).add(seed));
    }

    long seeds() {
        return seeds;
    }

    /** Returns a text such as "70 seeds, 0 failed, 1 slow". */
    String counts() {
        return seeds + " seeds, " + failedSeeds + " failed, " + slowSeeds + " slow";
    }

    boolean hasPassed() {
        return byCheck.keySet().stream().allMatch(this::isWithinBudget);
    }

    private boolean isWithinBudget(Check check) {
        return check.kind == FailureKind.TIMING && byCheck.get(check).size() <= budget();
    }

    private long budget() {
        return BUDGET_SEEDS + seeds / BUDGET_ONE_IN;
    }

    /** Returns a line for each check that has failed, a line for each known fault, and then the verdict. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        byCheck.forEach((check, failed) -> {
            String count =
                    check.kind == FailureKind.TIMING ? ", " + failed.size() + " of " + budget() + " allowed" : "";
            lines.add((isWithinBudget(check) ? "slow: " : "failed: ") + check.kind + count + ": " + check.name + ": "
                    + failed);
        });
        for (KnownFault fault : KnownFault.values()) {
            List<Long> met = byKnownFault.getOrDefault(fault, List.of());
            lines.add("known fault: " + fault + ", in " + met.size() + " of " + seeds + " seeds: " + met);
        }
        lines.add("The soak has " + (hasPassed() ? "passed" : "FAILED") + ": " + counts() + ".");
        return lines;
    }
}
