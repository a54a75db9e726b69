package io.ringleader.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.config.RingRecord.Member;
import io.ringleader.ring.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UsableMemoryTest {
    private static RingRecord ring(int nodes, int partitions, double loadFactor) {
        List<Member> members = ClusterReportTest.members(IntStream.rangeClosed(1, nodes));
        return new RingRecord(1, partitions, Math.min(3, nodes), 128, loadFactor, members);
    }

    private static RingRecord inZones(String... zones) {
        RingRecord plain = ring(zones.length, 16, 1.1);
        return plain.withNodes(
                3,
                plain.nodes().stream()
                        .map(node ->
                                new Member(node.id(), node.client(), node.peer(), Optional.of(zones[node.id() - 1])))
                        .toList());
    }

    @Test
    void aRingThatUsesAllMemoryGetsNoAdvice() {
        for (RingRecord ring : List.of(ring(1, 16, 1.1), ring(3, 16, 1.1), ring(12, 64, 1))) {
            assertThat(UsableMemory.describe(ring))
                    .containsExactly("With equal nodes, this ring can use 100 % of their memory for items.");
        }
    }

    @Test
    void onePartitionCanFillItsNodes() {
        assertThat(UsableMemory.percent(ring(3, 1, 1).ring())).isEqualTo(100);
    }

    @Test
    void anEvenRingIsSuggestedWithItsPrice() {
        assertThat(UsableMemory.describe(ring(12, 16, 1.1)))
                .last()
                .asString()
                .contains("load_factor = 1.0", "100 %", "move more data");
    }

    @Test
    void aSmallGainIsNotSuggested() {
        RingRecord nearlyEven = ring(6, 64, 1.02);
        assertThat(UsableMemory.percent(nearlyEven.ring())).isEqualTo(97);
        assertThat(UsableMemory.describe(nearlyEven)).hasSize(1);
    }

    @Test
    void nodesThatDoNotRelieveTheFullestNodeAreNamed() {
        assertThat(UsableMemory.describe(ring(15, 16, 1))).last().asString().endsWith("without them: [13, 14, 15].");
        assertThat(UsableMemory.describe(ring(16, 16, 1))).hasSize(1);
    }

    @Test
    void aSmallRingNamesANodeEvenIfOnlyThePlacementShowsThatItAddsNothing() {
        RingRecord ring = ring(13, 16, 2);
        assertThat(UsableMemory.describe(ring)).anyMatch(line -> line.contains("add no memory"));
        int most = ring.nodeIds().stream()
                .mapToInt(ring.ring()::replicaCount)
                .max()
                .orElseThrow();
        assertThat(ring.replicaBound()).isGreaterThan(most);
    }

    @Test
    void aLargeRingNamesTheNodesThatDoNotLowerTheBound() {
        assertThat(UsableMemory.describe(ring(100, 128, 1)))
                .last()
                .asString()
                .endsWith("without them: [97, 98, 99, 100].");
        assertThat(UsableMemory.describe(ring(96, 128, 1))).hasSize(1);
    }

    @Test
    void theBoundOfARecordIsTheBoundOfItsRing() {
        for (Layout layout : Layout.values()) {
            for (RingRecord ring : List.of(ring(60, 64, 1.5), inZones("a", "a", "a", "a", "b", "b", "c", "c"))) {
                RingRecord record = ring.withLayout(layout);
                assertThat(record.replicaBound()).isEqualTo(record.ring().replicaBound());
            }
        }
    }

    @Test
    void aNodeWithoutAReplicaIsNamed() {
        RingRecord ring = ring(4, 1, 1.1);
        List<Integer> empty = ring.nodeIds().stream()
                .filter(node -> !ring.ring().replicas(0).contains(node))
                .toList();
        assertThat(UsableMemory.describe(ring)).contains("These nodes store nothing: " + empty + ".");
    }

    @Test
    void aSecondNodeInOnlyOneZoneAddsNothingButEachZoneIsNeeded() {
        assertThat(UsableMemory.describe(inZones("a", "a", "b", "c")))
                .last()
                .asString()
                .endsWith("without them: [2].");
    }

    @Test
    void theManualHasTheUsableShares() throws IOException {
        StringBuilder table = new StringBuilder();
        for (int partitions : new int[] {16, 64}) {
            for (double loadFactor : new double[] {1.1, 1}) {
                table.append("| " + partitions + " | " + loadFactor + " |");
                for (int nodes : new int[] {6, 12, 16, 24}) {
                    table.append(" "
                            + UsableMemory.percent(
                                    ring(nodes, partitions, loadFactor).ring()) + " % |");
                }
                table.append("\n");
            }
        }
        assertThat(Files.readString(Path.of("docs/configuration.md"))).contains(table);
    }
}
