package io.ringleader.lab.sim.workload;

import static io.ringleader.lab.sim.Draws.pick;

import io.ringleader.lab.sim.MachineClock.WallTimes;
import java.util.Random;

/**
 * The exptime of a command, and the time to live that the manual promises for it.
 *
 * @param datesFrom the lowest number that is a Unix time for this command
 */
record Exptime(long number, long datesFrom) {
    /** The rule of memcached: over 30 days is a Unix time. */
    static final long MEMCACHED_DATES_FROM = 2_592_001;

    static final long LATE_DATES_FROM = 1_000_000_000;

    private static final long DAY_SECONDS = 86_400;

    /** Gateway and leader both round a Unix time up to whole seconds. */
    private static final double ROUNDING_MILLIS = 3_000;

    enum Kind {
        NONE,
        SECONDS,
        NEGATIVE,
        /** A duration for some commands, and a date before 2002 for other commands. */
        OVER_30_DAYS,
        PAST_DATE,
        NEAR_DATE,
        FAR_DATE,
        /** A date after January 2038, which memcached would cut. */
        BEYOND_32_BITS;

        /** @param nowSeconds the Unix time by the clock of the client */
        long draw(Random random, long nowSeconds) {
            return switch (this) {
                case NONE -> 0;
                case SECONDS -> pick(random, 1, 2, 4, 8, 60, 3_600, 7_200, 86_400, 2_592_000);
                case NEGATIVE -> pick(random, -1, -100, Integer.MIN_VALUE);
                case OVER_30_DAYS -> pick(random, MEMCACHED_DATES_FROM, 90 * DAY_SECONDS, LATE_DATES_FROM - 1);
                case PAST_DATE -> pick(random, LATE_DATES_FROM, nowSeconds - DAY_SECONDS, nowSeconds - 10, nowSeconds);
                case NEAR_DATE -> nowSeconds + pick(random, 2L, 5L, 100L, DAY_SECONDS, 30 * DAY_SECONDS);
                case FAR_DATE -> nowSeconds + pick(random, 31L, 90L, 3_650L) * DAY_SECONDS;
                case BEYOND_32_BITS -> pick(random, 1L << 31, 36_500 * DAY_SECONDS, (1L << 32) + 60, 250_000_000_000L);
            };
        }
    }

    /**
     * Returns the shortest right time to live. A Unix time counts by the wall clock of the gateway, and by no other clock.
     *
     * @param wall what that clock has shown while the command was in flight
     */
    double shortestMillis(WallTimes wall) {
        return millis(wall.highestMillis());
    }

    double longestMillis(WallTimes wall) {
        return millis(wall.lowestMillis() - ROUNDING_MILLIS);
    }

    /** Returns whether this may have been a date over a year ago, which a transaction in one request refuses. */
    boolean mayBeLongPast(WallTimes wall) {
        return number >= datesFrom && shortestMillis(wall) < -365 * DAY_SECONDS * 1_000;
    }

    private double millis(double wallMillis) {
        if (number == 0) {
            return Double.POSITIVE_INFINITY;
        }
        return number * 1_000.0 - (number >= datesFrom ? wallMillis : 0);
    }
}
