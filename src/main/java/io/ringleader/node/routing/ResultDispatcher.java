package io.ringleader.node.routing;

import io.ringleader.node.BatchResult;
import io.ringleader.node.Durations;
import io.ringleader.store.Result;
import io.ringleader.store.ResultReader;

/** Gives results to the handlers of the commands, and measures how long the commands took. */
public final class ResultDispatcher {
    /** How long reads took from {@link Router#ask} to their result. */
    public final Durations reads = new Durations();

    public final Durations writes = new Durations();

    private final ResultReader results = new ResultReader();

    /**
     * Gives the result of each command to the handler of the command, and removes these commands from the batch.
     * Returns how many commands were answered.
     */
    int dispatch(boolean write, Batch batch, BatchResult result, long nowNanos) {
        results.reset(result.results(), 0, result.results().length);
        int answered = 0;
        while (answered < result.answered() && batch.commandCount() > 0) {
            int start = results.position();
            if (!results.next()) {
                break;
            }
            ResultHandler handler = batch.handler();
            long slot = batch.slot();
            if (handler != ResultHandler.IGNORE) {
                (write ? writes : reads).add(nowNanos - batch.askedNanos());
            }
            batch.advance();
            if (results.code() == Result.LOCKED) {
                String outcome = write ? "not applied" : "not read";
                handler.onFailure(write, slot, outcome + ": a transaction that cannot end holds the key", false);
            } else if (write) {
                handler.onResult(true, slot, result.results(), start, results.position());
            } else {
                handler.onRead(
                        slot,
                        result.changedAt(answered),
                        result.timeMillis(),
                        result.results(),
                        start,
                        results.position());
            }
            answered++;
        }
        return answered;
    }
}
