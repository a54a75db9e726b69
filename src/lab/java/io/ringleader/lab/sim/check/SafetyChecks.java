package io.ringleader.lab.sim.check;

import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.NodeObserver;
import io.ringleader.lab.sim.Sight;
import io.ringleader.raft.StepObserver;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks every step of every replica of a cluster, through crashes and restarts, and counts the situations in {@link
 * Sight}.
 */
public final class SafetyChecks implements NodeObserver {
    private final Coverage coverage;
    private final boolean areChildren;
    private final Map<Integer, GroupChecks> groups = new TreeMap<>();

    public SafetyChecks(Coverage coverage) {
        this(coverage, false);
    }

    private SafetyChecks(Coverage coverage, boolean areChildren) {
        this.coverage = coverage;
        this.areChildren = areChildren;
    }

    @Override
    public NodeObserver afterRepartition() {
        return new SafetyChecks(coverage, true);
    }

    @Override
    public void damageSetAside() {
        coverage.saw(Sight.DAMAGE_SET_ASIDE);
    }

    @Override
    public StepObserver of(int node, int partition) {
        return groups.computeIfAbsent(partition, id -> new GroupChecks(id, areChildren, coverage))
                .replica(node);
    }
}
