package io.ringleader.gateway.transaction;

import io.ringleader.gateway.transaction.Coordinator.RunClient;
import io.ringleader.store.command.TransactionCommands;
import io.ringleader.store.transaction.Ballot.Outcome;

/**
 * Pipelined commands that take effect together, see {@link io.ringleader.store.transaction.RunExecutor}. A run has only one attempt, and waits
 * for no lock. After an obstacle, its session sends the commands in another way.
 */
final class Run extends CommitRequest {
    Run(Coordinator coordinator, TransactionPlan plan, Coordinator.Client client, long beganNanos) {
        super(coordinator, plan, client, beganNanos);
    }

    @Override
    long startTime() {
        return TransactionCommands.NO_START_TIME;
    }

    @Override
    void conclude() {
        Votes votes = attempt.votes;
        if (votes.outcome() == Outcome.DEAD && votes.missing().length == 0) {
            reportObstacles();
        } else if (votes.outcome() == Outcome.COMMITTED && votes.results().isPresent()) {
            coordinator.counts.runs++;
            answer(client -> ((RunClient) client).onResults(votes.results().get()));
        } else if (votes.outcome() == Outcome.COMMITTED && !attempt.isPreparing()) {
            // The reply of a participant was lost, and with it the results of its commands. The coordinator tried to
            // withdraw the run, but another node had already asked for the outcome.
            fail("the answer of a partition was lost", true);
        }
    }

    /** A dead run stops waiting for silent participants, so that its commands for other partitions can go on. */
    @Override
    void tick() {
        boolean isOverdue = nowNanos() - beganNanos >= 2 * coordinator.settings.voteWaitNanos();
        if (isOverdue && !isAnswered() && attempt != null && attempt.votes.outcome() == Outcome.DEAD) {
            reportObstacles();
        }
        super.tick();
    }

    private void reportObstacles() {
        Votes votes = attempt.votes;
        if (votes.isUncertain()) {
            fail("a partition did not answer in time", true);
        } else if (isLate()) {
            fail(whoIsMissing(), false);
        } else {
            coordinator.counts.cutRuns++;
            answer(client -> ((RunClient) client).onObstacles(votes.obstacles()));
        }
    }
}
