package io.ringleader.gateway.transaction;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.routing.ResultHandler;
import io.ringleader.gateway.transaction.Coordinator.RunClient;
import io.ringleader.loop.Clock;
import io.ringleader.store.transaction.Ballot.Outcome;
import java.util.Arrays;

/**
 * Pipelined commands of one client that take effect together, see {@link io.ringleader.store.transaction.RunExecutor}. Each
 * attempt is a {@link MergedRun}, and waits for no lock. If an obstacle lasts, the session sends the commands in another way.
 */
final class Run extends CommitRequest {
    static final int NO_OBSTACLE = Integer.MAX_VALUE;

    /** After this time, a run that has failed no longer shares an attempt. */
    private static final long SHARED_MAX_NANOS = 200 * Clock.NANOS_PER_MILLI;

    private final long arrivedNanos;
    private int tries;

    /** What the last dead attempt has met, see {@link RunClient#onObstacles}; null if no attempt has died. */
    private int[] obstacles;

    private int sameObstacles;
    private boolean hasMetRival;

    Run(Coordinator coordinator, TransactionPlan plan, Coordinator.Client client, long beganNanos) {
        super(coordinator, plan, client, beganNanos);
        arrivedNanos = nowNanos();
    }

    @Override
    public void onGranted() {
        coordinator.merger.add(this);
    }

    // ---- attempts

    /** Called before each attempt. While the run has waited, its client may have left, or the process may have stood still. */
    void failIfUnwanted() {
        if (!isAnswered() && isGivenUp()) {
            fail(ResultHandler.GIVEN_UP, false);
        } else if (!isAnswered() && isLate()) {
            fail(whyBusy(), false);
        }
    }

    void join(TwoPhaseCommit next) {
        require(attempt == null && !isAnswered(), "a run has one open attempt at a time, and none after its reply");
        expect(hasMemory(), "a run begins only when it has its memory");
        attempt = next;
        tries++;
        pin();
    }

    void meet(int[] found) {
        coordinator.counts.cutRuns++;
        sameObstacles = Arrays.equals(obstacles, found) ? sameObstacles + 1 : 1;
        boolean wasHit = obstacles != null && isHit();
        obstacles = found;
        hasMetRival = isHit() && (!plan.mayHaveLargeResults() || (wasHit && sameObstacles == 1));
    }

    /**
     * Whether another gateway has probably stopped the last attempt. A vote does not tell a lock from a large value, but
     * a large value stops each attempt at the same command.
     */
    boolean hasMetRival() {
        return hasMetRival;
    }

    void leaveAttempt() {
        require(
                attempt.votes.outcome() == Outcome.DEAD && !attempt.votes.isUncertain(),
                "a run is repeated only if it has had no effect");
        attempt = null;
    }

    int tries() {
        return tries;
    }

    /** Whether a command of this run has stopped the last attempt. */
    boolean isHit() {
        return Arrays.stream(obstacles).anyMatch(index -> index != NO_OBSTACLE);
    }

    /** Returns how many attempts in a row have met the same obstacles in this run, or have met none. */
    int sameObstacles() {
        return sameObstacles;
    }

    boolean hasTriedEnough() {
        return tries > 0 && nowNanos() - arrivedNanos >= SHARED_MAX_NANOS;
    }

    /** A dead run stops waiting for silent participants, so that its commands for other partitions can go on. */
    boolean hasWaitedForVotes() {
        return nowNanos() - beganNanos >= 2 * coordinator.settings.voteWaitNanos();
    }

    // ---- the reply

    void onResults(byte[][] results) {
        coordinator.counts.runs++;
        answer(client -> ((RunClient) client).onResults(results));
    }

    void reportObstacles() {
        if (isLate()) {
            fail(whoIsMissing(), false);
        } else {
            answer(client -> ((RunClient) client).onObstacles(obstacles));
        }
    }
}
