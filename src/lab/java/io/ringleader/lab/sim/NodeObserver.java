package io.ringleader.lab.sim;

import io.ringleader.raft.StepObserver;

/** Observes a {@link SimCluster}. Each time a node starts, the observer may attach to each of its replicas. */
public interface NodeObserver {
    /** Called when a node has found damaged files, has set them aside, and starts without them. */
    default void damageSetAside() {}

    /** Returns the observer for the new partitions. This observer keeps the old partitions. */
    default NodeObserver afterRepartition() {
        return (node, partition) -> StepObserver.NONE;
    }

    StepObserver of(int node, int partition);
}
