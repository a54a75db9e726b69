package io.ringleader.gateway.routing;

import io.ringleader.gateway.BatchResult;
import io.ringleader.mark.Marks;
import io.ringleader.memcached.Failure;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Gives results to the handlers of the commands. */
public final class ResultDispatcher {
    private final ResultReader results = new ResultReader();
    private final OldLockPolicy oldLocks;
    private long answeredReads;
    private long arrivedNanos = Long.MIN_VALUE;

    /**
     * The outcome of the first commands of a batch.
     *
     * @param count how many commands have left the batch
     * @param refused the commands among them that had no effect, and must be sent again
     * @param endsWithOldLock whether a write has met an old lock. A store executes no later write of such a batch
     */
    record Dispatched(int count, List<BatchSplitter.Command> refused, boolean endsWithOldLock) {}

    ResultDispatcher(OldLockPolicy oldLocks) {
        this.oldLocks = oldLocks;
    }

    /** Returns how many reads of keys the partitions have answered. A repeated read counts again. */
    public long answeredReads() {
        return answeredReads;
    }

    /** Returns when the latest results have arrived. */
    public long arrivedNanos() {
        return arrivedNanos;
    }

    /** Gives the result of each command to the handler of the command, and removes these commands from the batch. */
    Dispatched dispatch(Batch batch, BatchResult result, long nowNanos) {
        arrivedNanos = nowNanos;
        int count = Math.min(result.answered(), batch.commandCount());
        List<BatchSplitter.Command> refused = new ArrayList<>();
        int[] offsets = null; // computed at the first refusal, because most batches have none
        boolean hasOldLock = false;
        result.place(results);
        int index = 0;
        for (; index < count; index++) {
            int resultAt = results.position();
            if (!results.next()) {
                break;
            }
            boolean isLocked = results.code() == Result.LOCKED;
            hasOldLock |= isLocked;
            if (batch.aside.isDeferred && !isLocked) {
                batch.queue.deferred.keys.onServed(batch.keyHash());
            }
            if (isLocked ? oldLocks.onRefusal(batch, nowNanos) : results.code() == Result.DEFERRED) {
                Marks.reached("a command is deferred");
                offsets = offsets == null ? offsetsOfCommands(batch, count) : offsets;
                long untilNanos = isLocked ? nowNanos + OldLockPolicy.PAUSE_NANOS : BatchSplitter.Command.NO_PAUSE;
                refused.add(batch.aside.takeFirst(offsets[index], offsets[index + 1], untilNanos));
            } else {
                answer(batch, result, index, resultAt);
            }
        }
        results.release();
        return new Dispatched(index, refused, hasOldLock && batch.queue.write);
    }

    /** Answers the first unanswered command of the batch with the result that {@link #results} has just read. */
    private void answer(Batch batch, BatchResult result, int index, int resultAt) {
        boolean write = batch.queue.write;
        ResultHandler handler = batch.handler();
        long slot = batch.slot();
        if (!write && handler != ResultHandler.IGNORE) {
            answeredReads++;
        }
        batch.advance();
        if (results.code() == Result.CLOSED) {
            handler.onFailure(write, slot, Failure.withoutEffect(write, "the cluster is being repartitioned"));
        } else if (results.code() == Result.LOCKED) {
            handler.onFailure(write, slot, Failure.withoutEffect(write, "a transaction that cannot end holds the key"));
        } else if (write) {
            answerWrite(handler, slot, result, resultAt, results.position());
        } else {
            answerRead(handler, slot, result, index, resultAt);
        }
    }

    private void answerWrite(ResultHandler handler, long slot, BatchResult result, int from, int to) {
        if (result.isBorrowed()) {
            handler.onResult(true, slot, Arrays.copyOfRange(results.buffer(), from, to), 0, to - from);
        } else {
            handler.onResult(true, slot, results.buffer(), from, to);
        }
    }

    private void answerRead(ResultHandler handler, long slot, BatchResult result, int index, int from) {
        long changedAt = result.changedAt(index);
        long changedBy = result.changedBy(index);
        byte[] array = results.buffer();
        if (result.isBorrowed()) {
            handler.onBorrowedRead(slot, changedAt, changedBy, result.timeMillis(), array, from, results.position());
        } else {
            handler.onRead(slot, changedAt, changedBy, result.timeMillis(), array, from, results.position());
        }
    }

    /** Returns where each of the first commands begins in the bytes of the batch, and where the last of them ends. */
    private static int[] offsetsOfCommands(Batch batch, int count) {
        int[] offsets = new int[count + 1];
        CommandReader commands = batch.commands();
        offsets[0] = commands.position();
        for (int i = 1; i <= count; i++) {
            commands.next();
            offsets[i] = commands.position();
        }
        return offsets;
    }
}
