package io.ringleader.machinecheck;

import java.util.List;

/**
 * A mistake that a {@code StateMachineCheck} has seen.
 *
 * @param steps all steps until the mistake showed
 * @param lines describe the steps, and the mistake at their end
 * @param cause what the machine or the script has thrown, or null
 */
record CheckFailure(int seed, CheckRule rule, List<CheckStep> steps, List<String> lines, Throwable cause) {
    private static final int LINES_MAX = 30;

    /** Returns whether this failure is simpler to understand. The other failure may be null. */
    boolean isSimplerThan(CheckFailure other) {
        return other == null || rule.isBefore(other.rule) || (rule == other.rule && steps.size() < other.steps.size());
    }

    AssertionError toError() {
        StringBuilder text = new StringBuilder("Seed " + seed + ": " + rule.headline + ".");
        text.append("\nRule:   ").append(rule.text);
        text.append("\nRemedy: ").append(rule.remedy.replace("\n", "\n        "));
        text.append(rule.isBefore(CheckRule.DETERMINISM) ? "\nCalls:" : "\nCalls at the replicas A and B:");
        int hidden = Math.max(0, lines.size() - LINES_MAX);
        if (hidden > 0) {
            text.append("\n  ... ").append(hidden).append(" earlier steps");
        }
        lines.subList(hidden, lines.size()).forEach(line -> text.append("\n  ").append(line));
        return new AssertionError(text.toString(), cause);
    }
}
