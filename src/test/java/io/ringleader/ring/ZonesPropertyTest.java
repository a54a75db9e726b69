package io.ringleader.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class ZonesPropertyTest {
    /** @param zones the zone of each node. Nodes without a zone are missing */
    record Input(
            List<Integer> nodeIds,
            Map<Integer, String> zones,
            int partitions,
            int replicas,
            double loadFactor,
            Layout layout) {
        Ring build() {
            return Ring.build(nodeIds, zones, partitions, replicas, 32, loadFactor, layout);
        }

        Input with(Map<Integer, String> others) {
            return new Input(nodeIds, others, partitions, replicas, loadFactor, layout);
        }

        String zoneOf(int node) {
            return zones.getOrDefault(node, "of node " + node);
        }

        Collection<List<Integer>> nodesByZone() {
            return nodeIds.stream().collect(Collectors.groupingBy(this::zoneOf)).values();
        }

        /**
         * Returns how many replicas of a partition one zone must accept, so that all replicas of the partition find
         * room.
         */
        int mostInAZone() {
            int most = 1;
            while (roomInZones(most) < replicas) {
                most++;
            }
            return most;
        }

        private int roomInZones(int most) {
            return nodesByZone().stream()
                    .mapToInt(nodes -> Math.min(nodes.size(), most))
                    .sum();
        }
    }

    /**
     * The replicas of each partition are spread over the zones as evenly as possible. Moving one of them to another
     * zone would not help.
     */
    @Tag("check")
    @Property(tries = 500)
    void replicasOfAPartitionAreInDifferentZonesAsFarAsThereAreEnough(@ForAll("inputs") Input input) {
        Ring ring = input.build();
        for (int partition = 0; partition < input.partitions; partition++) {
            Set<Integer> holders = new HashSet<>(ring.replicas(partition));
            assertThat(holders).hasSize(input.replicas);
            int most = 0;
            int leastWithRoom = Integer.MAX_VALUE;
            for (List<Integer> nodes : input.nodesByZone()) {
                int here = (int) nodes.stream().filter(holders::contains).count();
                most = Math.max(most, here);
                leastWithRoom = here < nodes.size() ? Math.min(leastWithRoom, here) : leastWithRoom;
            }
            assertThat(most).isLessThanOrEqualTo(leastWithRoom == Integer.MAX_VALUE ? most : leastWithRoom + 1);
        }
    }

    /**
     * The level is the number of partitions that each node has if they are spread evenly. Nodes have more if their zone
     * needs more, and fewer if their zone cannot take so many.
     */
    @Tag("check")
    @Property(tries = 500)
    void noNodeHoldsMoreThanTheLoadFactorAllowsWhereZonesLeaveAChoice(@ForAll("inputs") Input input) {
        Ring ring = input.build();
        int most = input.mostInAZone();
        int level = 1;
        while (heldAt(level, input, most) < (long) input.partitions * input.replicas) {
            level++;
        }
        for (List<Integer> nodes : input.nodesByZone()) {
            double needed = (double) input.partitions * Math.min(nodes.size(), most - 1) / nodes.size();
            double bound = input.loadFactor * Math.max(level, needed) + 1;
            assertThat(nodes).allMatch(node -> ring.replicaCount(node) <= bound);
        }
    }

    private static long heldAt(int level, Input input, int most) {
        long held = 0;
        for (List<Integer> nodes : input.nodesByZone()) {
            long least = (long) input.partitions * Math.min(nodes.size(), most - 1);
            long greatest = (long) input.partitions * Math.min(nodes.size(), most);
            held += Math.max(least, Math.min(greatest, (long) level * nodes.size()));
        }
        return held;
    }

    @Property(tries = 300)
    void zonesOfTheSameSizeLeadEquallyManyUpToTheLoadFactor(
            @ForAll @IntRange(min = 3, max = 5) int zones,
            @ForAll @IntRange(min = 1, max = 5) int nodesPerZone,
            @ForAll @IntRange(min = 1, max = 128) int partitions,
            @ForAll Layout layout) {
        Map<Integer, String> zoneOf = new HashMap<>();
        for (int node = 1; node <= zones * nodesPerZone; node++) {
            zoneOf.put(node, "zone " + node % zones);
        }
        Ring ring = Ring.build(List.copyOf(zoneOf.keySet()), zoneOf, partitions, 3, 128, 1.0, layout);
        int[] holds = new int[zones];
        int[] leads = new int[zones];
        zoneOf.keySet().forEach(node -> holds[node % zones] += ring.replicaCount(node));
        zoneOf.keySet().forEach(node -> leads[node % zones] += ring.preferredLeaderships(node));
        for (int zone = 0; zone < zones; zone++) {
            int even = (partitions + zones - 1) / zones;
            assertThat(leads[zone]).isLessThanOrEqualTo(Math.max(even, (holds[zone] + 2) / 3));
        }
    }

    @Property(tries = 300)
    void namesOfZonesPlayNoPart(@ForAll("inputs") Input input) {
        Map<Integer, String> renamed = new HashMap<>();
        input.nodeIds.forEach(node -> renamed.put(node, new StringBuilder(input.zoneOf(node)).reverse() + "'"));
        assertThat(replicas(input.with(renamed).build())).isEqualTo(replicas(input.build()));
    }

    @Property(tries = 100)
    void oneZoneForAllIsLikeNone(@ForAll("inputs") Input input) {
        Map<Integer, String> one = new HashMap<>();
        input.nodeIds.forEach(node -> one.put(node, "here"));
        assertThat(replicas(input.with(one).build()))
                .isEqualTo(replicas(input.with(Map.of()).build()));
    }

    /** Nodes 5 and 6 are alone in their racks. Each partition needs three racks, so it has replicas on both nodes. */
    @Test
    void aRackWithOneNodeHoldsMoreWhereItIsNeeded() {
        Map<Integer, String> rack = Map.of(1, "a", 2, "a", 3, "a", 4, "a");
        Ring ring = Ring.build(List.of(1, 2, 3, 4, 5, 6), rack, 16, 3, 128, 1.0, Layout.SPREAD);
        assertThat(ring.nodes().stream().map(ring::replicaCount)).containsExactly(4, 4, 4, 4, 16, 16);
        assertThat(ring.nodes()).allMatch(node -> ring.preferredLeaderships(node) <= (node > 4 ? 6 : 2));
    }

    private static List<List<Integer>> replicas(Ring ring) {
        return IntStream.range(0, ring.partitions()).mapToObj(ring::replicas).toList();
    }

    @Provide
    Arbitrary<Input> inputs() {
        return Arbitraries.of(Layout.class).flatMap(ZonesPropertyTest::inputs);
    }

    static Arbitrary<Input> inputs(Layout layout) {
        Arbitrary<List<Integer>> nodes = RingPropertyTest.nodeIds(Ring.MAX_NODE_ID, 1, 20);
        // 0 is a node without a zone
        return nodes.flatMap(ids -> Combinators.combine(
                        Arbitraries.integers()
                                .between(1, 7)
                                .flatMap(zones -> Arbitraries.integers()
                                        .between(0, zones)
                                        .list()
                                        .ofSize(ids.size())),
                        Arbitraries.integers().between(1, 100),
                        Arbitraries.integers().between(1, Math.min(7, ids.size())),
                        Arbitraries.of(1.0, 1.1, 1.25, 2.0))
                .as((zoneOf, partitions, replicas, loadFactor) -> {
                    Map<Integer, String> zones = new HashMap<>();
                    for (int i = 0; i < ids.size(); i++) {
                        if (zoneOf.get(i) > 0) {
                            zones.put(ids.get(i), "zone " + zoneOf.get(i));
                        }
                    }
                    return new Input(new ArrayList<>(ids), zones, partitions, replicas, loadFactor, layout);
                }));
    }
}
