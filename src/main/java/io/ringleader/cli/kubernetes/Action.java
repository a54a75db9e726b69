package io.ringleader.cli.kubernetes;

import io.ringleader.cli.kubernetes.Observed.Pod;
import io.ringleader.config.RingRecord;
import io.ringleader.config.SettingsOrder;
import io.ringleader.store.command.Closure;
import java.util.List;
import java.util.Optional;

/**
 * All that the controller can do. Each step except a repartition is at most one write, which fails if its object has
 * changed since the observation. So the controller may be killed at any time, or run twice.
 */
sealed interface Action {
    /** The user must correct something. */
    record Refuse(String reason) implements Action {}

    record Wait(String reason) implements Action {}

    record WriteFile(NodeFile file) implements Action {}

    /** Changes the StatefulSet. Another revision makes all pods outdated, but ends none. */
    record SetPods(int size, long fileRevision) implements Action {}

    /** Deletes a pod that does not serve. The disruption budget might never allow its eviction. */
    record Delete(Pod pod) implements Action {}

    /** Ends a pod if the disruption budget agrees. So two controllers, or a drain, do not stop two nodes at once. */
    record Evict(Pod pod) implements Action {}

    record ApplyRing(RingRecord ring) implements Action {}

    record ApplySettings(SettingsOrder order, List<String> changes) implements Action {}

    /** Does what {@code ringleader repartition} does, which may be repeated after any failure. */
    record RaisePartitions(Closure target) implements Action {}

    record Done(RingRecord ring, Optional<String> warning) implements Action {}
}
