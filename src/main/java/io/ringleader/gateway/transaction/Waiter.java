package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.mark.Marks;
import io.ringleader.memcached.Failure;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.command.Vote;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A transaction that waits until its conditions hold. It watches one key whose condition fails, and makes an
 * <em>attempt</em> when a read shows that this condition holds. An attempt is an ordinary {@link Transaction}. If a key refuses the
 * attempt, the waiter watches that key. Any other outcome is the reply.
 *
 * <p>A new waiter reads before its first attempt. Otherwise a client that releases a lock and asks for it again would pass all
 * other waiters. A waiter also watches its name ({@code once}), because another copy of the request may commit meanwhile.
 *
 * <p>A waiter for {@code changed} makes no attempt: the read is its answer.
 */
public final class Waiter {
    /**
     * @param outcome receives the outcome as for any transaction. The verdict NO means that the wait has ended
     * @param isPresent whether the client is known to be still waiting for the reply
     */
    public record Client(Coordinator.Client outcome, BooleanSupplier isPresent) {}

    /** Lower for older waiters. */
    final long number;

    final long deadlineNanos;

    private final Waiters all;
    private final Client client;

    /** Null for {@code changed}. */
    private final TransactionPlan plan;

    /** One place for the failing condition, and one for the name. Empty during an attempt. */
    private final List<WaitingLine.Place> places = new ArrayList<>(2);

    /** Holds if the key of the name has changed since this waiter last saw it. Null without a name. */
    private Condition nameChanged;

    private boolean hasAttempted;
    private boolean isEnding;
    private boolean isAnswered;

    Waiter(Waiters all, long number, long deadlineNanos, TransactionPlan plan, Client client) {
        this.all = all;
        this.number = number;
        this.deadlineNanos = deadlineNanos;
        this.plan = plan;
        this.client = client;
        nameChanged = plan != null && plan.hasName() ? new Condition.Changed(plan.name(), false, 0) : null;
    }

    boolean makesAttempts() {
        return plan != null;
    }

    boolean hasAttempted() {
        return hasAttempted;
    }

    public boolean isAnswered() {
        return isAnswered;
    }

    /** Returns whether the answer needs the result of a read. */
    boolean awaitsRead() {
        return !makesAttempts() && !isAnswered;
    }

    /** Begins a transaction. */
    void begin() {
        List<Condition> conditions = Condition.allOf(plan);
        if (conditions.isEmpty() || all.hasPassed(deadlineNanos)) {
            attempt(hasWon -> {});
        } else {
            await(conditions);
        }
    }

    /** Begins to watch the key of the first condition, and the name. */
    void await(List<Condition> conditions) {
        conditions.stream().findFirst().ifPresent(first -> places.add(all.join(this, first)));
        if (nameChanged != null) {
            places.add(all.join(this, nameChanged));
        }
    }

    /**
     * Ends the wait. An attempt in flight still gives its own answer. A waiter that has only just arrived acts like a request
     * without {@code wait}, and makes one attempt.
     *
     * @param keepsTurn whether a waiter whose condition has never failed also makes this attempt, so that a short wait in a long
     *     line does not miss a free ticket. False if the client has left, or if the gateway stops
     */
    public void end(boolean keepsTurn) {
        isEnding = true;
        if (places.isEmpty()) {
            return;
        }
        if (hasAttempted || places.stream().allMatch(place -> place.hasFailed() || (place.hasHeld() && !keepsTurn))) {
            onVerdict(Vote.NO, null);
        } else if (all.isPaused()) {
            all.afterPause(() -> end(keepsTurn));
        } else if (makesAttempts()) {
            attempt(hasWon -> {});
        }
    }

    void reroute() {
        if (makesAttempts()) {
            plan.reroute(all.router);
        }
    }

    /** Called for {@code changed}, with the result of each read that has begun after this waiter has arrived. */
    void onRead(boolean hasChanged) {
        if (hasChanged || isEnding) {
            onVerdict(hasChanged ? Vote.YES : Vote.NO, null);
        }
    }

    void onReadFailed(Failure failure) {
        String reason = failure.reason();
        Failure error = makesAttempts() ? plan.failureWithoutAttempt(reason) : Failure.notApplied(reason);
        answer(() -> client.outcome.onFailure(error));
    }

    /**
     * Called when the condition for this key holds, and no older waiter comes first.
     *
     * @param endTurn called once, with whether the transaction has taken effect
     */
    void takeTurn(byte[] key, ResultReader item, KeyWatch.Turn endTurn) {
        boolean isPresent = client.isPresent.getAsBoolean();
        if (!isPresent || all.hasPassed(deadlineNanos)) {
            end(isPresent); // does nothing if isPresent has closed the connection, and so has ended the wait
            endTurn.end(false);
            return;
        }
        if (Arrays.equals(key, plan.name())) {
            nameChanged = Condition.Changed.since(key, item);
        }
        attempt(endTurn);
    }

    private void attempt(KeyWatch.Turn turn) {
        require(!isAnswered && !(isEnding && hasAttempted), "no further attempt begins after the wait has ended");
        hasAttempted = true;
        leavePlaces();
        Coordinator.Client outcome = new Coordinator.Client() {
            @Override
            public void onVerdict(byte verdict, byte[] refusedKey) {
                if (verdict == Vote.NO && !isEnding && !all.hasPassed(deadlineNanos)) {
                    Marks.reached("a waiter's attempt is refused");
                    awaitKey(refusedKey);
                } else {
                    Waiter.this.onVerdict(verdict, refusedKey);
                }
                turn.end(verdict == Vote.YES);
            }

            @Override
            public void onFailure(Failure failure) {
                answer(() -> client.outcome.onFailure(failure));
                turn.end(false);
            }

            @Override
            public boolean hasGivenUp() {
                return client.outcome.hasGivenUp();
            }
        };
        // Suppose this process was frozen: the client of an overdue wait has given up.
        all.coordinator.begin(plan, outcome, Math.min(all.coordinator.clock.monotonicNanos(), deadlineNanos));
    }

    /** @param key null if the vote has named no key */
    private void awaitKey(byte[] key) {
        List<Condition> conditions = Condition.allOf(plan);
        conditions.removeIf(each -> key != null && !Arrays.equals(each.key(), key));
        await(conditions);
        require(!places.isEmpty(), "only a condition or a name refuses a transaction");
    }

    private void onVerdict(byte verdict, byte[] refusedKey) {
        answer(() -> client.outcome.onVerdict(verdict, refusedKey));
    }

    private void answer(Runnable reply) {
        require(!isAnswered, "a waiter is answered once");
        isAnswered = true;
        leavePlaces();
        all.remove(this);
        reply.run();
    }

    private void leavePlaces() {
        places.forEach(WaitingLine.Place::leave);
        places.clear();
    }
}
