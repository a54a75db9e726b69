package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.budget.Budget;
import io.ringleader.gateway.LockTimes;
import io.ringleader.gateway.transaction.Coordinator.Client;
import io.ringleader.memcached.Failure;
import io.ringleader.store.transaction.Ballot.Outcome;
import java.util.Arrays;
import java.util.function.Consumer;

/** A {@link Transaction} or a {@link Run} of a client, from its arrival to its reply. It has its memory and its deadline. */
abstract class CommitRequest implements Budget.Waiter {
    static final int[] NO_PARTITIONS = {};

    final Coordinator coordinator;
    final TransactionPlan plan;
    final long beganNanos;

    /** The attempt whose votes may decide the reply; null before and between attempts. */
    TwoPhaseCommit attempt;

    private final Budget.Claim claim;
    /** How many unfinished attempts and reads refer to the plan. Its memory is claimed until they end. */
    private int pins;

    /** Null once the client has its reply. */
    private Client client;
    /** Whether the client had given up when it got its reply. A PREPARE may still be in flight then. */
    private boolean wasGivenUp;

    CommitRequest(Coordinator coordinator, TransactionPlan plan, Client client, long beganNanos) {
        this.coordinator = coordinator;
        this.plan = plan;
        this.client = client;
        this.beganNanos = beganNanos;
        claim = coordinator.budget.claim(this);
    }

    // ---- memory

    /** Begins the first attempt when the request has its memory. */
    void begin() {
        int lane = coordinator.attempts.memory.laneOf(plan);
        if (claim.grow(TransactionMemory.bytesOf(plan), lane)) {
            onGranted();
        } else if (lane != Budget.ANY && coordinator.router.status.isSilent(lane)) {
            onOverdue();
        }
    }

    @Override
    public void onOverdue() {
        fail("busy, too many transactions are under way in partitions " + Arrays.toString(plan.partitions()), false);
    }

    public boolean hasMemory() {
        return claim.bytes() > 0;
    }

    void pin() {
        pins++;
    }

    public void unpin() {
        pins--;
        releaseIfOver();
    }

    private void releaseIfOver() {
        if (isAnswered() && pins == 0) {
            claim.release();
        }
    }

    // ---- the reply

    void answer(Consumer<Client> how) {
        require(!isAnswered(), "a transaction is answered once");
        Client waiting = client;
        wasGivenUp = waiting.hasGivenUp();
        client = null;
        coordinator.onAnswered(this);
        releaseIfOver();
        how.accept(waiting);
    }

    /** Answers the client with an error. */
    void fail(String reason, boolean uncertain) {
        coordinator.counts.failed++;
        boolean isDead = attempt == null || attempt.votes.outcome() == Outcome.DEAD;
        require(uncertain || isDead, "a transaction that is reported as not applied never commits");
        Failure failure = uncertain ? Failure.unknown(reason) : Failure.notApplied(reason);
        answer(waiting -> waiting.onFailure(failure));
    }

    boolean isAnswered() {
        return client == null;
    }

    public boolean isGivenUp() {
        return isAnswered() ? wasGivenUp : client.hasGivenUp();
    }

    // ---- time

    /** Called regularly until the client has its reply. */
    void tick() {
        if (isAnswered() || !isLate()) {
            return;
        }
        if (attempt != null) {
            attempt.giveUp();
        }
        if (!isAnswered()) {
            expire();
        }
    }

    private void expire() {
        if (attempt == null) {
            fail(whyBusy(), false);
        } else if (attempt.votes.outcome() != Outcome.DEAD || attempt.votes.isUncertain()) {
            fail(attempt.failure().orElse("a participant did not answer in time"), true);
        } else if (attempt.votes.missing().length > 0) {
            fail(whoIsMissing(), false);
        } else {
            fail(attempt.failure().orElse(whyBusy()), false);
        }
    }

    String whoIsMissing() {
        return "partitions " + Arrays.toString(attempt.votes.missing()) + " did not answer in time";
    }

    /** Returns the reason for a timeout although all participants have answered. */
    String whyBusy() {
        return "busy, other transactions hold its keys";
    }

    boolean isLate() {
        return nowNanos() - beganNanos >= coordinator.settings.timeoutNanos();
    }

    /** An attempt that is still in flight when the time is up would have an unknown outcome. */
    public boolean isNearlyLate() {
        return nowNanos() - beganNanos >= LockTimes.lastAttempt(coordinator.settings.timeoutNanos());
    }

    long nowNanos() {
        return coordinator.clock.monotonicNanos();
    }
}
