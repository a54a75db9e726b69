package io.ringleader.gateway.session;

import static io.ringleader.invariant.Invariant.expect;

import java.util.Set;

/**
 * Executes the transactions that a client sends in one request. Between {@code begin} and {@code commit}, such a request
 * is not allowed, and {@link SoloCommands} refuses it.
 */
final class OneShotTransactions {
    private final ClientServices services;
    private final CommandQueue queue;
    private final CurrentStep step;
    private final LocalReplies localReplies;
    private final OpenTransaction transaction;
    private final SoloCommands solo;
    private final ClientWait clientWait;

    OneShotTransactions(SessionParts parts, OpenTransaction transaction, SoloCommands solo) {
        this.transaction = transaction;
        this.solo = solo;
        services = parts.services;
        queue = parts.queue;
        step = parts.step;
        localReplies = parts.localReplies;
        clientWait = parts.clientWait;
    }

    /** Returns whether the transaction may join the current step. */
    boolean admit(Command next) {
        if (transaction.isOpen()) {
            return step.isEmpty();
        }
        if (next.parsed == null) {
            next.onParsed(services.transactions().read(next.array(), next.length()));
        }
        if (next.parsed.waiting().isPresent()) {
            return step.isOver();
        }
        return step.pipelineOrder.admitsTransaction(next.parsed.keyHashes())
                && (!step.hasInFlight() || services.transactions().haveRoom(next.parsed));
    }

    /** @param sinceNanos when the timeout of the transaction has begun */
    void begin(Command command, long number, long sinceNanos) {
        if (transaction.isOpen()) {
            solo.begin(command, number);
            return;
        }
        ClientTransactions.Parsed parsed = command.parsed;
        command.onParsed(null);
        queue.forgetBytes(command);
        Set<Long> keys = parsed.keyHashes();
        expect(!queue.first().isInFlight, "a transaction begins after earlier plain commands");
        step.pipelineOrder.addTransaction(keys);
        if (parsed.mistake().isPresent()) {
            step.pipelineOrder.release(keys);
            localReplies.setMistake(number, parsed.mistake().get());
            return;
        }
        if (parsed.waiting().isPresent()) {
            clientWait.begin(parsed, number, sinceNanos);
            return;
        }
        step.onTransactionSent();
        Runnable onEnd = () -> step.onTransactionEnded(keys);
        services.transactions().begin(parsed, sinceNanos, localReplies.handlerOf(number, onEnd), mistake -> {
            onEnd.run();
            localReplies.setMistake(number, mistake);
        });
    }
}
