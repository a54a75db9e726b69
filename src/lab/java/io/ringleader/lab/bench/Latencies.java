package io.ringleader.lab.bench;

import org.HdrHistogram.Histogram;

/**
 * How long operations took, from the time at which a request was due until its answer was read. Refusals and wrong
 * answers are left out.
 *
 * @param count number of these operations
 * @param perSecond operations per second that were answered during the measurement
 * @param p50Nanos the median: half of the operations took at most this long
 */
public record Latencies(
        long count,
        double perSecond,
        double meanNanos,
        long p50Nanos,
        long p90Nanos,
        long p99Nanos,
        long p999Nanos,
        long maxNanos) {
    static Latencies of(Histogram histogram, long answeredInTime, double seconds) {
        return new Latencies(
                histogram.getTotalCount(),
                answeredInTime / seconds,
                histogram.getMean(),
                histogram.getValueAtPercentile(50),
                histogram.getValueAtPercentile(90),
                histogram.getValueAtPercentile(99),
                histogram.getValueAtPercentile(99.9),
                histogram.getMaxValue());
    }
}
