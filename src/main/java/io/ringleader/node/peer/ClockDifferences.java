package io.ringleader.node.peer;

import io.ringleader.loop.Clock;
import io.ringleader.node.apply.PartitionTimes;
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
 */
public final class ClockDifferences {
    private static final Logger log = LoggerFactory.getLogger(ClockDifferences.class);
    static final long WARN_MILLIS = 1_000;
    /**
     * A warning is logged only if the clocks differ in this many messages in a row. A single difference may only mean
     * that the message was late.
     */
    private static final int READINGS_NEEDED = 3;

    private static final long LOG_AGAIN_NANOS = 600_000_000_000L;
    private static final double MILLIS_PER_SECOND = 1_000;

    private static final class Other {
        int readingsApart;
        boolean reported;
        long reportedNanos;
    }

    private final Clock clock;
    private final Map<Integer, Other> others = new TreeMap<>();

    public ClockDifferences(Clock clock) {
        this.clock = clock;
    }

    /** Called when another node has sent the time on its wall clock. */
    void read(int node, long wallMillis) {
        Other other = others.computeIfAbsent(node, any -> new Other());
        long aheadMillis = wallMillis - clock.wallMillis();
        long nowNanos = clock.monotonicNanos();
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
