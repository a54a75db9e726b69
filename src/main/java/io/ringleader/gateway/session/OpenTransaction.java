package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.require;

/**
 * Holds the {@link InteractiveTransaction} of a connection between {@code begin} and {@code commit}. Meanwhile this
 * transaction gets the plain commands, instead of the router.
 */
final class OpenTransaction {
    private final SessionParts parts;
    /** Null if no transaction is open. */
    private InteractiveTransaction open;

    OpenTransaction(SessionParts parts) {
        this.parts = parts;
    }

    boolean isOpen() {
        return open != null;
    }

    /** Returns the transaction that {@link #isOpen}. */
    InteractiveTransaction get() {
        return open;
    }

    /** Begins a transaction. Returns false if the node has too many open transactions. */
    boolean begin() {
        require(open == null, "a connection has at most one open transaction");
        open = InteractiveTransaction.begin(parts);
        if (open != null) {
            parts.timer.onTransactionBegun();
        }
        return open != null;
    }

    /** Executes the commit or rollback with this number. */
    void end(boolean commits, long number, InteractiveTransaction.End client) {
        InteractiveTransaction ending = open;
        open = null;
        ending.end(commits, number, client);
    }

    boolean admit(Command next) {
        return open.admit(next.length(), parts.step.isEmpty());
    }

    void add(Command command, long number) {
        // Watchers see no command of a transaction, because the transaction may never take effect.
        command.replyWith(WatchEventSender.unwatched(command.reply));
        if (command.reply.isSilentRemoval()) {
            // The error of the set has forbidden the commit, so the old value stays.
            parts.queue.forgetBytes(command);
            parts.localReplies.setReply(number, Command.NO_REPLY);
            return;
        }
        open.command(command.array(), command.length(), number);
        parts.queue.forgetBytes(command);
    }

    /** Executes the commands that wait in the transaction, if one is open. Returns whether a command was answered. */
    boolean executeWaiting() {
        return open != null && (refuseIfOverdue(parts.services.clock().monotonicNanos()) || open.executeWaiting());
    }

    /** Refuses the waiting commands if the time of the first is over, and reads no key. Returns whether a command was answered. */
    boolean refuseIfOverdue(long nowNanos) {
        if (open == null || !parts.deadline.hasPassed(nowNanos)) {
            return false;
        }
        open.giveUp(CommandDeadline.error(true));
        return open.executeWaiting();
    }

    void forbidCommitIfError(Command answered) {
        if (answered.error != null && open != null) {
            open.forbidCommit(answered.error);
        }
    }
}
