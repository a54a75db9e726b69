package io.ringleader.lab.sim.workload;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Floods a cache with pages that nobody reads, while clients keep reading a few popular pages. The popular pages must
 * stay, and the cache must stay nearly full.
 */
public record PopularPages(SimCluster cluster, Random random) {
    private static final int POPULAR = 16;
    /** A leader chooses its victims from a sample, so it may evict a popular page now and then. */
    private static final int MISSES_MAX = POPULAR / 4;
    /** So many pages fill the memory of a node. */
    private static final int PAGES = 512;

    private static final int ROUNDS = 24;
    private static final long PAUSE_MILLIS = 50;
    private static final int FULL_PERCENT = 85;

    /** The pages of the flood are one and a half times as many as the cluster can hold. */
    public void run() {
        long memoryBytes = cluster.config().limits().memoryBytes();
        String value = "7".repeat((int) (memoryBytes / PAGES));
        int pagesOfRound = PAGES * cluster.nodes().size() / cluster.ring().replicas() * 3 / 2 / ROUNDS;
        TextClient writer = cluster.client(cluster.anyServer(random));
        TextClient reader = cluster.client(cluster.anyServer(random));
        List<String> popular = IntStream.range(0, POPULAR)
                .mapToObj(page -> Caches.PREFIX + "popular" + page)
                .toList();
        popular.forEach(key -> writer.send(TextClient.set(key, 0, value), answer -> {}));
        Set<String> missed = new TreeSet<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int page = 0; page < pagesOfRound; page++) {
                writer.send(TextClient.set(Caches.PREFIX + round + "." + page, 0, value), answer -> {});
            }
            writer.ask("mn");
            popular.forEach(key -> reader.send("get " + key, answer -> {
                if (answer.equals("END")) {
                    missed.add(key);
                }
            }));
            reader.ask("mn");
            cluster.runMillis(PAUSE_MILLIS);
        }
        writer.close();
        reader.close();
        long mostBytes = cluster.nodes().stream()
                .mapToLong(node -> cluster.probe(node).storedBytes())
                .max()
                .orElseThrow();
        if (missed.size() > MISSES_MAX) {
            cluster.reportTiming("Popular pages are evicted", missed.toString());
        } else if (mostBytes < memoryBytes / 100 * FULL_PERCENT) {
            cluster.reportTiming(
                    "A cache does not stay full",
                    "no node has more than " + mostBytes + " of " + memoryBytes + " bytes");
        }
    }
}
