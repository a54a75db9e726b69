package io.ringleader.gateway;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A histogram of durations. Adding a duration allocates nothing. This class is not thread-safe: other loops get copies.
 */
public final class DurationHistogram {
    /** Upper bounds of the buckets, in nanoseconds; the last bucket has no bound. */
    private static final long[] BOUNDS_NANOS = {
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        5_000_000,
        10_000_000,
        25_000_000,
        50_000_000,
        100_000_000,
        250_000_000,
        500_000_000,
        1_000_000_000,
        2_500_000_000L,
        5_000_000_000L,
        10_000_000_000L
    };

    /** Upper bounds of the buckets in seconds, the same for all histograms. */
    public static final List<Double> BOUNDS_SECONDS =
            Arrays.stream(BOUNDS_NANOS).mapToObj(nanos -> nanos / 1e9).toList();

    public static final int BUCKETS = BOUNDS_NANOS.length + 1;

    /**
     * @param counts the number of durations in each bucket: one bucket for each of {@link #BOUNDS_SECONDS}, and one for
     *     all longer durations. Each duration is in one bucket only
     */
    public record Histogram(List<Long> counts, double sumSeconds) {
        public long total() {
            return counts.stream().mapToLong(Long::longValue).sum();
        }

        /** Returns the durations that were added after the earlier copy. */
        public Histogram since(Histogram earlier) {
            return new Histogram(
                    IntStream.range(0, BUCKETS)
                            .mapToObj(bucket -> counts.get(bucket) - earlier.counts.get(bucket))
                            .toList(),
                    sumSeconds - earlier.sumSeconds);
        }
    }

    private final long[] counts = new long[BUCKETS];
    private long sumNanos;

    public void add(long nanos) {
        int bucket = 0;
        while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
            bucket++;
        }
        counts[bucket]++;
        sumNanos += nanos;
    }

    public void addAll(Histogram other) {
        Arrays.setAll(counts, bucket -> counts[bucket] + other.counts.get(bucket));
        sumNanos += Math.round(other.sumSeconds * 1e9);
    }

    public Histogram copy() {
        return new Histogram(Arrays.stream(counts).boxed().toList(), sumNanos / 1e9);
    }
}
