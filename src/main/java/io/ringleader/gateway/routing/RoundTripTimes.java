package io.ringleader.gateway.routing;

import io.ringleader.loop.Clock;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures how long each leader takes to serve a proxy, and derives how long the proxy waits for a follower in its zone.
 * A healthy follower must at worst ask the leader, so it is about as fast as the leader, however far apart the zones are.
 *
 * <p>The follower's own answers are no measure. With a read lease, they come at once until a read needs the leader.
 */
final class RoundTripTimes {
    /** A follower may have to finish one round trip to the leader before it begins the round trip for a new read. */
    private static final int ROUND_TRIPS_OF_FOLLOWER = 2;
    /** Time for a short garbage collection or a large value. */
    private static final long MARGIN_NANOS = 20 * Clock.NANOS_PER_MILLI;
    /** Each round trip moves the average by an eighth of their difference, as in TCP (RFC 6298). */
    private static final int SMOOTHING = 8;

    private final long waitMaxNanos;
    /** By node. */
    private final Map<Integer, Long> averageNanos = new HashMap<>();

    RoundTripTimes(long waitMaxNanos) {
        this.waitMaxNanos = waitMaxNanos;
    }

    void onServed(int leader, long tookNanos) {
        averageNanos.merge(leader, Math.min(tookNanos, waitMaxNanos), RoundTripTimes::smooth);
    }

    private static long smooth(long average, long latest) {
        return average + (latest - average) / SMOOTHING;
    }

    /** Returns how long a read waits for a follower of this leader; the longest wait if the leader has served nothing yet. */
    long followerWaitNanos(int leader) {
        long roundTripNanos = averageNanos.getOrDefault(leader, waitMaxNanos);
        return Math.min(waitMaxNanos, ROUND_TRIPS_OF_FOLLOWER * roundTripNanos + MARGIN_NANOS);
    }
}
