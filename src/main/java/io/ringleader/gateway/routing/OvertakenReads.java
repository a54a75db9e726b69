package io.ringleader.gateway.routing;

import io.ringleader.gateway.Servers;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the reads whose results an old relay has dropped. When a read succeeds, a relay of release 0.9.0 or earlier drops the
 * results of all earlier reads for that partition, such as a read that waits for a lock. The router repeats such a read, and
 * starts no new batch of reads during the repetition, because that batch could overtake the read again.
 *
 * <p>A gateway does not know the release of a relay. So it suspects each relay until the relay has returned the result of an
 * overtaken read. Suppose a read waits for a slow commit: behind a new relay, its repetition would delay other reads in vain.
 */
final class OvertakenReads {
    /** A request that a later request has overtaken. Even a locked key would not delay its result beyond {@code dueNanos}. */
    record Request(long id, int relay, long dueNanos) {}

    private final Set<Integer> trustedRelays = new HashSet<>();

    /** Called when a request of the batch has succeeded. */
    void onServed(Batch served, long requestId, long nowNanos) {
        if (served.overtaken != null && served.overtaken.id() == requestId) {
            trustedRelays.add(served.overtaken.relay());
        }
        if (served.queue.write || served.via == Servers.NO_NODE || trustedRelays.contains(served.via)) {
            return;
        }
        long dueNanos = nowNanos + served.attemptAgeNanos(nowNanos) + RoundTrips.LOCK_NANOS;
        for (Batch batch : served.queue.inFlight) {
            boolean hasSameRoute = batch.via == served.via && batch.target == served.target;
            if (hasSameRoute && batch.awaitsResultBefore(requestId) && !batch.isOvertaken()) {
                batch.onOvertaken(dueNanos);
            }
        }
    }

    boolean seemsDropped(Batch batch, long nowNanos) {
        return batch.isOvertaken() && nowNanos >= batch.overtaken.dueNanos() && !trustedRelays.contains(batch.via);
    }

    /** The node may return with another release. */
    void onLost(int node) {
        trustedRelays.remove(node);
    }
}
