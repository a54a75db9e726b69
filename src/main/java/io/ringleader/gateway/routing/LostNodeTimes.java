package io.ringleader.gateway.routing;

import io.ringleader.loop.Clock;
import java.util.HashMap;
import java.util.Map;

/** Remembers for the status page when this node last lost each other node. Used on the client loop. */
public final class LostNodeTimes {
    /** A busy node often falls silent for a shorter time, which is no failure. */
    private static final long SHORTEST_MILLIS = 1_000;

    /** When the last outage of a node began, and when an outage last ended, by the wall clock; 0 for never. */
    public record Times(long lostMillis, long backMillis) {}

    private final Clock clock;
    private final Map<Integer, Long> lostSince = new HashMap<>();
    private final Map<Integer, Times> ended = new HashMap<>();

    LostNodeTimes(Clock clock) {
        this.clock = clock;
    }

    void onLost(int node) {
        lostSince.put(node, clock.wallMillis());
    }

    void onReached(int node) {
        if (isDown(node)) {
            ended.put(node, new Times(lostSince.get(node), clock.wallMillis()));
        }
        lostSince.remove(node);
    }

    public Times of(int node) {
        Times last = ended.getOrDefault(node, new Times(0, 0));
        return isDown(node) ? new Times(lostSince.get(node), last.backMillis()) : last;
    }

    private boolean isDown(int node) {
        return lostSince.containsKey(node) && clock.wallMillis() - lostSince.get(node) >= SHORTEST_MILLIS;
    }
}
