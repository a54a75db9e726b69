package io.ringleader.gateway;

import io.ringleader.loop.Clock;

/** How long a replica delays its answer to a command for a locked key, and the times that a router derives from this delay. */
public final class LockDelays {
    /** The delay if the key stays locked. It is much shorter than the time after which a router repeats a batch. */
    public static final long HELD_NANOS = 50 * Clock.NANOS_PER_MILLI;

    /** A replica checks at this interval whether a delay is over. */
    public static final long CHECK_NANOS = HELD_NANOS / 5;

    /** If a router has watched a lock for this time, the lock has probably outlasted a whole delay. */
    public static final long STUCK_NANOS = HELD_NANOS * 4 / 5;

    /** A router remembers for this time at which key its batch has stopped. */
    public static final long REMEMBERED_NANOS = 1_000 * Clock.NANOS_PER_MILLI;

    /** A replica assumes for this time that the router still remembers a stop. */
    public static final long KNOWN_NANOS = REMEMBERED_NANOS / 2;

    private LockDelays() {}
}
