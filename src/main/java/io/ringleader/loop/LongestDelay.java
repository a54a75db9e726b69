package io.ringleader.loop;

/**
 * Remembers the longest delay of a loop for at least a minute and at most two, so that monitoring does not miss it.
 * Only the loop adds delays. Any thread may read.
 */
final class LongestDelay {
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private record Peaks(long minute, long nanos, long nanosOfMinuteBefore) {
        long in(long wanted) {
            return wanted == minute ? nanos : wanted == minute - 1 ? nanosOfMinuteBefore : 0;
        }
    }

    private volatile Peaks peaks = new Peaks(0, 0, 0);

    void add(long delayNanos, long nowNanos) {
        long minute = Math.floorDiv(nowNanos, MINUTE_NANOS);
        if (delayNanos > peaks.in(minute)) {
            peaks = new Peaks(minute, delayNanos, peaks.in(minute - 1));
        }
    }

    long nanosAt(long nowNanos) {
        long minute = Math.floorDiv(nowNanos, MINUTE_NANOS);
        Peaks known = peaks;
        return Math.max(known.in(minute), known.in(minute - 1));
    }
}
