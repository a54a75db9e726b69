package io.ringleader.gateway.routing;

import io.ringleader.loop.Clock;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Decides which replicas the router avoids after a failed attempt, and for how long. There are three rules:
 *
 * <ol>
 *   <li>A batch avoids a node that has not answered it, for the time of one attempt.
 *   <li>The reads of a partition avoid the {@linkplain DetourTable#nearReplica near replica} that has not served a read, for the same time.
 *   <li>A proxy then also avoids all followers on that node, for a multiple of the time that the read has lost. Suppose the node
 *       lags: otherwise a client that reads all partitions in turn would lose this time with each read.
 * </ol>
 */
final class AvoidedReplicas {
    /** A follower that serves nothing takes at most about 5 % of the time of a proxy's client. */
    private static final int AVOIDED_PER_LOST = 20;

    private final Clock clock;
    private final RouterSettings settings;

    /** By batch in flight, and by node. Nearly always empty, so the methods check this before they hash a batch. */
    private final Map<Batch, Map<Integer, Long>> batchUntilNanos = new HashMap<>();
    /** By partition. */
    private final long[] nearReplicaUntilNanos;
    /** By node in the zone of this proxy. */
    private final Map<Integer, Long> followersUntilNanos = new HashMap<>();

    AvoidedReplicas(int partitions, Clock clock, RouterSettings settings) {
        this.clock = clock;
        this.settings = settings;
        nearReplicaUntilNanos = new long[partitions];
        Arrays.fill(nearReplicaUntilNanos, Long.MIN_VALUE);
    }

    // ---- rule 1

    /** Called when the target of the batch could not be reached directly, or did not answer. */
    void onNoAnswer(Batch batch) {
        long untilNanos = clock.monotonicNanos() + settings.attemptNanos();
        batchUntilNanos.computeIfAbsent(batch, _ -> new HashMap<>()).put(batch.attempts.target, untilNanos);
    }

    boolean byBatch(Batch batch, int node) {
        return !batchUntilNanos.isEmpty() && isAvoided(batchUntilNanos.getOrDefault(batch, Map.of()), node);
    }

    void onReached(Batch batch, int node) {
        if (byBatch(batch, node)) {
            batchUntilNanos.get(batch).remove(node);
        }
    }

    /** Called when the batch has ended. */
    void forget(Batch batch) {
        if (!batchUntilNanos.isEmpty()) {
            batchUntilNanos.remove(batch);
        }
    }

    // ---- rules 2 and 3

    void onNearReplicaFailed(Batch reads) {
        long nowNanos = clock.monotonicNanos();
        nearReplicaUntilNanos[reads.partition()] = nowNanos + settings.attemptNanos();
        if (reads.attempts.isInZone()) {
            long lostNanos = Math.min(reads.attempts.ageNanos(nowNanos), settings.zoneAttemptNanos());
            followersUntilNanos.merge(reads.attempts.target, nowNanos + AVOIDED_PER_LOST * lostNanos, Math::max);
        }
    }

    boolean nearReplicaOf(int partition) {
        return clock.monotonicNanos() < nearReplicaUntilNanos[partition];
    }

    boolean followersOn(int node) {
        return isAvoided(followersUntilNanos, node);
    }

    /** Called with the nodes that a new ring places in the zone of this gateway. */
    void onZone(Set<Integer> nodes) {
        followersUntilNanos.keySet().retainAll(nodes);
    }

    private boolean isAvoided(Map<Integer, Long> untilNanos, int node) {
        return clock.monotonicNanos() < untilNanos.getOrDefault(node, Long.MIN_VALUE);
    }
}
