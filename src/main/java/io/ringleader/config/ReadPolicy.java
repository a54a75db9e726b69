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
    public static final ReadPolicy INDEX = of(Settings.NONE);

    public static ReadPolicy of(Settings settings) {
        return new ReadPolicy(
                Mode.valueOf(settings.get(Schema.READS).toUpperCase(Locale.ROOT)),
                settings.get(Schema.CLOCK_DRIFT).intValue());
    }

    public boolean reliesOnClocks() {
        return mode != Mode.INDEX;
    }
}
