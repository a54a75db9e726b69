package io.ringleader.ring;

import static io.ringleader.Failures.assertFails;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RingTest {
    private static final Ring WIDE = Ring.build(List.of(1), Ring.MAX_PARTITIONS, 1, 1, 1);

    /**
     * These tables say which nodes have which partitions. If a change breaks this test, nodes would look for existing
     * data in the wrong place.
     */
    @Test
    void thePlacementNeverChanges() {
        Ring ring = Ring.build(List.of(1, 2, 3, 4, 5), 12, 3, 128, 1.25);
        assertThat(IntStream.range(0, 12).mapToObj(ring::replicas).toList())
                .containsExactly(
                        List.of(2, 1, 4),
                        List.of(2, 5, 4),
                        List.of(3, 4, 1),
                        List.of(1, 3, 2),
                        List.of(1, 3, 2),
                        List.of(3, 4, 1),
                        List.of(4, 3, 2),
                        List.of(5, 3, 4),
                        List.of(2, 3, 1),
                        List.of(4, 3, 1),
                        List.of(1, 2, 4),
                        List.of(5, 2, 3));
        Ring wide = Ring.build(IntStream.rangeClosed(1, 100).boxed().toList(), 4096, 5, 64, 1.1);
        assertThat(digest(wide)).isEqualTo("23E34D96F8C0128E");
    }

    @Test
    void theCopysetsNeverChange() {
        List<Integer> ids = IntStream.rangeClosed(1, 100).boxed().toList();
        Map<Integer, String> zones = Map.of(1, "a", 2, "a", 3, "a", 4, "a", 5, "b", 6, "b");
        assertThat(digest(Ring.build(ids.subList(0, 8), zones, 16, 3, 128, 1.1, Layout.COPYSETS)))
                .isEqualTo("B45F7FF4C3A4B74B");
        assertThat(digest(Ring.build(ids, zones, 4096, 5, 64, 1.1, Layout.COPYSETS)))
                .isEqualTo("AB6942ABAAE9E4DB");
    }

    @Test
    void thePartitionOfAKeyNeverChanges() {
        Ring ring = Ring.build(List.of(1), 64, 1, 1, 1.0);
        assertThat(List.of("", "a", "hello", "user:1000", "x".repeat(250)))
                .extracting(key -> partitionOf(ring, key))
                .containsExactly(59, 52, 9, 18, 29);
    }

    @Test
    void theLastRoomIsFoundWhenTheBoundsAreExact() {
        for (int nodes = 1; nodes <= 12; nodes++) {
            for (int replicas = 1; replicas <= nodes; replicas++) {
                for (int partitions = 1; partitions <= 40; partitions++) {
                    Ring ring =
                            Ring.build(IntStream.rangeClosed(1, nodes).boxed().toList(), partitions, replicas, 2, 1.0);
                    int replicaBound = (partitions * replicas + nodes - 1) / nodes;
                    int leadershipBound = (partitions + nodes - 1) / nodes;
                    assertThat(ring.nodes()).allMatch(node -> ring.replicaCount(node) <= replicaBound);
                    assertThat(ring.nodes()).allMatch(node -> ring.preferredLeaderships(node) <= leadershipBound);
                }
            }
        }
    }

    @Test
    void aBoundThatIsAWholeNumberIsNotRoundedUp() {
        assertThat(Placement.bound(1.1, 100, 1)).isEqualTo(110);
        assertThat(Placement.bound(1.25, 192, 5)).isEqualTo(48);
        assertThat(Placement.bound(1.25, 193, 5)).isEqualTo(49);
    }

    @Test
    void aNodeThatIsNotOnTheRingHoldsNothing() {
        Ring ring = Ring.build(List.of(1, 2, 3), 8, 3, 16, 1.25);
        assertThat(ring.partitionsOf(9)).isEmpty();
        assertThat(ring.replicaCount(9)).isZero();
        assertThat(ring.preferredLeaderships(9)).isZero();
    }

    @Test
    void inputOutOfRangeIsRefusedWithTheValue() {
        List<Integer> three = List.of(1, 2, 3);
        assertRefused("Number of nodes is 0", () -> Ring.build(List.of(), 8, 1, 16, 1.25));
        assertRefused("Node id is 0", () -> Ring.build(List.of(0), 8, 1, 16, 1.25));
        assertRefused("Node id is 65536", () -> Ring.build(List.of(65536), 8, 1, 16, 1.25));
        assertRefused("Node id 2 is there twice", () -> Ring.build(List.of(2, 1, 2), 8, 1, 16, 1.25));
        assertRefused("Number of partitions is 0", () -> Ring.build(three, 0, 1, 16, 1.25));
        assertRefused("Number of replicas is 4", () -> Ring.build(three, 8, 4, 16, 1.25));
        assertRefused("Number of virtual nodes is 0", () -> Ring.build(three, 8, 3, 0, 1.25));
        assertRefused("Load factor is 0.9", () -> Ring.build(three, 8, 3, 16, 0.9));
        assertRefused("Load factor is NaN", () -> Ring.build(three, 8, 3, 16, Double.NaN));
    }

    private static void assertRefused(String message, Runnable build) {
        assertFails(build::run, IllegalArgumentException.class, message);
    }

    private static int partitionOf(Ring ring, String key) {
        byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
        return ring.partitionOf(bytes, 0, bytes.length);
    }

    private static String digest(Ring ring) {
        StringBuilder all = new StringBuilder();
        for (int partition = 0; partition < ring.partitions(); partition++) {
            all.append(ring.replicas(partition)).append('\n');
        }
        byte[] bytes = all.toString().getBytes(StandardCharsets.US_ASCII);
        return String.format("%016X", Hashing.xxHash64(bytes, 0, bytes.length, 0));
    }

    /** Existing data depends on these rules. */
    @ParameterizedTest
    @CsvSource({
        "cart:{17}, 17",
        "{17}, 17",
        "a{17}b{18}, 17",
        "}{17}, 17",
        "{{17}}, {17",
        "\377{\200\375}, \200\375",
        "{}1, ''",
        "{}{17}, ''",
        "{1, ''",
        "1}{, ''",
        "1}, ''",
        "17, ''"
    })
    void onlyTheBytesInTheFirstBracesChooseThePartition(String key, String partitionKey) {
        assertThat(Ring.partitionKey(key.getBytes(ISO_8859_1)))
                .asString(ISO_8859_1)
                .isEqualTo(partitionKey);
        assertThat(partitionAmidBraces(WIDE.withPartitionKeys().ledTogether(), key))
                .isEqualTo(partitionAmidBraces(WIDE, partitionKey.isEmpty() ? key : partitionKey));
    }

    @Test
    void withoutPartitionKeysBracesMeanNothing() {
        assertThat(partitionAmidBraces(WIDE, "cart:{17}")).isNotEqualTo(partitionAmidBraces(WIDE, "name:{17}"));
    }

    /** The buffer has braces before and behind the key, which must not count. */
    private static int partitionAmidBraces(Ring ring, String key) {
        return ring.partitionOf(("{x" + key + "y}{z}").getBytes(ISO_8859_1), 2, key.length());
    }
}
