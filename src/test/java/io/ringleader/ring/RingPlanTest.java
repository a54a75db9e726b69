package io.ringleader.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.ring.RingPlan.Holding;
import io.ringleader.ring.RingPlan.Move;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class RingPlanTest {
    private static Ring ring(List<Integer> nodes, int partitions, int replicas) {
        return Ring.build(nodes, partitions, Math.min(replicas, nodes.size()), 128, 1.1);
    }

    @Property(tries = 300)
    void thePlannedMovesLeadToTheNewRing(
            @ForAll("nodes") List<Integer> before,
            @ForAll("nodes") List<Integer> after,
            @ForAll @IntRange(min = 1, max = 64) int partitions,
            @ForAll @IntRange(min = 1, max = 5) int replicasBefore,
            @ForAll @IntRange(min = 1, max = 5) int replicasAfter) {
        Ring one = ring(before, partitions, replicasBefore);
        Ring other = ring(after, partitions, replicasAfter);
        RingPlan plan = RingPlan.of(one, other);
        for (int partition = 0; partition < partitions; partition++) {
            Set<Integer> holders = new HashSet<>(one.replicas(partition));
            for (Move move : plan.moves()) {
                if (move.partition() == partition) {
                    assertThat(holders.remove(move.from())).isEqualTo(move.from() != RingPlan.NOWHERE);
                    assertThat(move.to() == RingPlan.NOWHERE || holders.add(move.to()))
                            .isTrue();
                }
            }
            assertThat(holders).isEqualTo(Set.copyOf(other.replicas(partition)));
        }
    }

    @Property(tries = 300)
    void eachNodeKeepsOrReceivesWhatItWillHold(
            @ForAll("nodes") List<Integer> before,
            @ForAll("nodes") List<Integer> after,
            @ForAll @IntRange(min = 1, max = 64) int partitions) {
        Ring one = ring(before, partitions, 3);
        Ring other = ring(after, partitions, 3);
        long[] bytes = new long[partitions];
        Arrays.setAll(bytes, partition -> 1L << partition % 50);
        for (Holding holding : RingPlan.of(one, other).holdings(bytes)) {
            long kept = one.partitionsOf(holding.node()).stream()
                    .filter(other.partitionsOf(holding.node())::contains)
                    .mapToLong(partition -> bytes[partition])
                    .sum();
            assertThat(holding.bytesAfter()).isEqualTo(kept + holding.receivedBytes());
            long held = one.partitionsOf(holding.node()).stream()
                    .mapToLong(partition -> bytes[partition])
                    .sum();
            assertThat(holding.bytesDuring()).isEqualTo(held + holding.receivedBytes());
        }
    }

    @Test
    void aFourthNodeReceivesAllThatIsCopied() {
        RingPlan plan = RingPlan.of(ring(List.of(1, 2, 3), 32, 3), ring(List.of(1, 2, 3, 4), 32, 3));
        long[] bytes = new long[32];
        Arrays.fill(bytes, 10);
        List<Holding> holdings = plan.holdings(bytes);
        int copies = plan.moves().size();
        assertThat(holdings).extracting(Holding::node).containsExactly(1, 2, 3, 4);
        assertThat(holdings).extracting(Holding::replicasBefore).containsExactly(32, 32, 32, 0);
        assertThat(holdings).extracting(Holding::receivedBytes).containsExactly(0L, 0L, 0L, 10L * copies);
        assertThat(holdings.get(3)).isEqualTo(new Holding(4, 0, copies, 10L * copies, 0, 10L * copies));
        assertThat(plan.changedPartitions()).isEqualTo(copies);
        assertThat(plan.changedLeaders()).isBetween(1, 32);
    }

    @Test
    void anAddedReplicaIsNotTakenFromAnotherNode() {
        Ring one = ring(List.of(1, 2), 4, 1);
        Ring both = ring(List.of(1, 2), 4, 2);
        assertThat(RingPlan.of(one, both).moves()).hasSize(4).allMatch(move -> move.from() == RingPlan.NOWHERE);
        assertThat(RingPlan.of(both, one).moves()).hasSize(4).allMatch(move -> move.to() == RingPlan.NOWHERE);
        assertThat(RingPlan.of(both, both).moves()).isEmpty();
    }

    @Test
    void anotherNumberOfPartitionsIsRefused() {
        assertThatThrownBy(() -> RingPlan.of(ring(List.of(1), 16, 1), ring(List.of(1), 32, 1)))
                .hasMessageStartingWith("The cluster has 16 partitions and cannot have 32: ");
    }

    @Provide
    Arbitrary<List<Integer>> nodes() {
        return RingPropertyTest.nodeIds(12, 1, 12);
    }
}
