package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Regions;
import io.ringleader.config.CommandOrder;

/** Claims memory for the results of a step before its commands are sent, and chooses the step's {@link ValueLimit}. */
final class StepMemory {
    private final ClientConnection client;
    private final ClientServices services;
    private final CommandQueue queue;
    private final ReplyMemory replyMemory;
    private final PipelineOrder pipelineOrder;

    /** The limit of all writes of this step, which are the keys of one gat; {@link ValueLimit#NONE} if they have none. */
    private int valueLimit = ValueLimit.NONE;

    /** With {@link KeyOrder}, each write has its own limit. Whether a write of this step has got a limit. */
    private boolean hasOwnLimits;

    /** The {@link Command#expectedBytes} of the commands in flight. */
    private long expectedBytes;

    StepMemory(
            ClientConnection client,
            ClientServices services,
            CommandQueue queue,
            ReplyMemory replyMemory,
            PipelineOrder pipelineOrder) {
        this.client = client;
        this.services = services;
        this.queue = queue;
        this.replyMemory = replyMemory;
        this.pipelineOrder = pipelineOrder;
    }

    /** Begins a new step. */
    void clear() {
        expect(expectedBytes == 0, "a finished step expects no results");
        valueLimit = ValueLimit.NONE;
        hasOwnLimits = false;
    }

    void onSent(Command command) {
        expect(
                valueLimit == ValueLimit.NONE || command.expectedBytes > 0,
                "a step with a limit has only keys of a gat");
        expectedBytes += command.expectedBytes;
    }

    /**
     * @param command null if it is gone
     * @param isLast whether no other command is in flight
     */
    void onArrived(Command command, boolean isLast) {
        expectedBytes = isLast ? 0 : expectedBytes - (command == null ? 0 : command.expectedBytes);
    }

    /** Claims room for the result of the first command behind the step. Returns whether the command may join the step. */
    boolean claimFor(long number) {
        Command next = queue.get(number);
        boolean isFirst = number == queue.head();
        if (next.get != null && next.get.isSentWhole()) {
            return number > next.get.first || replyMemory.claimForGet(next.get, expectedBytes);
        }
        if (next.isWriteWithValue() && services.order() == CommandOrder.KEY) {
            return claimInKeyOrder(next, isFirst);
        }
        valueLimit = isFirst ? limitFor(number) : valueLimit;
        if (valueLimit != ValueLimit.NONE) {
            return (isFirst || (pipelineOrder.isInGroup(next) && next.group != Command.READS_OF_LOG))
                    && claimLimit(next, valueLimit);
        }
        // A gat behind other writes has no limit. If it would need a batch of its own, it gets a limit in the next
        // step.
        boolean awaitsLimit = !pipelineOrder.isInGroup(next)
                && mayHaveLimit(next)
                && !fitsInBatch(expectedBytes + next.expectedBytes);
        return next.expectedBytes == 0 || (!awaitsLimit && claimExpected(next, isFirst));
    }

    /**
     * Gives the write a limit if the claims of the step leave room to repeat a write with the largest value. No later write
     * of the step has the same key, so a repetition keeps the order.
     */
    private boolean claimInKeyOrder(Command write, boolean isFirst) {
        int limit = services.valueLimit().bytes();
        long bytes = queue.answerBytes()
                + Regions.of((long) write.length() + limit + Command.OVERHEAD_BYTES)
                + Regions.of(largestResult(write));
        if (mayHaveLimit(write) && bytes <= services.memory().answers.size().reserveBytes()) {
            hasOwnLimits = true;
            return claimLimit(write, limit);
        }
        write.expect(largestResult(write));
        write.limit(ValueLimit.NONE);
        return (isFirst || !hasOwnLimits) && claimExpected(write, isFirst);
    }

    /** Claims the {@link Command#expectedBytes} of a command without a limit. */
    boolean claimExpected(Command next, boolean isFirst) {
        // Most values are much smaller than a gat expects, so the room in the output buffer counts, too. If items may
        // have 1 MiB, 8 gats of a session can be in flight together.
        boolean isWithinOwnLimit = next.isWrite()
                ? expectedBytes < replyMemory.ownRoomBytes() + services.outputMaxBytes() - client.unreadBytes()
                : expectedBytes + next.expectedBytes <= replyMemory.ownRoomBytes();
        return (isFirst || isWithinOwnLimit)
                && replyMemory.claimFor(next, next.isWrite() ? next.partition : laneOf(next));
    }

    /** A repeated read usually ends soon, so it counts for its partition only if the partition is stuck. */
    private int laneOf(Command read) {
        return services.router().status.isStuck(read.partition) ? read.partition : Budget.ANY;
    }

    private boolean mayHaveLimit(Command command) {
        return command.isWriteWithValue()
                && services.valueLimit().bytes() < services.limits().itemMaxBytes();
    }

    private boolean fitsInBatch(long resultBytes) {
        return resultBytes < services.router().status.resultMaxBytes();
    }

    /**
     * Returns the {@link ValueLimit} for the step that begins with this command. A step with a limit has only the keys of
     * one gat. Suppose a set of the same key followed in the same batch: the set would take effect before the repeated
     * gat. So a gat gets no limit if a later write can share its batch even with the largest values. Neither does it get
     * a limit if the limits of its keys leave no room to repeat a key.
     */
    private int limitFor(long firstNumber) {
        Command first = queue.get(firstNumber);
        if (!mayHaveLimit(first)) {
            return ValueLimit.NONE;
        }
        int limit = services.valueLimit().bytes();
        long largestBytes = largestResult(first);
        long roomBytes = services.memory().answers.size().reserveBytes() - Regions.of(largestBytes);
        boolean isOnePartition = true;
        for (long number = firstNumber + 1; number < queue.tail(); number++) {
            Command later = queue.get(number);
            if (later.type == Command.Type.LINE) {
                continue;
            } else if (later.type != Command.Type.PLAIN || !later.isWrite()) {
                break;
            }
            isOnePartition &= later.partition == first.partition;
            largestBytes += later.length() + later.expectedBytes;
            if (later.kind != first.kind || later.group != first.group || first.group == Command.READS_OF_LOG) {
                // Under load, a second step is faster than a queue of batches that each have only a few gats.
                boolean sharesBatch = isOnePartition
                        && fitsInBatch(largestBytes)
                        && services.router().status.fitsInNextBatch(first.partition, largestBytes);
                return sharesBatch ? ValueLimit.NONE : limit;
            }
            roomBytes -= Regions.of(later.length() + limit + Command.OVERHEAD_BYTES);
            if (roomBytes < 0) {
                return ValueLimit.NONE;
            }
        }
        return limit;
    }

    /** Returns whether this command begins a gat with a limit. However many keys it has, such a gat needs only one step. */
    boolean hasLimitForAllKeys(long firstNumber) {
        return queue.get(firstNumber).group != Command.READS_OF_LOG && limitFor(firstNumber) != ValueLimit.NONE;
    }

    private boolean claimLimit(Command write, int limit) {
        write.expect(write.length() + limit + Command.OVERHEAD_BYTES);
        if (!replyMemory.claimFor(write, write.partition)) {
            write.expect(largestResult(write)); // the write may begin a later step without a limit
            return false;
        }
        write.limit(limit);
        return true;
    }

    /**
     * Claims room for the result of a command between {@code begin} and {@code commit}.
     *
     * @param valueBytes the largest size that a value in this result can have
     */
    boolean claimInTransaction(long number, long valueBytes) {
        if (!queue.has(number)) {
            return true;
        }
        Command command = queue.get(number);
        if (command.isWrite() && command.expectedBytes == 0) {
            return true; // it returns no value
        }
        command.expect((int) valueBytes + Command.OVERHEAD_BYTES);
        boolean isWithinOwnLimit =
                number == queue.head() ? replyMemory.claimForReplies() : replyMemory.ownRoomBytes() > 0;
        return isWithinOwnLimit && replyMemory.claimFor(command, Budget.ANY);
    }

    int largestResult(Command command) {
        return command.length() + services.limits().itemMaxBytes() + Command.OVERHEAD_BYTES;
    }
}
