package io.ringleader.gateway.session;

import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.memcached.Failure;

/**
 * Answers a command with an error if the command cannot be executed: it has waited too long, the session has given up, or
 * the router reports a failure.
 */
final class ErrorReplies {
    private final CommandQueue queue;
    private final CurrentStep step;
    private final ReplyMemory replyMemory;
    private final CommandDeadline deadline;
    private final CommandCanceller canceller;
    private final LocalReplies localReplies;
    private final QuietGets quietGets;
    private final Runnable wakeSession;
    private final OpenTransaction transaction;

    ErrorReplies(SessionParts parts, OpenTransaction transaction) {
        this.transaction = transaction;
        queue = parts.queue;
        step = parts.step;
        replyMemory = parts.replyMemory;
        deadline = parts.deadline;
        canceller = parts.canceller;
        localReplies = parts.localReplies;
        quietGets = parts.quietGets;
        wakeSession = parts.wakeSession;
        replyMemory.whenOverdue(this::onNoRoomForResult);
    }

    /** Refuses the first command if its deadline has passed. Returns whether the deadline has passed. */
    boolean refuseIfOverdue(long nowNanos) {
        if (!deadline.hasPassed(nowNanos)) {
            return false;
        }
        boolean write = queue.first().isWrite();
        refuseFirst(write, CommandDeadline.error(write));
        return true;
    }

    /**
     * Returns whether the session has given up the first command. If so, answers this command with an error if it is a
     * write, and drops all other commands.
     */
    boolean refuseIfGivenUp() {
        long number = queue.head();
        if (!canceller.hasGivenUp(number)) {
            return false;
        }
        Command first = queue.first();
        queue.cut(first.isOpenWriteWithReply() ? number + 1 : number);
        if (first.isAwaitedCommit) {
            localReplies.setReply(number, InteractiveTransaction.GIVEN_UP);
        } else if (!queue.isEmpty()) {
            refuseFirst(true, Failure.notApplied(ResultHandler.GIVEN_UP));
        }
        return true;
    }

    /** Refuses the first command, whose result has found no room. {@code stats} has no error reply, so it keeps waiting. */
    private void onNoRoomForResult() {
        Command first = queue.first();
        if (first == null) {
            replyMemory.stopWaiting(); // the session has given up, and its connection is about to close
        } else if (first.type == Command.Type.PLAIN) {
            replyMemory.stopWaiting();
            if (transaction.isOpen() && !step.isEmpty()) {
                transaction.get().onOverdue();
            } else {
                refuseFirst(first.isWrite(), LocalReplies.noRoom(first.isWrite()));
            }
        }
    }

    /**
     * Fails a write, or a read of the current step. A read behind the step is sent again, so its failure is usually ignored.
     *
     * @param command null if it has left the queue
     */
    void onRouterFailure(Command command, long number, boolean write, Failure failure) {
        if (command != null && command.type == Command.Type.PLAIN && (write || number < step.end())) {
            if (write && command.isKey()) {
                step.stopGrowing(); // the error will end the gat, so its unsent keys must not be touched
            }
            localReplies.fail(number, write, failure);
        } else if (command != null && isOfNextGet(command)) {
            refuseFirst(false, failure); // otherwise the repeated get would wait for the same partition again
        } else {
            wakeSession.run();
        }
    }

    /** Returns whether the command is a key of a multi-key get that waits for no earlier command. */
    private boolean isOfNextGet(Command command) {
        return command.get != null && command.get.first == step.end() && step.isEmpty();
    }

    /**
     * Fails the first command, which is not in flight. The error ends a get or gat, so its other keys are not sent. In a request of
     * {@link QuietGets}, each key gets the error. Otherwise the keys would wait for one timeout after the other.
     */
    void refuseFirst(boolean write, Failure failure) {
        step.endAt(queue.head());
        step.includeFirst();
        long end = queue.head() + 1;
        if (queue.first().reply.isPart()) {
            dropRestOfGet();
        } else if (!transaction.isOpen()) {
            end = quietGets.endOfFirstRequest();
        }
        queue.first().dismiss();
        // The first command fails last, because its reply lets the session continue.
        for (long number = queue.head() + 1; number < end && queue.has(number); number++) {
            queue.get(number).dismiss();
            localReplies.fail(number, false, failure);
        }
        if (transaction.isOpen()) {
            transaction.get().forbidCommit(failure.serverError());
        }
        localReplies.fail(queue.head(), write, failure);
    }

    /**
     * Drops the remaining keys of a get or gat if an error has ended its reply. Otherwise the next command would wait for
     * one timeout after the other.
     */
    void dropRestOfFailedGet() {
        if (queue.skipsToEnd()) {
            dropRestOfGet();
        }
    }

    /** Drops the keys of the first get or gat that are not in the current step. */
    private void dropRestOfGet() {
        for (long number = queue.head(); queue.has(number) && !queue.get(number).endsKeys; number++) {
            Command key = queue.get(number);
            if (number >= step.end() && key.type == Command.Type.PLAIN) {
                key.dismiss();
                queue.setLine(key, Command.NO_REPLY);
                key.replyWith(null);
            }
        }
    }
}
