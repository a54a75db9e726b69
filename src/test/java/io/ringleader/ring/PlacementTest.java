package io.ringleader.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests each rule of the walk around the ring by itself. A node's id is its number plus 1. */
class PlacementTest {
    private static final double NO_BOUND = 1_000;
    private static final int TOKENS = 128;

    @Test
    void aPartitionBelongsToTheNextTokenClockwise() {
        int[][] placed = place(6, Map.of(), 16, 3, TOKENS, NO_BOUND);
        for (int partition = 0; partition < placed.length; partition++) {
            int[] different = Arrays.stream(placed[partition]).distinct().toArray();
            assertThat(clockwise(partition, 6, TOKENS))
                    .as("the walk of partition %d", partition)
                    .startsWith(different);
        }
    }

    /** Each node has one token, and each partition needs all nodes. */
    @Test
    void aWalkContinuesAfterTheHighestToken() {
        long highest = IntStream.rangeClosed(1, 4)
                .mapToObj(id -> Placement.tokenPosition(id, 0))
                .max(Long::compareUnsigned)
                .orElseThrow();
        int[][] placed = place(4, Map.of(), 256, 4, 1, NO_BOUND);

        assertThat(Arrays.stream(placed).flatMapToInt(Arrays::stream).distinct())
                .doesNotContain(-1);
        int last = IntStream.range(0, placed.length)
                .filter(partition -> Long.compareUnsigned(Placement.partitionPosition(partition), highest) > 0)
                .findFirst()
                .orElseThrow();
        assertThat(placed[last]).as("the nodes of partition %d", last).isEqualTo(clockwise(last, 4, 1));
    }

    /** All nodes are in one zone, so the rule for zones does not separate the replicas. */
    @Test
    void theReplicasOfAPartitionAreOnDifferentNodes() {
        for (int[] nodes : place(4, Map.of(1, "a", 2, "a", 3, "a", 4, "a"), 16, 3, TOKENS, NO_BOUND)) {
            assertThat(nodes)
                    .as("all replicas")
                    .doesNotContain(-1)
                    .as("the nodes")
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void theReplicasOfAPartitionAreInDifferentZones() {
        Map<Integer, String> zones = Map.of(1, "a", 2, "a", 3, "b", 4, "b", 5, "c", 6, "c");
        for (int[] nodes : place(6, zones, 16, 3, TOKENS, NO_BOUND)) {
            assertThat(nodes).as("all replicas").doesNotContain(-1);
            assertThat(Arrays.stream(nodes).mapToObj(node -> zones.get(node + 1)))
                    .containsExactlyInAnyOrder("a", "b", "c");
        }
    }

    @Test
    void noNodeHoldsMoreThanItsBound() {
        for (int nodes = 4; nodes <= 8; nodes++) {
            int[] counts = new int[nodes];
            Arrays.stream(place(nodes, Map.of(), 2 * nodes, 3, TOKENS, 1))
                    .flatMapToInt(Arrays::stream)
                    .filter(node -> node >= 0)
                    .forEach(node -> counts[node]++);
            assertThat(Arrays.stream(counts).max().orElseThrow())
                    .as("the most of %s", Arrays.toString(counts))
                    .isLessThanOrEqualTo(6);
        }
    }

    @Test
    void theLastPartitionsGetAllReplicasWithoutSpareRoom() {
        for (int nodes = 4; nodes <= 8; nodes++) {
            for (int[] holders : place(nodes, Map.of(), 2 * nodes, 3, TOKENS, 1)) {
                assertThat(holders).doesNotContain(-1);
            }
        }
    }

    private static int[][] place(
            int nodes, Map<Integer, String> zones, int partitions, int replicas, int tokens, double loadFactor) {
        int[] ids = IntStream.rangeClosed(1, nodes).toArray();
        return new Placement(ids, new Zones(ids, zones, replicas), partitions, partitions, replicas, tokens, loadFactor)
                .placed;
    }

    /** Returns the nodes by the clockwise distance from the partition to their nearest token. */
    private static int[] clockwise(int partition, int nodes, int tokens) {
        long position = Placement.partitionPosition(partition);
        return IntStream.range(0, nodes * tokens)
                .boxed()
                .sorted(Comparator.comparing(
                        token -> Placement.tokenPosition(token / tokens + 1, token % tokens) - position,
                        Long::compareUnsigned))
                .mapToInt(token -> token / tokens)
                .distinct()
                .toArray();
    }
}
