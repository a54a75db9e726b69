package io.ringleader.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.ring.ZonesPropertyTest.Input;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** What only copysets promise. {@link ZonesPropertyTest} checks the zones of both layouts. */
class CopysetsPropertyTest {
    private static Ring ring(int nodes, int zones, int partitions, int replicas) {
        List<Integer> ids = IntStream.rangeClosed(1, nodes).boxed().toList();
        Map<Integer, String> zoneOf =
                ids.stream().collect(Collectors.toMap(Function.identity(), node -> "zone " + node % zones));
        return Ring.build(ids, zoneOf, partitions, replicas, 128, 1.1, Layout.COPYSETS);
    }

    private static List<Set<Integer>> holders(Ring ring) {
        return IntStream.range(0, ring.partitions())
                .mapToObj(partition -> Set.copyOf(ring.replicas(partition)))
                .toList();
    }

    @Property(tries = 200)
    void thereAreAtMostAsManyCopysetsAsNodes(@ForAll("inputs") Input input) {
        assertThat(Set.copyOf(holders(input.build())))
                .hasSizeLessThanOrEqualTo(input.nodeIds().size());
    }

    @Property(tries = 100)
    void nodesFormSeparateSetsIfTheirNumberIsAMultipleOfTheReplicas(
            @ForAll @IntRange(min = 1, max = 6) int sets,
            @ForAll @IntRange(min = 1, max = 5) int replicas,
            @ForAll boolean hasZones,
            @ForAll @IntRange(min = 6, max = 100) int partitions) {
        int nodes = sets * replicas;
        Ring ring = ring(nodes, hasZones ? replicas : nodes, partitions, replicas);
        assertThat(Set.copyOf(holders(ring)).stream().flatMap(Set::stream))
                .containsExactlyInAnyOrderElementsOf(ring.nodes());
    }

    @Property(tries = 200)
    void noNodeHoldsOrLeadsMoreThanItsFairShareRoundedUp(
            @ForAll @IntRange(min = 5, max = 30) int nodes,
            @ForAll @IntRange(min = 1, max = 5) int replicas,
            @ForAll @IntRange(min = 1, max = 200) int partitions) {
        Ring ring = ring(nodes, nodes, partitions, replicas);
        assertThat(ring.replicaBound()).isEqualTo((partitions * replicas + nodes - 1) / nodes);
        assertThat(ring.leadershipBound()).isEqualTo((partitions + nodes - 1) / nodes);
        assertThat(ring.nodes())
                .allMatch(node -> ring.replicaCount(node) <= ring.replicaBound())
                .allMatch(node -> ring.preferredLeaderships(node) <= ring.leadershipBound());
    }

    @Property(tries = 200)
    void atLeastTwoNodesSucceedALeaderOfSeveralPartitions(@ForAll("inputs") Input input) {
        Ring ring = input.build();
        for (int node : ring.nodes()) {
            if (input.replicas() > 2 && ring.preferredLeaderships(node) > 1) {
                assertThat(ring.partitionsOf(node).stream()
                                .filter(partition -> ring.preferredLeader(partition) == node)
                                .map(partition -> ring.replicas(partition).get(1))
                                .distinct())
                        .hasSizeGreaterThan(1);
            }
        }
    }

    /** Compares with all ways to give the same copysets to the partitions. */
    @Tag("check")
    @Property(tries = 200)
    void theChangeFromSpreadCopiesAsFewReplicasAsPossible(
            @ForAll("inputs") Input any, @ForAll @IntRange(min = 1, max = 12) int partitions) {
        Function<Layout, Ring> ring = layout ->
                new Input(any.nodeIds(), any.zones(), partitions, any.replicas(), any.loadFactor(), layout).build();
        RingPlan plan = RingPlan.of(ring.apply(Layout.SPREAD), ring.apply(Layout.COPYSETS));
        List<Set<Integer>> before = holders(plan.before());
        List<Set<Integer>> after = holders(plan.after());
        // by a subset of the elements of "after": the fewest copies if the first partitions get these copysets
        long[] fewest = new long[1 << partitions];
        Arrays.fill(fewest, 1, fewest.length, Integer.MAX_VALUE);
        for (int given = 0; given < fewest.length - 1; given++) {
            Set<Integer> present = before.get(Integer.bitCount(given));
            for (int next = 0; next < partitions; next++) {
                long copies = after.get(next).stream()
                        .filter(node -> !present.contains(node))
                        .count();
                fewest[given | 1 << next] = Math.min(fewest[given | 1 << next], fewest[given] + copies);
            }
        }
        assertThat(plan.moves()).hasSize((int) fewest[fewest.length - 1]);
    }

    @Test
    void copysetsStayWhenAWholeSetOfNodesJoins() {
        for (int zones : new int[] {3, 100}) {
            assertThat(Set.copyOf(holders(ring(9, zones, 16, 3))))
                    .containsAll(holders(ring(6, zones, 16, 3)))
                    .contains(Set.of(7, 8, 9));
        }
    }

    @Provide
    Arbitrary<Input> inputs() {
        return ZonesPropertyTest.inputs(Layout.COPYSETS);
    }
}
