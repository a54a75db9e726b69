package io.ringleader.gateway.routing;

import io.ringleader.gateway.Servers;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the reads whose results an old relay has dropped. When a read succeeds, a relay of release 0.9.0 or earlier drops the
 * results of all earlier reads for that partition, such as a read that waits for a lock. The router repeats such a read. It
 * then briefly starts no new batch of reads, because that batch could overtake the repetition.
 *
 * <p>A gateway does not know the release of a relay. So it suspects each relay until the relay has returned the result of an
 * overtaken read. Suppose a read waits for a slow commit: behind a new relay, its repetition would delay other reads in vain.
 */
final class OvertakenReads {
    /**
     * A request that a later request has overtaken.
     *
     * @param waitNanos the time for a round trip and for a wait at a lock
     */
    record Request(long id, int relay, long overtakenNanos, long waitNanos) {}

    private final Set<Integer> trustedRelays = new HashSet<>();

    /** Called when any request of the batch has succeeded. */
    void onResult(Batch batch, long requestId) {
        if (batch.firstOvertaken != null && batch.firstOvertaken.id() == requestId) {
            trustedRelays.add(batch.firstOvertaken.relay());
        }
    }

    /** Called when the last request of the batch has succeeded. */
    void onServed(Batch served, long requestId, long nowNanos) {
        if (served.queue.write || served.via == Servers.NO_NODE || trustedRelays.contains(served.via)) {
            return;
        }
        long waitNanos = served.attemptAgeNanos(nowNanos) + RoundTrips.LOCK_NANOS;
        for (Batch batch : served.queue.inFlight) {
            boolean hasSameRoute = batch.via == served.via && batch.target == served.target;
            if (hasSameRoute && batch.awaitsResultBefore(requestId) && !batch.isOvertaken()) {
                batch.onOvertaken(nowNanos, waitNanos);
            }
        }
    }

    boolean seemsDropped(Batch batch, long nowNanos) {
        return batch.isOvertaken()
                && nowNanos - batch.lastOvertaken.overtakenNanos() >= batch.lastOvertaken.waitNanos()
                && !trustedRelays.contains(batch.via);
    }

    /** The node may return with another release. */
    void onLost(int node) {
        trustedRelays.remove(node);
    }
}
