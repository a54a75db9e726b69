package io.ringleader.gateway.routing;

import io.ringleader.gateway.BatchResult;
import io.ringleader.gateway.Durations;
import io.ringleader.mark.Marks;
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
    int dispatch(Batch batch, BatchResult result, long nowNanos) {
        int count = Math.min(result.answered(), batch.commandCount());
        int[] offsets = null; // computed at the first deferred read, because most batches have none
        results.reset(result.results(), 0, result.results().length);
        int index = 0;
        for (; index < count; index++) {
            int resultAt = results.position();
            if (!results.next()) {
                break;
            }
            if (results.code() == Result.DEFERRED && batch.queue.deferred != null) {
                if (offsets == null) {
                    offsets = offsetsOfReads(batch, count);
                }
                defer(batch, offsets[index], offsets[index + 1]);
            } else {
                answer(batch, result, index, resultAt, nowNanos);
            }
        }
        return index;
    }

    /** Answers the first unanswered command of the batch with the result that {@link #results} has just read. */
    private void answer(Batch batch, BatchResult result, int index, int resultAt, long nowNanos) {
        boolean write = batch.queue.write;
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
            handler.onResult(true, slot, result.results(), resultAt, results.position());
        } else {
            handler.onRead(
                    slot,
                    result.changedAt(index),
                    result.changedBy(index),
                    result.timeMillis(),
                    result.results(),
                    resultAt,
                    results.position());
        }
    }

    /** Returns where each of the first reads begins in the bytes of the batch, and where the last of them ends. */
    private int[] offsetsOfReads(Batch batch, int count) {
        int[] offsets = new int[count + 1];
        commands.reset(batch.bytes, 0, batch.bytes.length);
        for (int i = 1; i <= count; i++) {
            commands.next();
            offsets[i] = commands.position();
        }
        commands.release();
        return offsets;
    }

    /** Moves the first unanswered read of the batch, which is at [from, end), to the queue of deferred reads. */
    private void defer(Batch batch, int from, int end) {
        Marks.reached("a read is deferred");
        PartitionQueue deferred = batch.queue.deferred;
        int length = end - from;
        Encodable read = out -> out.putBytes(batch.bytes, from, length);
        deferred.ask(read, length, 0, batch.handler(), batch.slot(), batch.askedNanos(), settings);
        queues.touch(deferred);
        batch.advance();
    }
}
