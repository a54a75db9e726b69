package io.ringleader.lab.ringlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cluster file, and the ring that follows from it. */
class NodesTest {
    @Property
    void aFurtherNodeTakesReplicasOnlyForItself(@ForAll @IntRange(min = 3, max = 12) int count) {
        List<Node> more = new ArrayList<>(LocalPartitions.nodes(count + 1));
        Collections.reverse(more); // the order in the file does not matter
        Ring before = new Ring(LocalPartitions.nodes(count));
        Ring after = new Ring(more);

        for (int partition = 0; partition < Ring.PARTITIONS; partition++) {
            assertThat(after.nodesOf(partition))
                    .hasSize(3)
                    .doesNotHaveDuplicates()
                    .filteredOn(node -> node.id() <= count)
                    .isSubsetOf(before.nodesOf(partition));
        }
    }

    /** docs/ringlet.md, its picture and "make ringlet" say so. */
    @Test
    void theKeyVisitsIsInPartition1AtTheNodes5And3And4() {
        assertThat(Ring.partitionOf("visits")).isEqualTo(1);
        assertThat(new Ring(LocalPartitions.NODES).nodesOf(1))
                .extracting(Node::id)
                .containsExactly(5L, 3L, 4L);
    }

    @ParameterizedTest
    @CsvSource({
        "3 127.0.0.1, has the line \"3 127.0.0.1\"",
        "0 127.0.0.1:7230, Write an id from 1 on",
        "3 127.0.0.1:65530, a port up to 65526",
        "2 127.0.0.1:7230, each with its own id",
        "'', at least 3 nodes"
    })
    void aBadFileGetsAClearError(String thirdLine, String error, @TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("c.txt"), List.of("1 127.0.0.1:7210", "2 127.0.0.1:7220", thirdLine));

        assertThatIOException().isThrownBy(() -> ClusterFile.read(file)).withMessageContainingAll("c.txt", error);
    }

    @Test
    void theIdOfAReplicaNamesItsNodeAndItsPartition() {
        assertThat(LocalPartitions.NODES.get(4).replicaId(1)).isEqualTo(501);
    }

    @Test
    void anOldDirectoryStaysOldAndKeepsItsNodes(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("node-ids"), "[1, 2, 3]");

        ClusterFile.requireSameIds(LocalPartitions.nodes(3), directory);

        assertThat(ClusterFile.isOld(directory)).isTrue();
        assertThatIOException()
                .isThrownBy(() -> ClusterFile.requireSameIds(LocalPartitions.nodes(4), directory))
                .withMessageContaining("[1, 2, 3], not [1, 2, 3, 4]");
    }

    /** An old release writes its note before the library refuses the directory. */
    @Test
    void aNewDirectoryStaysNewAfterAnOldReleaseHasTriedIt(@TempDir Path directory) throws IOException {
        ClusterFile.requireSameIds(LocalPartitions.nodes(3), directory);

        Files.writeString(directory.resolve("node-ids"), "[1, 2, 3]");

        assertThat(ClusterFile.isOld(directory)).isFalse();
    }

    @Test
    void aDirectoryAcceptsOnlyTheNodesOfItsFirstStart(@TempDir Path directory) throws IOException {
        ClusterFile.requireSameIds(LocalPartitions.nodes(3), directory);

        assertThatIOException()
                .isThrownBy(() -> ClusterFile.requireSameIds(LocalPartitions.nodes(4), directory))
                .withMessageContaining("[1, 2, 3], not [1, 2, 3, 4]");
        ClusterFile.requireSameIds(LocalPartitions.nodes(3), directory);
    }
}
