package io.ringleader.gateway.session;

import io.ringleader.mark.Marks;
import io.ringleader.store.command.Result;

/**
 * Sends the keys of a {@code gat} again whose values were longer than the {@link ValueLimit}. These keys had no effect. The
 * other keys of the step have taken effect, and keep their results.
 */
final class RepeatedGats {
    /** Gives a command to the router. */
    interface Sender {
        void send(Command command, long number, long nowNanos);
    }

    private final ClientServices services;
    private final CommandQueue queue;
    private final CurrentStep step;
    private final ReplyMemory replyMemory;
    private final StepMemory stepMemory;
    private final CommandDeadline deadline;
    private final CommandCanceller canceller;
    private final LocalReplies localReplies;
    private final Sender sender;

    /** Whether a key of the current step may be {@linkplain Command#isOverLimit over the limit}. */
    private boolean hasOverLimit;

    RepeatedGats(SessionParts parts, Sender sender) {
        this.sender = sender;
        services = parts.services;
        queue = parts.queue;
        step = parts.step;
        replyMemory = parts.replyMemory;
        stepMemory = parts.stepMemory;
        deadline = parts.deadline;
        canceller = parts.canceller;
        localReplies = parts.localReplies;
    }

    /** Returns true if this is the final result of the write. Otherwise notes that the write must be sent again. */
    boolean accept(Command write, byte[] results, int from, int to) {
        if (results[from] == Result.OVER_LIMIT) {
            Marks.reached("a gat is repeated without a limit");
            write.onOverLimit();
            hasOverLimit = true;
            step.stopGrowing();
            return false;
        }
        if (write.expectedBytes > 0) {
            services.valueLimit().onResult(to - from);
        }
        return true;
    }

    /**
     * Fails the keys of the first gat that wait for another try, if the time of this gat is over, or an error has ended its reply.
     * Returns whether there was such a key.
     */
    boolean refuseIfOverdue(long nowNanos) {
        if (!hasOverLimit || !(queue.skipsToEnd() || deadline.hasPassed(nowNanos))) {
            return false;
        }
        boolean hasRefused = false;
        long end = Math.max(queue.head() + 1, deadline.endOfKeys());
        for (long number = queue.head(); number < end && queue.has(number); number++) {
            if (queue.get(number).type == Command.Type.PLAIN && queue.get(number).isOverLimit) {
                refuse(number);
                hasRefused = true;
            }
        }
        return hasRefused;
    }

    private void refuse(long number) {
        queue.get(number).limit(ValueLimit.NONE);
        localReplies.fail(number, true, CommandDeadline.error(true));
    }

    boolean areDue() {
        return hasOverLimit && !step.hasInFlight();
    }

    /**
     * Sends the keys without a limit, in their order and as far as there is room for the largest values. Returns false if
     * even the first key must wait.
     */
    boolean sendAgain() {
        long nowNanos = services.clock().monotonicNanos();
        boolean hasBegun = false;
        for (long number = queue.head(); number < step.end() && queue.has(number); number++) {
            Command write = queue.get(number);
            if (write.type != Command.Type.PLAIN || !write.isOverLimit) {
                continue;
            }
            write.expect(stepMemory.largestResult(write));
            if (canceller.hasGivenUp(number) || isBehindFailedKey(number) || deadline.hasPassed(nowNanos)) {
                refuse(number);
            } else if (replyMemory.claimForReplies()
                    && !services.stops().closeIfStopped(nowNanos)
                    && stepMemory.claimExpected(write, number == queue.head())) {
                write.limit(ValueLimit.NONE);
                sender.send(write, number, nowNanos);
            } else {
                return hasBegun;
            }
            hasBegun = true;
        }
        hasOverLimit = false;
        return true;
    }

    /** Returns whether an earlier key of the same gat has failed, so that the client will get no reply for this key. */
    private boolean isBehindFailedKey(long number) {
        long group = queue.get(number).group;
        for (long earlier = number - 1; queue.has(earlier) && queue.get(earlier).group == group; earlier--) {
            if (queue.get(earlier).isFailedKey()) {
                return true;
            }
        }
        return queue.skipsToEnd() && group == queue.first().group;
    }
}
