package io.ringleader.node.routing;

import io.ringleader.mark.Marks;
import io.ringleader.node.BatchResult;
import io.ringleader.node.Durations;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Encodable;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;

/** Gives results to the handlers of the commands, and measures how long the commands took. */
public final class ResultDispatcher {
    /** How long reads took from {@link Router#ask} to their result. */
    public final Durations reads = new Durations();

    public final Durations writes = new Durations();

    private final ResultReader results = new ResultReader();
    private final CommandReader commands = new CommandReader();
    private final PartitionQueues queues;
    private final RouterSettings settings;

    ResultDispatcher(PartitionQueues queues, RouterSettings settings) {
        this.queues = queues;
        this.settings = settings;
    }

    /**
     * Gives the result of each command to the handler of the command, and removes these commands from the batch.
     * Passes deferred reads to their queue. Returns how many commands were answered or deferred.
     */
    int dispatch(PartitionQueue queue, Batch batch, BatchResult result, long nowNanos) {
        boolean write = queue.write;
        int skipped = 0;
        results.reset(result.results(), 0, result.results().length);
        int answered = 0;
        while (answered < result.answered() && batch.commandCount() > 0) {
            int start = results.position();
            if (!results.next()) {
                break;
            }
            if (results.code() == Result.DEFERRED && queue.deferred != null) {
                if (skipped == 0) {
                    commands.reset(batch.bytes, 0, batch.bytes.length);
                }
                for (; skipped < answered; skipped++) {
                    commands.next();
                }
                defer(queue.deferred, batch);
                skipped = ++answered;
                continue;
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
                        result.changedBy(answered),
                        result.timeMillis(),
                        result.results(),
                        start,
                        results.position());
            }
            answered++;
        }
        commands.release();
        return answered;
    }

    /** Moves the first unanswered read of the batch, before which {@link #commands} is placed, to the queue. */
    private void defer(PartitionQueue deferred, Batch batch) {
        Marks.reached("a read is deferred");
        int from = commands.position();
        commands.next();
        int length = commands.position() - from;
        Encodable read = out -> out.putBytes(batch.bytes, from, length);
        deferred.ask(read, length, 0, batch.handler(), batch.slot(), batch.askedNanos(), settings);
        queues.touch(deferred);
        batch.advance();
    }
}
