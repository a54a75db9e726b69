package io.ringleader.node.peer;

import io.ringleader.loop.Clock;
import io.ringleader.node.apply.PartitionTimes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the wall clock of this machine with the wall clocks of the other nodes, and logs a warning if they differ.
 * Usually a wrong wall clock does no harm, because {@link PartitionTimes} do not depend on it. But a client may send
 * the Unix time at which an item is to expire. How long the item lives is then computed with the wall clock of the node
 * to which the client is connected. If this clock is wrong, the item expires too early or too late.
 *
 * <p>While the cluster has nodes of release 0.1.0, this class also follows their clock.
 */
public final class ClockDifferences {
    /**
     * The clocks of a node, as it sends them to the other nodes.
     *
     * @param stampMillis the time with which a node of release 0.1.0 stamps all its entries; not used if the node is
     *     newer
     * @param isOlderNode whether the node is of release 0.1.0. Newer nodes have a separate time for each partition
     */
    public record Reading(long stampMillis, long wallMillis, boolean isOlderNode) {}

    private static final Logger log = LoggerFactory.getLogger(ClockDifferences.class);
    static final long WARN_MILLIS = 1_000;
    /**
     * A warning is logged only if the clocks differ in this many messages in a row. A single difference may only mean
     * that the message was late.
     */
    private static final int READINGS_NEEDED = 3;

    private static final long LOG_AGAIN_NANOS = 600_000_000_000L;
    private static final double MILLIS_PER_SECOND = 1_000;

    /** Each node sends its clocks every second. After this long without them, the node is probably down. */
    private static final long SILENT_MILLIS = 5_000;

    private static final class Other {
        Reading last;
        /** The monotonic clock of this node when {@link #last} arrived. */
        long arrivedMillis;

        int readingsApart;
        boolean reported;
        long reportedNanos;
    }

    private final Clock clock;
    private final PartitionTimes times;
    private final Map<Integer, Other> others = new TreeMap<>();
    private boolean hasOlderNodes;

    public ClockDifferences(Clock clock, PartitionTimes times) {
        this.clock = clock;
        this.times = times;
    }

    public Reading own() {
        return new Reading(clock.wallMillis(), clock.wallMillis(), false);
    }

    public void read(int node, Reading reading) {
        Other other = others.computeIfAbsent(node, any -> new Other());
        other.last = reading;
        other.arrivedMillis = monotonicMillis();
        followOlderNodes();
        compare(node, other, reading.wallMillis() - clock.wallMillis(), clock.monotonicNanos());
    }

    /** Sets whether the cluster has nodes of release 0.1.0, even if they are down. Called at least once a second. */
    public void setOlderNodes(boolean any) {
        hasOlderNodes = any;
        followOlderNodes();
    }

    private long monotonicMillis() {
        return clock.monotonicNanos() / Clock.NANOS_PER_MILLI;
    }

    /**
     * While all nodes of release 0.1.0 are down, this node uses the time that such a node takes when it returns: the
     * median of the wall clocks, or the earlier one of the two in the middle. Otherwise the time would jump forward at
     * the return, and locks would end early.
     */
    private void followOlderNodes() {
        long nowMillis = monotonicMillis();
        OptionalLong olderMillis = OptionalLong.empty();
        List<Long> walls = new ArrayList<>(List.of(clock.wallMillis()));
        for (Other other : others.values()) {
            long ageMillis = nowMillis - other.arrivedMillis;
            if (ageMillis < SILENT_MILLIS) {
                walls.add(other.last.wallMillis() + ageMillis);
                olderMillis =
                        other.last.isOlderNode() ? OptionalLong.of(other.last.stampMillis() + ageMillis) : olderMillis;
            }
        }
        if (olderMillis.isEmpty() && hasOlderNodes) {
            Collections.sort(walls);
            olderMillis = OptionalLong.of(walls.get((walls.size() - 1) / 2));
        }
        times.setOlderTime(olderMillis);
    }

    private void compare(int node, Other other, long aheadMillis, long nowNanos) {
        other.readingsApart = Math.abs(aheadMillis) < WARN_MILLIS ? 0 : other.readingsApart + 1;
        boolean apart = other.readingsApart >= READINGS_NEEDED;
        if (apart && (!other.reported || nowNanos - other.reportedNanos >= LOG_AGAIN_NANOS)) {
            other.reportedNanos = nowNanos;
            log.warn(
                    "The clock of node {} is {} s {} that of this node. Check the clock synchronisation (NTP) of both.",
                    node,
                    String.format(Locale.ROOT, "%.1f", Math.abs(aheadMillis) / MILLIS_PER_SECOND),
                    aheadMillis > 0 ? "ahead of" : "behind");
        } else if (!apart && other.reported && other.readingsApart == 0) {
            log.info("The clock of node {} agrees with that of this node again.", node);
        }
        other.reported = apart || (other.reported && other.readingsApart > 0);
    }
}
