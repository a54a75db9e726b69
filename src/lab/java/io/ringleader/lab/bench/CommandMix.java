package io.ringleader.lab.bench;

import java.util.List;

/**
 * Random commands that follow the statistics of a cache. Reads and writes prefer the same keys. Each {@code cas} has a
 * wrong cas id, and so changes nothing.
 *
 * @param prefix the beginning of all keys
 * @param zipf the r-th most popular key is used in proportion to 1 / r^zipf. It must not be 1
 * @param reads {@code get} and {@code gets}. A read is a random element, so frequent commands appear several times
 * @param writes the same for {@code set}, {@code add}, {@code cas}, {@code prepend}, {@code incr} and {@code delete}
 */
public record CommandMix(
        String prefix, int keyBytes, int ttlSeconds, double zipf, List<String> reads, List<String> writes)
        implements Workload {

    public double getRatio() {
        return (double) reads.size() / (reads.size() + writes.size());
    }
}
