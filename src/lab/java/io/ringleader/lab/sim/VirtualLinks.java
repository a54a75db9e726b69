package io.ringleader.lab.sim;

import io.ringleader.lab.trace.TraceEvent.LinkState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The state of every link of a {@link VirtualWorld}, separately for each direction. */
final class VirtualLinks {
    /** Is notified when one direction of a link is cut, mended after a cut, or clogged. */
    interface Watcher {
        /** @param untilNanos the time at which a clogged link delivers packets again; 0 if the link is not clogged */
        void linkChanged(String from, String to, LinkState state, long untilNanos);
    }

    static final class Link {
        boolean isCut;
        long clogUntilNanos;
        /** Each packet takes this much longer than the latency of the world. */
        long delayNanos;

        /** The bandwidth that all connections share; 0 for no limit. */
        long bitsPerSecond;
        /** When the link has sent all packets that it has accepted, as a time of {@link VirtualWorld#elapsedNanos}. */
        long busyUntilNanos;
        /** All bytes that the link has accepted. */
        long bytes;

        int packetMaxBytes = Integer.MAX_VALUE;
        /** Whether a firewall resets and refuses all connections, although both processes run. */
        boolean rejects;

        /** Accepts a packet. Returns how long the link needs for the earlier packets and for this packet. */
        long transmit(int packetBytes, long nowNanos) {
            bytes += packetBytes;
            if (bitsPerSecond == 0) {
                return 0;
            }
            long ownNanos = TimeUnit.SECONDS.toNanos(Byte.SIZE) * packetBytes / bitsPerSecond;
            busyUntilNanos = Math.max(busyUntilNanos, nowNanos) + ownNanos;
            return busyUntilNanos - nowNanos;
        }
    }

    private final Map<String, Map<String, Link>> links = new LinkedHashMap<>();
    Watcher watcher = (from, to, state, untilNanos) -> {};

    Link of(String from, String to) {
        return links.computeIfAbsent(from, _ -> new LinkedHashMap<>()).computeIfAbsent(to, _ -> new Link());
    }

    void setCut(String from, String to, boolean isCut) {
        if (of(from, to).isCut != isCut) {
            of(from, to).isCut = isCut;
            watcher.linkChanged(from, to, isCut ? LinkState.CUT : LinkState.MENDED, 0);
        }
    }

    void mendAll() {
        links.forEach((from, targets) -> targets.forEach((to, link) -> {
            setCut(from, to, false);
            link.clogUntilNanos = 0;
            link.rejects = false;
        }));
    }

    /** Delays all packets from the first host to the second host until this time. */
    void clog(String from, String to, long untilNanos) {
        of(from, to).clogUntilNanos = untilNanos;
        watcher.linkChanged(from, to, LinkState.CLOGGED, untilNanos);
    }
}
