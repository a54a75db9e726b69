package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.expect;

import java.util.Set;

/**
 * Executes the transactions that a client sends in one request. Between {@code begin} and {@code commit}, such a request
 * is not allowed, and {@link SoloCommands} refuses it.
 */
final class OneShotTransactions {
    final ClientWait waiting;

    private final ClientServices services;
    private final CommandQueue queue;
    private final CurrentStep step;
    private final LocalReplies outcomes;
    private final OpenTransaction interactive;
    private final SoloCommands solo;

    OneShotTransactions(SessionParts parts, OpenTransaction interactive, SoloCommands solo) {
        this.interactive = interactive;
        this.solo = solo;
        services = parts.services;
        queue = parts.queue;
        step = parts.step;
        outcomes = parts.outcomes;
        waiting = new ClientWait(parts);
    }

    /** Returns whether the transaction may join the current step. */
    boolean admit(Command next) {
        if (interactive.isOpen()) {
            return step.isEmpty();
        }
        if (next.parsed == null) {
            next.onParsed(services.transactions().read(next.array(), next.length()));
        }
        if (next.parsed.waiting().isPresent()) {
            return step.isOver();
        }
        return step.together.admitsTransaction(next.parsed.keyHashes())
                && (!step.hasInFlight() || services.transactions().haveRoom(next.parsed));
    }

    /** @param sinceNanos when the timeout of the transaction has begun */
    void begin(Command command, long number, long sinceNanos) {
        if (interactive.isOpen()) {
            solo.begin(command, number);
            return;
        }
        ClientTransactions.Parsed parsed = command.parsed;
        command.onParsed(null);
        queue.forgetBytes(command);
        Set<Long> keys = parsed.keyHashes();
        expect(!queue.first().isInFlight, "a transaction begins after earlier plain commands");
        step.together.addTransaction(keys);
        if (parsed.mistake().isPresent()) {
            step.together.release(keys);
            outcomes.setMistake(number, parsed.mistake().get());
            return;
        }
        if (parsed.waiting().isPresent()) {
            waiting.begin(parsed, number, sinceNanos);
            return;
        }
        step.onTransactionSent();
        Runnable onEnd = () -> step.onTransactionEnded(keys);
        services.transactions().begin(parsed, sinceNanos, outcomes.handlerOf(number, onEnd), mistake -> {
            onEnd.run();
            outcomes.setMistake(number, mistake);
        });
    }
}
