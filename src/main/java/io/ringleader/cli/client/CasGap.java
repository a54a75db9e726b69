package io.ringleader.cli.client;

import java.util.random.RandomGenerator;

/**
 * Chooses the cas ids of a cluster that continues from an earlier state, after {@code restore} or {@code recover}.
 * Clients may still hold the ids of later writes, so the cluster must never give these ids again.
 */
public final class CasGap {
    /**
     * Each write raises the cas ids of its partition by the number of partitions. Suppose a cluster has 1,024
     * partitions, and clients write 50,000 times a second to one of them: it needs eight months to cross this gap.
     */
    private static final long MIN = 1L << 50;

    private CasGap() {}

    /** The result is random, so that two clusters that continue from the same state have different cas ids. */
    public static long above(long lastCas, RandomGenerator random) {
        return lastCas + MIN + random.nextLong(MIN);
    }
}
