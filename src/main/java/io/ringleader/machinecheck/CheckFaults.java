package io.ringleader.machinecheck;

import io.ringleader.machinecheck.CheckStep.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Puts a fault at a random place among the calls of a script, for {@code StateMachineCheck}. */
final class CheckFaults {
    private CheckFaults() {}

    /** Returns the calls with the fault that tests the rule. Returns no steps if the calls allow no such fault. */
    static List<CheckStep> insert(CheckRule rule, List<CheckStep> calls, Random random) {
        List<CheckStep> steps = new ArrayList<>(calls);
        int place = random.nextInt(calls.size() + 1);
        int earlier = random.nextInt(place + 1);
        switch (rule) {
            case QUERY -> steps.subList(0, place).replaceAll(call -> call.kind() == Kind.QUERY ? call.onlyAtA() : call);
            case SAVE -> steps.add(place, CheckStep.of(Kind.SAVE));
            case RESTART -> {
                steps.add(place, CheckStep.of(Kind.RESTART));
                if (random.nextBoolean()) { // suppose only the first snapshot of a machine is right
                    steps.add(earlier, CheckStep.of(random.nextBoolean() ? Kind.SAVE : Kind.RESTART));
                }
            }
            case INSTALL -> {
                steps.subList(earlier, place).replaceAll(CheckStep::onlyAtA);
                steps.add(place, CheckStep.of(Kind.INSTALL));
            }
            case COPY, RESTART_AND_COPY -> insertCopy(steps, rule == CheckRule.RESTART_AND_COPY, random);
            default -> {}
        }
        return CheckRule.testedBy(steps) == rule ? steps : List.of();
    }

    /** Half of the copies follow their originals at once. The other copies were delayed in the network. */
    private static void insertCopy(List<CheckStep> steps, boolean isAfterRestart, Random random) {
        int[] repeated = IntStream.range(0, steps.size())
                .filter(i -> steps.get(i).mayRepeat())
                .toArray();
        if (repeated.length == 0) {
            return;
        }
        int original = repeated[random.nextInt(repeated.length)];
        int place = original + 1 + (random.nextBoolean() ? 0 : random.nextInt(steps.size() - original));
        long lastIndex = steps.subList(0, place).stream()
                .mapToLong(CheckStep::index)
                .max()
                .orElseThrow();
        steps.add(place, steps.get(original).copyAt(lastIndex + 1));
        if (isAfterRestart) {
            steps.add(place, CheckStep.of(Kind.RESTART));
        }
    }
}
