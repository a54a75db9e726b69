package io.ringleader.machinecheck;

import static io.ringleader.machinecheck.CheckText.DETAIL;
import static io.ringleader.machinecheck.CheckText.quote;

import io.ringleader.machinecheck.CheckStep.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Plays the steps of a {@code StateMachineCheck} at replica A, and later at replica B, which must agree with A. */
final class CheckReplay {
    private static final long ARRAY_OVERHEAD_BYTES = 48;

    /**
     * What a step has returned.
     *
     * @param bytes a copy of the result, or null. For {@code INSTALL}, the snapshot of A
     * @param returned the machine's own array
     * @param thrown the class of the exception of a query, or null. The message may name an object's address
     */
    record Outcome(byte[] bytes, byte[] returned, Class<?> thrown) {
        static Outcome of(byte[] result) {
            return new Outcome(result == null ? null : result.clone(), result, null);
        }

        boolean agreesWith(Outcome other) {
            return Arrays.equals(bytes, other.bytes) && Objects.equals(thrown, other.thrown);
        }

        String describeBeside(Outcome other) {
            return thrown == null ? "returns " + quote(bytes, other.bytes) : "throws " + thrown.getName();
        }
    }

    private final Supplier<MachineUnderTest> machines;
    private final int seed;
    private final List<CheckStep> steps;
    private final List<Outcome> atA = new ArrayList<>();
    private final CheckFailure failureAtA;

    /** Null after a fault, because equal states with different histories may be saved differently. */
    private byte[] lastSnapshotOfA;

    /** Plays the steps at A. */
    CheckReplay(Supplier<MachineUnderTest> machines, int seed, List<CheckStep> steps) {
        this.machines = machines;
        this.seed = seed;
        this.steps = steps;
        try (CheckMachine a = new CheckMachine(machines)) {
            failureAtA = playAtA(a);
        }
    }

    private CheckFailure playAtA(CheckMachine a) {
        try {
            for (CheckStep step : steps) {
                if (step.kind() == Kind.COPY) {
                    a.announce(step.index()); // a read may report the last index, which even a copy advances
                }
                atA.add(step.isCall() ? call(a, step) : Outcome.of(step.kind() == Kind.INSTALL ? a.save() : null));
            }
            lastSnapshotOfA = CheckRule.testedBy(steps) == CheckRule.DETERMINISM ? a.save() : null;
        } catch (Exception | AssertionError e) {
            return failure(CheckRule.NO_EXCEPTION, atA.size(), describeStep(atA.size()) + " throws " + e, e);
        }
        for (Outcome outcome : atA) {
            if (!Arrays.equals(outcome.bytes, outcome.returned)) {
                String ending = "an earlier result has changed"
                        + DETAIL + "it was " + quote(outcome.bytes, outcome.returned)
                        + DETAIL + "now it is " + quote(outcome.returned, outcome.bytes);
                return failure(CheckRule.STABLE_RESULT, steps.size(), ending, null);
            }
        }
        return null;
    }

    /** Returns null if the machine has kept all rules. */
    CheckFailure playAtB() {
        if (failureAtA != null) {
            return failureAtA;
        }
        byte[] lastSnapshot;
        try (CheckMachine b = new CheckMachine(machines)) {
            int place = 0;
            try {
                for (; place < steps.size(); place++) {
                    String difference = playAtB(b, place);
                    if (difference != null) {
                        return disagreement(place, describeStep(place) + difference, null);
                    }
                }
                lastSnapshot = lastSnapshotOfA == null ? null : b.save();
            } catch (Exception | AssertionError e) {
                return disagreement(place, describeStep(place) + DETAIL + "B throws " + e, e);
            }
        }
        if (lastSnapshot != null && CheckSnapshots.showAClock(machines, steps, lastSnapshotOfA, lastSnapshot)) {
            String ending = "both save a snapshot"
                    + DETAIL + "A writes " + quote(lastSnapshotOfA, lastSnapshot)
                    + DETAIL + "B writes " + quote(lastSnapshot, lastSnapshotOfA);
            return disagreement(steps.size(), ending, null);
        }
        return null;
    }

    /** Returns how the outcome differs from the expected outcome, or null. */
    private String playAtB(CheckMachine b, int place) throws IOException {
        CheckStep step = steps.get(place);
        switch (step.kind()) {
            case APPLY, QUERY -> {
                return step.isOnlyAtA() ? null : difference("A", atA.get(place), "B", call(b, step));
            }
            case COPY -> {
                Outcome outcome = call(b, step);
                int last = place - 1;
                while (steps.get(last).kind() != Kind.APPLY) {
                    last--;
                }
                // After other commands, the client may have got its result, and then ignores the result of the copy.
                return step.isCopyOf(steps.get(last))
                        ? difference("the original", atA.get(last), "the copy", outcome)
                        : null;
            }
            case SAVE -> b.save();
            case RESTART -> b.restart();
            case INSTALL -> b.load(atA.get(place).bytes);
        }
        return null;
    }

    static Outcome call(CheckMachine machine, CheckStep step) {
        try {
            return Outcome.of(machine.call(step));
        } catch (RuntimeException e) {
            if (step.kind() != Kind.QUERY) {
                throw e;
            }
            return new Outcome(null, null, e.getClass());
        }
    }

    private static String difference(String firstName, Outcome first, String secondName, Outcome second) {
        if (first.agreesWith(second)) {
            return null;
        }
        return DETAIL + firstName + " " + first.describeBeside(second) + DETAIL + secondName + " "
                + second.describeBeside(first);
    }

    /** Returns about how much memory this object keeps for B. */
    long memoryBytes() {
        return steps.stream().mapToLong(step -> length(step.bytes())).sum()
                + atA.stream().mapToLong(outcome -> 2 * length(outcome.bytes)).sum()
                + length(lastSnapshotOfA);
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length + ARRAY_OVERHEAD_BYTES;
    }

    /** Returns the failure of a script that has made these calls. */
    CheckFailure failureOfScript(Throwable cause) {
        return failure(CheckRule.SCRIPT, steps.size(), "the script throws " + cause, cause);
    }

    private CheckFailure disagreement(int place, String ending, Throwable cause) {
        return failure(CheckRule.testedBy(stepsUpTo(place)), place, ending, cause);
    }

    /** @param ending replaces the line of the step at this place */
    private CheckFailure failure(CheckRule rule, int place, String ending, Throwable cause) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < place; i++) {
            Outcome outcome = atA.get(i);
            lines.add(describeStep(i) + (steps.get(i).isCall() ? " " + outcome.describeBeside(outcome) : ""));
        }
        lines.add(ending);
        return new CheckFailure(seed, rule, stepsUpTo(place), lines, cause);
    }

    private List<CheckStep> stepsUpTo(int place) {
        return List.copyOf(steps.subList(0, Math.min(place + 1, steps.size())));
    }

    private String describeStep(int place) {
        return place < steps.size() ? CheckText.step(steps.get(place)) : "save";
    }
}
