package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.isAudited;

import java.util.Set;

/**
 * The commands of a connection that have begun: those from the head of the queue up to {@link #end}.
 *
 * <p>A command that arrives later joins the step if it could have been a part of the step from the beginning. Otherwise
 * a client that sends its next command after each reply would always wait for its slowest command.
 */
final class CurrentStep {
    final Together together = new Together();
    private final CommandQueue queue;

    private long end;
    /** Whether later commands may still join this step. */
    private boolean mayGrow;
    /** Number of results that the router or the coordinator still owes this step, including the ignored results. */
    private int missing;

    CurrentStep(CommandQueue queue) {
        this.queue = queue;
    }

    /** Returns the number of the first command behind this step. */
    long end() {
        return end;
    }

    boolean isEmpty() {
        return queue.head() == end;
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
        together.clear();
        mayGrow = true;
    }

    // ---- which commands belong to the step

    /** Whether a command waits behind this step, and the step still takes commands. */
    boolean canGrow() {
        return mayGrow && end < queue.tail();
    }

    /** Whether this plain command may be in flight together with the commands of this step. */
    boolean admits(Command next) {
        return together.admits(next);
    }

    /** Adds the first command behind this step, and returns its number. */
    long addNext() {
        return end++;
    }

    /** Adds the first command of the queue if the step is empty. A line may be ready before it has joined a step. */
    void includeFirst() {
        end = Math.max(end, queue.head() + 1);
    }

    void stopGrowing() {
        mayGrow = false;
    }

    /** Ends this step before the command, so that the step no longer grows. Forgets the results from this command on. */
    void endAt(long number) {
        for (long later = number; later < end && queue.has(later); later++) {
            if (queue.get(later).type == Command.Type.PLAIN) {
                queue.forgetResult(queue.get(later));
            }
        }
        end = number;
        mayGrow = false;
    }

    // ---- which commands are in flight

    void onSent(Command command, long number) {
        together.add(command);
        missing++;
        command.onSent();
        expect(
                !isAudited() || (mayPass(command, queue.head()) && mayPass(command, number - 1)),
                "commands take effect in their order");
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
        together.release(keys);
        missing--;
    }

    // ---- assertions

    /** Returns whether the command need not wait for the command with this number. Checks {@link Together}. */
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
