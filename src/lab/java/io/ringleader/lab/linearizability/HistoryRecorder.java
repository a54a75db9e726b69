package io.ringleader.lab.linearizability;

import io.ringleader.lab.linearizability.Operation.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * Records a history. The order of the calls is the order of the events. So the caller must record an invocation before
 * it sends the request, and an answer after it has arrived. This class is not thread-safe.
 */
public final class HistoryRecorder {
    private final List<Operation> operations = new ArrayList<>();
    private int events;
    private long lastNanos;

    /**
     * Records that a client is about to send a command.
     *
     * @param key null for {@link Command.FlushAll}
     * @param nanos the time since the beginning of the history; never less than at the previous event
     * @return the number of the operation, for the call that completes it
     */
    public int invoke(int client, String key, Command command, long nanos) {
        int id = operations.size();
        int at = next(nanos);
        operations.add(new Operation(
                id, client, key, command, Outcome.UNKNOWN, null, at, Operation.NEVER, nanos, Long.MAX_VALUE));
        return id;
    }

    /** Records the answer to an operation. */
    public void completed(int id, Answer answer, long nanos) {
        complete(id, Outcome.COMPLETED, answer, nanos);
    }

    /** Records that the operation had no effect and never will. The caller must be certain of this. */
    public void notApplied(int id, long nanos) {
        complete(id, Outcome.NOT_APPLIED, null, nanos);
    }

    /** Records that the client no longer waits for an answer. So the outcome of the operation is unknown. */
    public void unknown(int id, long nanos) {
        complete(id, Outcome.UNKNOWN, null, nanos);
    }

    /** Returns the history so far. Operations that are not completed yet have an unknown outcome. */
    public History history() {
        return new History(operations);
    }

    private void complete(int id, Outcome outcome, Answer answer, long nanos) {
        Operation o = operations.get(id);
        if (o.completedAt() != Operation.NEVER) {
            throw new IllegalStateException(
                    "Operation " + id + " is completed a second time, as " + outcome + ": " + o);
        }
        int at = next(nanos);
        operations.set(
                id,
                new Operation(
                        id,
                        o.client(),
                        o.key(),
                        o.command(),
                        outcome,
                        answer,
                        o.invokedAt(),
                        at,
                        o.invokedNanos(),
                        nanos));
    }

    private int next(long nanos) {
        if (nanos < lastNanos) {
            throw new IllegalArgumentException("Time in a history does not go back, but after an event at " + lastNanos
                    + " ns came one at " + nanos + " ns.");
        }
        lastNanos = nanos;
        return events++;
    }
}
