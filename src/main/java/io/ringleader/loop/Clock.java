package io.ringleader.loop;

import java.util.Optional;

/**
 * The time that a node sees: real in production, simulated in tests. Any thread may call it.
 *
 * <p>There are two clocks. The monotonic clock measures how long something took, and drives every timeout. It never
 * goes back, and it counts from an arbitrary moment. The wall clock shows the time to people. It also decides when an
 * item expires, if the client has given the expiry as a Unix time. The wall clock may jump forward or back, so safety
 * must not depend on it.
 */
public interface Clock {
    long NANOS_PER_MILLI = 1_000_000L;

    /** Nanoseconds since an arbitrary origin, never decreasing. */
    long monotonicNanos();

    /**
     * Names the origin of the monotonic clock, in one line; empty if it is unknown. Two processes can compare their
     * readings only if their origins have the same name.
     */
    default Optional<String> monotonicOrigin() {
        return Optional.empty();
    }

    /** Milliseconds since the Unix epoch, as this machine believes. */
    long wallMillis();
}
