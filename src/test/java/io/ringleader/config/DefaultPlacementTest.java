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
 * Computes the table of docs/configuration.md: how evenly partitions are spread over 3 to 12 nodes, and how many
 * replicas move when a node is added.
 */
class DefaultPlacementTest {
    private static final int NODES_MIN = 3;
    private static final int NODES_MAX = 12;
    private static final int REPLICAS = 3;

    private static Ring ring(int nodes, int partitions, double loadFactor, Layout layout) {
        Map<Integer, String> zoneOf = IntStream.rangeClosed(1, nodes)
                .boxed()
                .collect(Collectors.toMap(Function.identity(), node -> "zone" + node));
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

    private static double worst(int partitions, double loadFactor, Layout layout, ToDoubleFunction<Ring> measure) {
        return IntStream.rangeClosed(NODES_MIN, NODES_MAX)
                .mapToDouble(nodes -> measure.applyAsDouble(ring(nodes, partitions, loadFactor, layout)))
                .max()
                .orElseThrow();
    }

    private static String row(int partitions, double loadFactor, Layout layout) {
        double worstMoved = IntStream.range(NODES_MIN, NODES_MAX)
                .mapToDouble(nodes -> moved(
                        ring(nodes, partitions, loadFactor, layout), ring(nodes + 1, partitions, loadFactor, layout)))
                .max()
                .orElseThrow();
        return String.format(
                Locale.ROOT,
                "| %d | %.1f | %s | %.2f | %.2f | %.2f |%n",
                partitions,
                loadFactor,
                layout.word(),
                worst(partitions, loadFactor, layout, Ring::replicaImbalance),
                worst(partitions, loadFactor, layout, Ring::leadershipImbalance),
                worstMoved);
    }

    @Test
    void theDocumentsTellHowEvenlyPartitionsLie() throws IOException {
        double usual = Schema.LOAD_FACTOR.fallback();
        StringBuilder table = new StringBuilder();
        for (int partitions : new int[] {ClusterConfig.DEFAULT_PARTITIONS, 64, 256}) {
            table.append(row(partitions, usual, Layout.SPREAD));
        }
        table.append(row(64, 1, Layout.SPREAD));
        table.append(row(64, usual, Layout.COPYSETS));
        assertThat(Files.readString(Path.of("docs", "configuration.md"))).contains(table);
    }
}
