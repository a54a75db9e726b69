package io.ringleader.gateway.routing;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.loop.Clock;
import io.ringleader.mark.Marks;
import io.ringleader.store.command.ChannelIds;
import java.util.List;

/** Gives errors to the handlers of commands that have timed out, that were refused, or that their clients have given up. */
final class BatchFailures {
    private final DetourTable routes;
    private final LeaderSearch leaders;
    private final Clock clock;
    private final RouterSettings settings;

    BatchFailures(DetourTable routes, LeaderSearch leaders, Clock clock, RouterSettings settings) {
        this.routes = routes;
        this.leaders = leaders;
        this.clock = clock;
        this.settings = settings;
    }

    /**
     * Fails and removes the writes of clients that have given up. If the batch is too old, for example because the process
     * was stopped, fails all its writes. Called before the batch gets a number.
     */
    void dropUnwantedWrites(Batch batch) {
        if (batch.queue.write && clock.monotonicNanos() - batch.deadlineNanos >= 0) {
            failAll(batch, subject() + " could not send the command in time");
        } else if (batch.hasGivenUpWrite()) {
            batch.aside.takeOut(Batch.Waiting::isGivenUp, settings).failAll(true, ResultHandler.GIVEN_UP);
        }
    }

    /**
     * Removes the reads whose results would be ignored. Called when a partition has answered only a part of the batch.
     * Suppose a client pipelines 1,000 gets of 1 MB, and its session has room for 4 results: otherwise the session would
     * wait for a gigabyte that it cannot keep, and its next reads would time out.
     */
    void dropIgnoredReads(Batch rest) {
        if (!rest.queue.write && rest.unanswered().stream().anyMatch(Batch.Waiting::isIgnored)) {
            Marks.reached("reads whose results have no room are dropped");
            for (BatchSplitter.Command each : rest.aside.takeCommands(Batch.Waiting::isIgnored)) {
                each.client().onDropped(each.waiting().slot());
            }
        }
    }

    private String subject() {
        return ChannelIds.mayBeProxy(routes.self) ? "this proxy" : "this node";
    }

    /** Fails the batches that have waited too long behind earlier batches. */
    void expireWaiting(PartitionQueue queue, long nowNanos, String reason) {
        if (nowNanos >= queue.gatheringDeadlineNanos()) {
            queue.endBatch();
        }
        for (Batch batch : queue.late(nowNanos)) {
            require(!queue.write || batch.attempts.count == 0, "a waiting batch of writes was never sent");
            queue.sealed.remove(batch);
            failAll(batch, causeOfTimeout(queue, "earlier commands for it are still waiting (" + reason + ")"));
        }
    }

    /** Fails the deferred commands that have timed out between two tries. */
    void expireDeferred(PartitionQueue queue, long nowNanos, String reason) {
        for (BatchSplitter.Command late : queue.deferred.takeLate(nowNanos, settings)) {
            failAll(
                    BatchSplitter.batchOf(queue, List.of(late), settings),
                    causeOfTimeout(queue, "earlier commands for it are still waiting (" + reason + ")"));
        }
    }

    /** Suppose two of three nodes hang: the last attempt may have gone to the only living node, which is not to blame. */
    String causeOfTimeout(PartitionQueue queue, String lastError) {
        return leaders.lacksMajority(queue.partition) ? "no majority of its replicas answers " + subject() : lastError;
    }

    void failInFlight(Batch batch, String reason) {
        if (batch.attempts.awaitsResult()) {
            batch.attempts.onOutcomeUnknown();
        }
        batch.queue.onFailed(batch);
        failAll(batch, reason);
    }

    private void failAll(Batch batch, String reason) {
        List<Integer> replicas = routes.ring().replicas(batch.partition());
        batch.failAll(
                batch.queue.write,
                "partition " + batch.partition() + " (replicas on nodes " + replicas + ") cannot be served, " + reason);
    }
}
