package io.ringleader.lab.faults.failover;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * All operations of one client, with their beginning and end in nanoseconds of {@link System#nanoTime}, and their
 * outcome. Any thread may use this class.
 */
final class Samples {
    record Sample(long startNanos, long endNanos, Outcome outcome) {
        long nanos() {
            return endNanos - startNanos;
        }
    }

    private final List<Sample> samples = new ArrayList<>();

    synchronized void add(long startNanos, Outcome outcome) {
        samples.add(new Sample(startNanos, System.nanoTime(), outcome));
    }

    /** The operations that began and ended in this period. */
    List<Sample> between(long fromNanos, long toNanos) {
        return endedBetween(fromNanos, toNanos).stream()
                .filter(sample -> sample.startNanos - fromNanos >= 0)
                .toList();
    }

    /** The operations that ended in this period. */
    synchronized List<Sample> endedBetween(long fromNanos, long toNanos) {
        return samples.stream()
                .filter(sample -> sample.endNanos - fromNanos >= 0 && sample.endNanos - toNanos < 0)
                .toList();
    }

    /** The longest time without a successful answer in this period. */
    long longestGapNanos(long fromNanos, long toNanos) {
        long last = fromNanos;
        long longest = 0;
        for (Sample sample : endedBetween(fromNanos, toNanos)) {
            if (sample.outcome == Outcome.DONE) {
                longest = Math.max(longest, sample.endNanos - last);
                last = sample.endNanos;
            }
        }
        return Math.max(longest, toNanos - last);
    }

    /**
     * The lowest value that is not exceeded by this share of the values, or 0 if there are none.
     *
     * @param share 0.5 for the median, 1 for the maximum
     */
    static long percentile(long[] values, double share) {
        if (values.length == 0) {
            return 0;
        }
        long[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[Math.max(0, (int) Math.ceil(share * sorted.length) - 1)];
    }
}
