package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.isAudited;

import io.ringleader.config.CommandOrder;
import java.util.Set;

/**
 * The commands of a connection that have begun: those from the head of the queue up to {@link #end}.
 *
 * <p>A command that arrives later joins the step if it could have been a part of the step from the beginning. Otherwise
 * a client that sends its next command after each reply would always wait for its slowest command.
 *
 * <p>With {@link KeyOrder}, writes may follow a read in the same step. If the step {@linkplain #endAt ends} before this
 * read, these writes are behind the step although they have begun. They keep their results, and join a later step without
 * being sent again.
 */
final class CurrentStep {
    /** An audit compares a command with this many earlier commands. */
    private static final int AUDITED_COMMANDS = 64;

    final PipelineOrder pipelineOrder = new PipelineOrder();
    private final CommandQueue queue;
    /** Null in the default order. */
    private final KeyOrder keyOrder;

    private long end;
    /** Whether later commands may still join this step. */
    private boolean mayGrow;
    /** Number of results that the router or the coordinator still owes this step, including the ignored results. */
    private int missing;

    CurrentStep(CommandQueue queue, CommandOrder order) {
        this.queue = queue;
        keyOrder = order == CommandOrder.KEY ? new KeyOrder(queue, pipelineOrder) : null;
    }

    /** Returns the number of the first command behind this step. */
    long end() {
        return end;
    }

    boolean isEmpty() {
        return queue.head() == end;
    }

    boolean hasKeyOrder() {
        return keyOrder != null;
    }

    boolean hasInFlight() {
        return missing > 0;
    }

    /** Whether all results have arrived, and all replies were written. */
    boolean isOver() {
        return isEmpty() && missing == 0;
    }

    /** Begins a new step. */
    void clear() {
        pipelineOrder.clear();
        if (keyOrder != null) {
            keyOrder.clear();
        }
        mayGrow = true;
    }

    // ---- which commands belong to the step

    /** Whether a command waits behind this step, and the step still takes commands. */
    boolean canGrow() {
        return mayGrow && end < queue.tail();
    }

    /** Whether this plain command, the first behind the step, may be in flight together with the commands of this step. */
    boolean admits(Command next) {
        return keyOrder == null ? pipelineOrder.admits(next) : keyOrder.admits(end);
    }

    /** Adds the first command behind this step, and returns its number. */
    long addNext() {
        return end++;
    }

    /** Called when a plain command joins this step. */
    void onJoined(Command command) {
        pipelineOrder.add(command);
        if (keyOrder != null) {
            keyOrder.add(command);
        }
    }

    void onLineJoined(Command line, long number) {
        if (keyOrder != null) {
            keyOrder.addLine(line, number);
        }
    }

    /** Adds the first command of the queue if the step is empty. A line may be ready before it has joined a step. */
    void includeFirst() {
        end = Math.max(end, queue.head() + 1);
    }

    void stopGrowing() {
        mayGrow = false;
    }

    /**
     * Ends this step before the command, so that the step no longer grows. Forgets the results from this command on, except
     * for the results of writes.
     */
    void endAt(long number) {
        for (long later = number; later < end && queue.has(later); later++) {
            if (!queue.get(later).isSentWrite && queue.get(later).type == Command.Type.PLAIN) {
                queue.forgetResult(queue.get(later));
            }
        }
        end = number;
        mayGrow = false;
    }

    // ---- which commands are in flight

    void onSent(Command command, long number) {
        onJoined(command);
        missing++;
        command.onSent();
        expect(!isAudited() || keepsOrder(command, number), "commands take effect in their order");
    }

    /** Counts the result or the failure of a command. Returns the command, or null if it has left the queue. */
    Command onArrived(long number) {
        missing--;
        if (!queue.has(number)) {
            return null;
        }
        Command command = queue.get(number);
        command.onArrived();
        return command;
    }

    void onTransactionSent() {
        missing++;
    }

    void onTransactionEnded(Set<Long> keys) {
        pipelineOrder.release(keys);
        missing--;
    }

    // ---- assertions

    private boolean keepsOrder(Command command, long number) {
        if (keyOrder == null) {
            return mayPass(command, queue.head()) && mayPass(command, number - 1);
        }
        for (long each = Math.max(queue.head(), number - AUDITED_COMMANDS); each < number; each++) {
            Command earlier = queue.get(each);
            boolean isSameKey = earlier.type == Command.Type.PLAIN && earlier.keyHash() == command.keyHash();
            if (isSameKey && (earlier.isWrite() != command.isWrite() || earlier.valueLimit != ValueLimit.NONE)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the command need not wait for the command with this number. Checks {@link PipelineOrder}. */
    private boolean mayPass(Command command, long number) {
        Command earlier = queue.get(number);
        return !queue.has(number)
                || !earlier.isInFlight
                || (earlier.kind == command.kind && earlier.group == command.group)
                || (earlier.isWrite() && command.isWrite() && earlier.partition == command.partition);
    }

    void checkInvariants() {
        expect(queue.head() <= end && missing >= 0, "a step begins at the head of the queue, and gets no extra result");
        expect(!isAudited() || queue.matchesRecount(), "the memory of a queue equals a recount");
    }
}
