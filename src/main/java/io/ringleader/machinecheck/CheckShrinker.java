package io.ringleader.machinecheck;

import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Leaves out the steps that a failure of a {@code StateMachineCheck} does not need (delta debugging). */
final class CheckShrinker {
    private static final int ATTEMPTS_MAX = 3_000;

    private final Function<List<CheckStep>, CheckFailure> play;
    private CheckFailure shortest;
    private int attempts;

    /** @param play plays steps at both replicas, and returns their failure or null */
    CheckShrinker(CheckFailure failure, Function<List<CheckStep>, CheckFailure> play) {
        this.play = play;
        shortest = failure;
    }

    CheckFailure shrink() {
        int sizeBefore;
        do {
            sizeBefore = size();
            omitRuns();
            if (size() == sizeBefore) {
                omitPairs();
            }
        } while (size() < sizeBefore);
        return shortest;
    }

    private void omitRuns() {
        for (int length = (size() + 1) / 2; length > 0; length /= 2) {
            for (int end = size(); end > 0 && attempts < ATTEMPTS_MAX; end = Math.min(end - length, size())) {
                int from = end - length;
                int to = end;
                tryWithout(place -> from <= place && place < to);
            }
        }
    }

    /** Suppose one command adds an item, and a later command removes it. Then the failure needs both or neither. */
    private void omitPairs() {
        for (int early = 0; early < size(); early++) {
            for (int late = early + 1; late < size() && attempts < ATTEMPTS_MAX; late++) {
                int first = early;
                int second = late;
                tryWithout(place -> place == first || place == second);
            }
        }
    }

    private void tryWithout(IntPredicate isOmitted) {
        attempts++;
        List<CheckStep> steps = shortest.steps();
        List<CheckStep> fewer = IntStream.range(0, size())
                .filter(place -> !isOmitted.test(place) || isNeeded(steps.get(place)))
                .mapToObj(steps::get)
                .toList();
        CheckFailure still = fewer.size() < size() ? play.apply(fewer) : null;
        if (still != null && still.rule() == shortest.rule() && causeOf(still) == causeOf(shortest)) {
            shortest = still;
        }
    }

    /** Without these steps, the list would show something that Raft never does. */
    private boolean isNeeded(CheckStep step) {
        return step.kind() == CheckStep.Kind.INSTALL
                || shortest.steps().stream().anyMatch(other -> other.isCopyOf(step));
    }

    private static Class<?> causeOf(CheckFailure failure) {
        return failure.cause() == null ? null : failure.cause().getClass();
    }

    private int size() {
        return shortest.steps().size();
    }
}
