package io.ringleader.lab.linearizability;

import java.util.Collection;

/**
 * The sequential specification of an object: how it behaves if it does one operation at a time. Its methods have no
 * side effects.
 *
 * @param <S> the states; immutable, with {@code equals} and {@code hashCode} by content, and a {@code toString} for
 *     people
 */
public interface Model<S> {
    S initial();

    /**
     * Returns the possible states after the operation with its answer; none if the answer is impossible. If the outcome
     * of the operation is unknown, returns the states after every possible answer.
     *
     * @param earliestNanos the operation takes effect at this time or later
     * @param latestNanos the operation takes effect at this time or earlier; {@link Long#MAX_VALUE} if there is no
     *     limit
     */
    Collection<S> step(S state, Operation operation, long earliestNanos, long latestNanos);
}
