package io.ringleader.lab.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;

/**
 * A cold start with wrong clocks: the power of all machines comes back while their wall clocks are hours apart. The
 * nodes start in any order, and the first node may be alone for some seconds. Later, an operator corrects some of the
 * clocks.
 */
final class ColdStart {
    private static final int APART_MILLIS = 5 * 3_600_000;
    private static final List<Integer> PAUSES_MILLIS = List.of(0, 100, 1_500, 4_000);
    private static final int CORRECTED_MILLIS = 10_000;

    private final SimCluster cluster;
    private final Random random;

    ColdStart(SimCluster cluster) {
        this.cluster = cluster;
        random = cluster.world().random();
    }

    void setClocksApart() {
        for (int node : cluster.nodes()) {
            long offsetMillis = random.nextInt(2 * APART_MILLIS) - APART_MILLIS;
            cluster.note("the clock of " + node + " is off by " + offsetMillis + " ms");
            cluster.skew(node, offsetMillis);
            if (random.nextBoolean()) {
                cluster.world().after(random.nextInt(CORRECTED_MILLIS), () -> cluster.skew(node, 0));
            }
        }
    }

    void startInAnyOrder(IntConsumer start) {
        List<Integer> nodes = new ArrayList<>(cluster.nodes());
        Collections.shuffle(nodes, random);
        for (int node : nodes) {
            start.accept(node);
            cluster.runMillis(PAUSES_MILLIS.get(random.nextInt(PAUSES_MILLIS.size())));
        }
    }
}
