package io.ringleader.lab.sim;

import java.util.regex.Pattern;

/** What a {@link SimulationFailure} means. The most severe kind comes first. */
public enum FailureKind {
    /** Lost data, a wrong answer, an error that the manual does not allow, a broken assertion or bound of memory. */
    SAFETY,

    /**
     * Something does not end after the faults have ended, or a command gets no answer within its timeout. A check may demand
     * progress only where docs/guarantees.md promises it, and the time for it must follow from the drawn delays.
     */
    LIVENESS,

    /**
     * A long wait, an unfair share or a needless eviction. The run goes on through all other checks. A soak has a budget for
     * these failures, so a check needs no allowance for a single slow seed.
     */
    TIMING;

    private static final Pattern TIMEOUT =
            Pattern.compile("SERVER_ERROR (not applied|not read(?!: a key has changed)|outcome unknown)");

    /** Returns the kind of failure if a command had to succeed, and has got this answer instead. */
    public static FailureKind ofAnswer(String answer) {
        return answer.equals(TextClient.LOST) || TIMEOUT.matcher(answer).find() ? LIVENESS : SAFETY;
    }
}
