package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.FailureKind;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.net.peer.LogEnd;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that healthy members agree on how far the log of a stopped member has reached. The stopped member may return
 * reverted and reach only one of them. It then notices its loss only if this one member knows of the lost state.
 */
final class LogEndSpread {
    private static final long SPREAD_MILLIS = 5_000;

    private final SimCluster cluster;
    private final Set<Integer> healthy;

    LogEndSpread(SimCluster cluster, Set<Integer> healthy) {
        this.cluster = cluster;
        this.healthy = healthy;
    }

    void require() {
        if (!cluster.world().runUntil(() -> gap().isEmpty(), SPREAD_MILLIS)) {
            throw cluster.failure(FailureKind.LIVENESS, "A revert could go unnoticed: " + gap().orElseThrow());
        }
    }

    private Optional<String> gap() {
        List<Integer> members = healthy.stream().filter(this::isRunningMember).toList();
        for (int witness : members) {
            for (LogEnd seen : cluster.probe(witness).logEnds()) {
                if (cluster.ring().has(seen.node()) && !cluster.isUp(seen.node())) {
                    for (int other : members) {
                        if (cluster.probe(witness).reaches(other) && !knows(other, seen)) {
                            return Optional.of("node " + witness + " has seen " + seen + ", but node " + other
                                    + " remembers only " + cluster.probe(other).logEnds());
                        }
                    }
                }
            }
        }
        return Optional.empty();
    }

    private boolean isRunningMember(int node) {
        return cluster.isUp(node)
                && cluster.ring().has(node)
                && cluster.node(node).ring().equals(Optional.of(cluster.ring()));
    }

    /** Does not call {@link LogEnd#covers}, because the check must notice a fault in that method. */
    private boolean knows(int node, LogEnd seen) {
        return cluster.probe(node).logEnds().stream()
                .filter(own -> own.log() == seen.log() && own.segment() == seen.segment() && own.salt() == seen.salt())
                .anyMatch(own -> own.offset() >= seen.offset());
    }
}
