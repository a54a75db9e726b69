package io.ringleader.lab.linearizability;

import java.util.List;
import java.util.Optional;

/**
 * The result of the {@link Checker}. Immutable.
 *
 * @param result {@link Result#INVALID} if any key is invalid; otherwise {@link Result#UNDECIDED} if any key is
 *     undecided; otherwise {@link Result#VALID}
 * @param keys in the order of their first operations
 */
public record Verdict(Result result, List<KeyVerdict> keys) {
    /** Whether there is an order that explains every answer. */
    public enum Result {
        VALID,
        INVALID,
        /** Within the limits, the search found neither a contradiction nor an order that explains everything. */
        UNDECIDED
    }

    /**
     * The result for one key.
     *
     * @param linearization an order that explains every answer; empty unless the result is valid
     * @param evidence why there is no such order; null unless the result is invalid
     * @param reason why the search was given up; null unless the result is undecided
     * @param steps the number of steps of the model that the search has taken
     */
    public record KeyVerdict(
            String key, Result result, List<Linearized> linearization, Evidence evidence, String reason, long steps) {}

    /**
     * An operation with a moment at which it can have taken effect.
     *
     * @param atNanos this moment. It is between the invocation and the return of the operation, and not before the
     *     moment of the previous operation in the order
     * @param state the state of the key after the operation, as text
     */
    public record Linearized(Operation operation, long atNanos, String state) {}

    /**
     * Why no order explains all answers for the key: {@code prefix} explains all answers that came before
     * {@code unplaceable} returned, but no order also explains the answer of {@code unplaceable}.
     *
     * @param unplaceable the operation whose answer contradicts the earlier answers
     * @param pending other operations that may have taken effect before {@code unplaceable} returned, but are not in
     *     {@code prefix}. They were under way at that moment, or have an unknown outcome
     * @param prefix the shortest order that explains all answers that came before {@code unplaceable} returned
     * @param states the possible states of the key when {@code unplaceable} returned, as text; at most
     *     {@link Search#MAX_STATES}
     */
    public record Evidence(
            Operation unplaceable, List<Operation> pending, List<Linearized> prefix, List<String> states) {}

    public boolean isValid() {
        return result == Result.VALID;
    }

    public Optional<KeyVerdict> firstInvalid() {
        return keys.stream().filter(key -> key.result() == Result.INVALID).findFirst();
    }

    /** Returns the verdict as text, with an explanation if a key is not valid. */
    public String explain() {
        return Text.explain(this);
    }
}
