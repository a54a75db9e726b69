package io.ringleader.store.command;

/**
 * Converts the Unix times in commands into durations, because the time of a partition does not follow any wall clock.
 * Suppose the sender's clock shows 12:00 and an item is to expire at 12:10: then the item lives for 10 minutes.
 *
 * @param senderMillis the wall clock of the node that sends the command
 * @param partitionMillis the time of the partition
 */
public record UnixTimes(long senderMillis, long partitionMillis) {
    /** The largest exptime that is a duration: 30 days. A larger exptime is a point in time. */
    public static final long MAX_RELATIVE_SECONDS = 60 * 60 * 24 * 30;

    /** The exptime of a transaction's name is a duration below this number, which is a date in 2001. */
    private static final long NAME_DATES_FROM = 1_000_000_000;

    private static final long MILLIS_PER_SECOND = 1_000;

    /**
     * Returns -1 for a Unix time in the past, and a duration for a Unix time within the next 30 days. Returns any other
     * exptime unchanged.
     *
     * @param exptime see {@link CommandWriter}
     */
    public static long toDuration(long exptime, long wallMillis) {
        long leftSeconds = exptime - wallMillis / MILLIS_PER_SECOND;
        if (exptime <= MAX_RELATIVE_SECONDS || leftSeconds > MAX_RELATIVE_SECONDS) {
            return exptime;
        }
        return leftSeconds <= 0 ? -1 : leftSeconds;
    }

    /** Suppose a name must last for 90 days: as a date in 1970, it would expire at once, and its transaction could be repeated. */
    long ofNameToPartition(long exptime) {
        boolean isLongDuration = exptime > MAX_RELATIVE_SECONDS && exptime < NAME_DATES_FROM;
        return isLongDuration ? exptime + 1 + partitionMillis / MILLIS_PER_SECOND : toPartition(exptime);
    }

    /** @param exptime see {@link CommandWriter} */
    long toPartition(long exptime) {
        long duration = toDuration(exptime, senderMillis);
        // An exptime of more than 30 days is taken as a point in time, not as a duration. So if more than 30 days are
        // left, return the partition's time at which the item expires.
        return duration <= MAX_RELATIVE_SECONDS
                ? duration
                : exptime - senderMillis / MILLIS_PER_SECOND + 1 + partitionMillis / MILLIS_PER_SECOND;
    }
}
