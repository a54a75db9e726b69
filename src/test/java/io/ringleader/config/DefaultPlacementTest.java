package io.ringleader.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.ring.Layout;
import io.ringleader.ring.Ring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Prints how evenly partitions are spread over 3 to 12 nodes, and how many replicas move when a node is added. The
 * defaults were chosen from this table.
 */
class DefaultPlacementTest {
    private static final int NODES_MIN = 3;
    private static final int NODES_MAX = 12;
    private static final int REPLICAS = 3;
    private static final int ZONES = 3;

    private static Ring ring(int nodes, int zones, int partitions, double loadFactor, Layout layout) {
        Map<Integer, String> zoneOf = IntStream.rangeClosed(1, nodes)
                .boxed()
                .collect(Collectors.toMap(Function.identity(), node -> "zone" + node % zones));
        return Ring.build(
                IntStream.rangeClosed(1, nodes).boxed().toList(),
                zoneOf,
                partitions,
                REPLICAS,
                128,
                loadFactor,
                layout);
    }

    /** The number of replicas that are copied when a node is added, divided by the fair share of this node. */
    private static double moved(Ring before, Ring after) {
        long moved = IntStream.range(0, before.partitions())
                .mapToLong(partition -> after.replicas(partition).stream()
                        .filter(node -> !before.replicas(partition).contains(node))
                        .count())
                .sum();
        return (double) moved * after.nodes().size() / (before.partitions() * REPLICAS);
    }

    private static double worst(
            int partitions, double loadFactor, Layout layout, int zones, ToDoubleFunction<Ring> measure) {
        return IntStream.rangeClosed(NODES_MIN, NODES_MAX)
                .mapToDouble(nodes ->
                        measure.applyAsDouble(ring(nodes, Math.min(nodes, zones), partitions, loadFactor, layout)))
                .max()
                .orElseThrow();
    }

    private static String row(int partitions, double loadFactor, Layout layout) {
        double worstMoved = IntStream.range(NODES_MIN, NODES_MAX)
                .mapToDouble(nodes -> moved(
                        ring(nodes, nodes, partitions, loadFactor, layout),
                        ring(nodes + 1, nodes + 1, partitions, loadFactor, layout)))
                .max()
                .orElseThrow();
        return String.format(
                Locale.ROOT,
                "| %d | %s | %.2f | %.2f | %.2f | %.2f |%n",
                partitions,
                layout == Layout.SPREAD ? loadFactor : layout.word(),
                worst(partitions, loadFactor, layout, NODES_MAX, Ring::replicaImbalance),
                worst(partitions, loadFactor, layout, ZONES, Ring::replicaImbalance),
                worst(partitions, loadFactor, layout, NODES_MAX, Ring::leadershipImbalance),
                worstMoved);
    }

    @Test
    void theDocumentsTellHowEvenlyPartitionsLie() throws IOException {
        StringBuilder table = new StringBuilder();
        for (double loadFactor : new double[] {1.05, Schema.LOAD_FACTOR, 1.25, 1.5}) {
            table.append(row(ClusterConfig.DEFAULT_PARTITIONS, loadFactor, Layout.SPREAD));
        }
        for (int partitions : new int[] {8, 32, 64, 128, 256}) {
            table.append(row(partitions, Schema.LOAD_FACTOR, Layout.SPREAD));
        }
        for (int partitions : new int[] {16, 64, 256}) {
            table.append(row(partitions, Schema.LOAD_FACTOR, Layout.COPYSETS));
        }
        assertThat(Files.readString(Path.of("docs", "configuration.md"))).contains(table);
    }
}
