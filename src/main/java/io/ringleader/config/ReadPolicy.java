package io.ringleader.config;

import java.util.Locale;

/**
 * How a replica makes sure that its data is not old before it answers a read.
 *
 * @param clockDriftMaxPercent by how many percent the clock of one node may run faster than the clock of another node.
 *     Leases are safe only if all clocks keep within this limit
 */
public record ReadPolicy(Mode mode, int clockDriftMaxPercent) {
    /** The values of {@code cluster.reads}. */
    public enum Mode {
        /** The leader asks a majority. */
        INDEX,
        /** The leader relies on a lease. */
        LEASE,
        /** Each replica with readers relies on a read lease, and writes wait for these replicas. */
        LOCAL;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The leader asks a majority, and relies on no clock. */
    public static final ReadPolicy INDEX = new ReadPolicy(Mode.INDEX, (int) Schema.CLOCK_DRIFT.fallback());

    public boolean reliesOnClocks() {
        return mode != Mode.INDEX;
    }

    /** Returns how long the holder of a read lease uses it, or 0 without read leases. */
    public long readLeaseMillis(Timeouts timeouts) {
        return mode == Mode.LOCAL ? timeouts.electionTimeoutMinMillis() * 2 / 5 : 0;
    }

    /**
     * Returns how long the lease of a leader lasts, or 0. After a heartbeat, the other nodes do not vote for a new
     * leader until the shortest election timeout has passed. The lease must end before they may vote, even if their
     * clocks run faster than the clock of the leader. Suppose the clock of a follower runs 10 % faster: when the
     * follower has measured 500 ms, the leader has measured only 454 ms. So the lease must not last longer than 454 ms.
     */
    public long leaseMillis(Timeouts timeouts) {
        return mode == Mode.LEASE ? timeouts.electionTimeoutMinMillis() * 100 / (100 + clockDriftMaxPercent) : 0;
    }
}
