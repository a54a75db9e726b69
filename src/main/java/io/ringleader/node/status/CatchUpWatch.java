package io.ringleader.node.status;

import io.ringleader.gateway.routing.Readiness;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.node.replica.RaftHost;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Tells {@link Readiness} which replicas have not caught up since this node started. Only the replicas that were on the disk
 * count, because filling a new replica may take minutes.
 */
public record CatchUpWatch(Loop raftLoop, RaftHost replicas, Loop clientLoop, Readiness readiness) {
    private static final long INTERVAL_NANOS = 20 * Clock.NANOS_PER_MILLI;

    /** Called before the loops run. */
    public void start() {
        if (!replicas.groups().isEmpty()) {
            check(partition -> true);
        }
    }

    private void check(IntPredicate wasBehind) {
        raftLoop.execute(() -> {
            List<Integer> behind = replicas.groups().stream()
                    .filter(group -> wasBehind.test(group.partition) && !group.raft.isCaughtUp())
                    .map(group -> group.partition)
                    .toList();
            clientLoop.execute(() -> report(behind));
        });
    }

    private void report(List<Integer> behind) {
        readiness.onReplicasBehind(behind);
        if (readiness.isCatchingUp()) {
            clientLoop.schedule(INTERVAL_NANOS, () -> check(behind::contains));
        }
    }
}
