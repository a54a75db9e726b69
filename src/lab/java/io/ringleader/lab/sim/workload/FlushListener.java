package io.ringleader.lab.sim.workload;

import io.ringleader.lab.linearizability.Operation.Outcome;

/**
 * Is notified when a client of {@link MixedWorkload} sends a {@code flush_all}, which removes the items of all keys.
 */
interface FlushListener {
    void begun();

    /**
     * Called when the flush was answered, or when it is certain that no answer will come.
     *
     * @param outcome the outcome of the flush. If it is unknown, the flush may have taken effect in some partitions
     *     only, or may take effect later
     */
    void ended(Outcome outcome);
}
