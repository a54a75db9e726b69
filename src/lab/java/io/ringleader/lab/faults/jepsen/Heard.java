package io.ringleader.lab.faults.jepsen;

import io.ringleader.lab.linearizability.Answer;
import io.ringleader.lab.linearizability.Operation.Outcome;

/**
 * The outcome of one operation, as its client knows it. Immutable.
 *
 * @param answer null unless the outcome is {@link Outcome#COMPLETED}
 * @param error the line in which the node said that it could not serve the client, or an empty text
 */
record Heard(Outcome outcome, Answer answer, String error) {
    /** {@code :fail}: the documentation promises that the operation had no effect. */
    static final Heard NOT_APPLIED = new Heard(Outcome.NOT_APPLIED, null, "");
    /** {@code :info}: the outcome is unknown. */
    static final Heard UNKNOWN = new Heard(Outcome.UNKNOWN, null, "");

    static Heard answered(Answer answer) {
        return new Heard(Outcome.COMPLETED, answer, "");
    }

    boolean is(Answer.Status status) {
        return answer != null && answer.status() == status;
    }
}
