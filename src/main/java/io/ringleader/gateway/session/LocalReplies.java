package io.ringleader.gateway.session;

import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.memcached.Failure;
import io.ringleader.memcached.Replies;
import io.ringleader.store.command.ByteWriter;
import java.util.Arrays;

/**
 * Answers the commands that get no result from the router, such as a failed command or {@code flush_all}, and then lets
 * the session continue. Ignores the outcome of a command that has left the queue.
 */
final class LocalReplies {
    private final ClientStats stats;
    private final CommandQueue queue;
    private final ReplyMemory replyMemory;
    private final CommandCanceller canceller;
    private final Runnable wakeSession;

    LocalReplies(
            ClientStats stats,
            CommandQueue queue,
            ReplyMemory replyMemory,
            CommandCanceller canceller,
            Runnable wakeSession) {
        this.stats = stats;
        this.queue = queue;
        this.replyMemory = replyMemory;
        this.canceller = canceller;
        this.wakeSession = wakeSession;
    }

    /** Returns the error for a command that has waited too long for memory. */
    static Failure noRoom(boolean write) {
        return Failure.withoutEffect(write, Replies.NO_ROOM);
    }

    /** Answers the command with a result that is encoded like the results of a store. */
    void setResult(long number, byte[] result) {
        if (queue.has(number)) {
            replyMemory.shrinkClaim(queue.get(number), result.length);
            queue.keepResult(queue.get(number), result, 0, result.length);
        }
        wakeSession.run();
    }

    /** Answers the command with a finished line. */
    void setReply(long number, byte[] line) {
        if (queue.has(number)) {
            queue.setLine(queue.get(number), line);
            wakeSession.run();
        }
    }

    /** Replies that the request has a mistake, which the sentence explains. */
    void setMistake(long number, String sentence) {
        if (queue.has(number)) {
            ByteWriter line = new ByteWriter();
            queue.get(number).reply.writeMistake(sentence, line);
            setReply(number, line.toByteArray());
        } else {
            wakeSession.run(); // a closed session releases its memory after its last result
        }
    }

    /**
     * Answers the command with an error. After a failed write, the session gives up in two cases. First, a
     * client that sent {@code noreply} gets no replies, so only the closed connection tells it of a failure. Second, the
     * outcome of the write may be unknown while later commands are waiting. Suppose these commands were executed now,
     * and the write were applied after them: then they would have taken effect in the wrong order.
     */
    void fail(long number, boolean write, Failure failure) {
        if (!queue.has(number)) {
            wakeSession.run();
            return;
        }
        Command command = queue.get(number);
        queue.setAnswerBytes(command, 0);
        stats.onFailure(command.reply);
        ByteWriter line = new ByteWriter();
        failure.writeAs(command.reply, line);
        if (write && !command.reply.reportsFailures()) {
            canceller.dropRepliesBehind(number);
        }
        if (write && (!command.reply.reportsFailures() || (failure.isUncertain() && canceller.hasLaterCommands()))) {
            canceller.giveUpFrom(number);
        }
        setReply(number, line.toByteArray());
    }

    /** Returns the handler for a request that concerns the whole cluster. The handler runs {@code onEnd} first. */
    ResultHandler handlerOf(long number, Runnable onEnd) {
        return new ResultHandler() {
            @Override
            public void onResult(boolean write, long slot, byte[] results, int from, int to) {
                onEnd.run();
                setResult(number, Arrays.copyOfRange(results, from, to));
            }

            @Override
            public void onFailure(boolean write, long slot, Failure failure) {
                onEnd.run();
                fail(number, true, failure);
            }

            @Override
            public boolean hasGivenUp(long slot) {
                return canceller.hasGivenUp(number);
            }
        };
    }
}
