package io.ringleader.node.peer;

import io.ringleader.loop.Clock;
import io.ringleader.node.apply.PartitionTimes;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the wall clock of this machine with the wall clocks of the other nodes, and logs a warning if they differ.
 * Usually a wrong wall clock does no harm, because {@link PartitionTimes} do not depend on it. But a client may send
 * the Unix time at which an item is to expire. How long the item lives is then computed with the wall clock of the node
 * to which the client is connected. If this clock is wrong, the item expires too early or too late.
 *
 * <p>Each node sends a reading of its clock once a second. A reading that arrives late looks like a clock that is behind.
 * So the fastest of the recent readings decides about the clock, and slower readings show that this node lags. After a long
 * lag, even the fastest recent reading is late. The node can then no longer tell the two causes apart, and names both.
 */
public final class ClockDifferences {
    private static final Logger log = LoggerFactory.getLogger(ClockDifferences.class);
    static final long WARN_MILLIS = 1_000;
    /** A warning needs this many readings in a row. */
    private static final int READINGS_NEEDED = 3;
    /** A clock that is behind needs more readings, because even the first readings after a start may be late. */
    private static final int READINGS_BEHIND_NEEDED = 10;
    /** Older readings do not count, because clocks drift. */
    private static final int READINGS_KEPT = 120;

    private static final long LOG_AGAIN_NANOS = 600_000_000_000L;
    private static final long LOG_LAG_AGAIN_NANOS = 60_000_000_000L;
    private static final double MILLIS_PER_SECOND = 1_000;

    private static final class Other {
        /** Each recent reading, minus the monotonic time of its arrival. The fastest reading has the highest offset. */
        final ArrayDeque<Long> offsetsMillis = new ArrayDeque<>();

        long lastWallMillis;
        int readingsApart;
        boolean reported;
        long reportedNanos;
        int readingsLate;
        long nextLagWarningNanos = Long.MIN_VALUE;
        /** Whether the fastest reading has grown too old during a lag, so that all recent readings may be late. */
        boolean mayAllBeLate;

        /** Keeps the reading, and returns how much longer it has taken than the fastest recent reading. */
        long add(long wallMillis, long nowNanos) {
            if (wallMillis < lastWallMillis) {
                forget(); // messages keep their order, so the clock was set back
            } else if (offsetsMillis.size() == READINGS_KEPT) {
                long oldest = offsetsMillis.removeFirst();
                mayAllBeLate |= readingsLate >= READINGS_NEEDED && oldest > Collections.max(offsetsMillis);
            }
            lastWallMillis = wallMillis;
            offsetsMillis.add(wallMillis - nowNanos / Clock.NANOS_PER_MILLI);
            return Collections.max(offsetsMillis) - offsetsMillis.getLast();
        }

        void forget() {
            offsetsMillis.clear();
            mayAllBeLate = false;
        }
    }

    private final Clock clock;
    private final Map<Integer, Other> others = new TreeMap<>();

    public ClockDifferences(Clock clock) {
        this.clock = clock;
    }

    /** Called when another node has sent the time on its wall clock. */
    void read(int node, long wallMillis) {
        Other other = others.computeIfAbsent(node, _ -> new Other());
        long nowNanos = clock.monotonicNanos();
        long behindMillis = clock.wallMillis() - wallMillis;
        // Only a reading from the past counts as late. Suppose NTP slows down a clock that is ahead: that is no lag.
        long lateMillis = Math.min(other.add(wallMillis, nowNanos), Math.max(0, behindMillis));
        reportLag(node, other, lateMillis, nowNanos);
        other.mayAllBeLate &= behindMillis >= WARN_MILLIS;
        if (other.mayAllBeLate) {
            reportLagOrClock(node, other, behindMillis, nowNanos);
        } else {
            reportClock(node, other, lateMillis - behindMillis, nowNanos);
        }
    }

    /** Forgets the readings of the node, because its machine may return with another time. */
    void onProcessEnded(int node) {
        if (others.containsKey(node)) {
            others.get(node).forget();
        }
    }

    private static void reportLag(int node, Other other, long lateMillis, long nowNanos) {
        other.readingsLate = lateMillis < WARN_MILLIS ? 0 : other.readingsLate + 1;
        if (other.readingsLate >= READINGS_NEEDED && nowNanos >= other.nextLagWarningNanos) {
            other.nextLagWarningNanos = nowNanos + LOG_LAG_AGAIN_NANOS;
            log.warn(
                    "This node lags: it reads the messages of node {} about {} s late, so its commands are slow."
                            + " Check the load of both nodes, and the network between them.",
                    node,
                    seconds(lateMillis));
        }
    }

    private static void reportLagOrClock(int node, Other other, long behindMillis, long nowNanos) {
        if (nowNanos >= other.nextLagWarningNanos) {
            other.nextLagWarningNanos = nowNanos + LOG_LAG_AGAIN_NANOS;
            log.warn(
                    "The messages of node {} still seem {} s old. This node lags if it is under load, or if the network"
                            + " is slow. Otherwise check the clock synchronisation (NTP) of both nodes.",
                    node,
                    seconds(behindMillis));
        }
    }

    private static void reportClock(int node, Other other, long aheadMillis, long nowNanos) {
        other.readingsApart = Math.abs(aheadMillis) < WARN_MILLIS ? 0 : other.readingsApart + 1;
        boolean apart = other.readingsApart >= (aheadMillis > 0 ? READINGS_NEEDED : READINGS_BEHIND_NEEDED);
        if (apart && (!other.reported || nowNanos - other.reportedNanos >= LOG_AGAIN_NANOS)) {
            other.reportedNanos = nowNanos;
            log.warn(
                    "The clock of node {} is {} s {} that of this node. Check the clock synchronisation (NTP) of both.",
                    node,
                    seconds(Math.abs(aheadMillis)),
                    aheadMillis > 0 ? "ahead of" : "behind");
        } else if (!apart && other.reported && other.readingsApart == 0) {
            log.info("The clock of node {} agrees with that of this node again.", node);
        }
        other.reported = apart || (other.reported && other.readingsApart > 0);
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f", millis / MILLIS_PER_SECOND);
    }
}
