package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Operation.Outcome;

/**
 * What a client knows about the outcome of an operation, once the answer has arrived or can no longer arrive.
 *
 * @param answer null unless the outcome is {@link Outcome#COMPLETED}
 */
public record Heard(Outcome outcome, Answer answer) {
    /** The command certainly had no effect, and never will. */
    public static final Heard NOT_APPLIED = new Heard(Outcome.NOT_APPLIED, null);

    /** The command may have taken effect, or may still do so. */
    public static final Heard UNKNOWN = new Heard(Outcome.UNKNOWN, null);

    public static Heard of(Answer answer) {
        return new Heard(Outcome.COMPLETED, answer);
    }

    boolean isKnown() {
        return outcome == Outcome.COMPLETED;
    }
}
