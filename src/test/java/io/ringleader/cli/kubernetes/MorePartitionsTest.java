package io.ringleader.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.PlacementRepair;
import io.ringleader.config.RingRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link World} checks at each step that all nodes could start with their file. Its cluster begins with 8 partitions. */
class MorePartitionsTest {
    private final World world = new World().install(3);

    private void want(int nodes, int partitions, boolean hasKeys) {
        world.allowsOutage = true;
        world.want(nodes, World.SETTINGS.replace("= 8", "= " + partitions) + "cluster.partition_keys = " + hasKeys);
    }

    private void repartitionUntilLeft(int closedNodes) {
        want(3, 16, false);
        for (int step = 0; step < 10 && world.oldRings.size() != closedNodes; step++) {
            world.step();
        }
        assertThat(world.oldRings).hasSize(closedNodes);
    }

    private RingRecord ringOfFile() {
        return world.file.flatMap(NodeFile::parse).orElseThrow().ringRecord();
    }

    @ParameterizedTest
    @CsvSource({"24, false, 3", "8, true, 2", "16, true, 3"})
    void aRepartitionReplacesNoPod(int partitions, boolean hasKeys, int version) {
        RingRecord expected = world.ring
                .repartitioned(partitions, hasKeys)
                .withFirstPartitions(partitions)
                .withVersion(version);
        want(3, partitions, hasKeys);
        assertThat(world.settle()).isInstanceOf(Action.Done.class);
        assertThat(ringOfFile()).isEqualTo(world.ring).isEqualTo(expected);
        assertThat(world.writes)
                .hasOnlyElementsOfTypes(Action.WriteFile.class, Action.RaisePartitions.class, Action.ApplyRing.class);
    }

    @Test
    void newNodesAndMemoryComeBeforeTheOutage() {
        world.memoryBytes *= 2;
        want(4, 16, false);
        assertThat(world.settle()).isInstanceOf(Action.Done.class);
        assertThat(world.writes.stream().dropWhile(step -> !(step instanceof Action.RaisePartitions)))
                .isNotEmpty()
                .hasOnlyElementsOfTypes(Action.WriteFile.class, Action.RaisePartitions.class);
    }

    @Test
    void aRepartitionedClusterGrowsAndIsRepartitionedAgain() {
        repartitionUntilLeft(3);
        want(4, 32, true);
        assertThat(world.settle()).isInstanceOf(Action.Done.class);
        assertThat(ringOfFile())
                .isEqualTo(world.ring)
                .returns(16, RingRecord::firstPartitions)
                .returns(32, RingRecord::partitions);
    }

    @Test
    void aRepairOfThePlacementThatMovesReplicasIsLeftToTheOperator() {
        want(5, 16, false);
        assertThat(world.settle())
                .isInstanceOf(Action.Done.class)
                .asString()
                .contains("raise ring.first_partitions to 16");
        assertThat(PlacementRepair.of(world.ring).orElseThrow().moves()).isPositive();
    }

    @Test
    void thePlacementIsRepairedOnlyAfterTheUpgrade() {
        world.clusterVersion = 16;
        want(3, 16, false);
        assertThat(world.settle()).isInstanceOf(Action.Done.class);
        assertThat(world.ring.firstPartitions()).isEqualTo(8);
        world.clusterVersion = 17;
        assertThat(world.settle()).isInstanceOf(Action.Done.class);
        assertThat(world.ring.firstPartitions()).isEqualTo(16);
    }

    @Test
    void theRepairOfThePlacementAndHelmWaitForTheSnapshots() {
        world.missingSnapshots = 1;
        want(3, 16, false);
        assertThat(world.settle()).isInstanceOf(Action.Wait.class).asString().contains("snapshots");
        assertThat(world.ring.firstPartitions()).isEqualTo(8);
    }

    @Test
    void aNodeThatDiesBeforeTheFileHasTheRepairCanBeRemoved() {
        world.want(4, World.SETTINGS + "cluster.replicas = 4");
        world.settle();
        world.allowsOutage = true;
        world.want(4, World.SETTINGS.replace("= 8", "= 16") + "cluster.replicas = 4");
        for (int step = 0; step < 20 && world.ring.firstPartitions() != 16; step++) {
            world.step();
        }
        assertThat(world.ring.firstPartitions()).isEqualTo(16);
        assertThat(ringOfFile().firstPartitions()).isEqualTo(8);
        world.dead.add(4);
        want(3, 16, false);
        world.settle();
        assertThat(world.ring.nodeIds()).containsExactly(1, 2, 3);
    }

    @Test
    void noOutageBeginsWhileANodeIsDown() {
        world.dead.add(2);
        want(3, 16, false);
        assertThat(world.settle()).isInstanceOf(Action.Wait.class);
        assertThat(world.writes).hasOnlyElementsOfType(Action.WriteFile.class);
    }

    @ParameterizedTest
    @CsvSource({"8, true", "24, true", "32, false"})
    void fewerPartitionsOtherFactorsAndDroppedKeysAreRefused(int partitions, boolean hasKeys) {
        want(3, 16, true);
        world.settle();
        want(3, partitions, hasKeys);
        assertThat(world.step()).isInstanceOf(Action.Refuse.class).asString().contains("can only be multiplied");
    }

    @ParameterizedTest
    @CsvSource({"3, ''", "1, ''", "3, cluster.raeds = 1", "2, cluster.raeds = 1"})
    void aBegunRepartitionIsFinishedDespiteARollbackOrAMistake(int closedNodes, String mistake) {
        repartitionUntilLeft(closedNodes);
        world.allowsOutage = false;
        world.want(3, World.SETTINGS + mistake);
        assertThat(world.settle()).isInstanceOf(Action.Refuse.class);
        assertThat(world.oldRings).isEmpty();
        assertThat(ringOfFile().partitions()).isEqualTo(16);
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aNodeThatDiesMeanwhileKeepsItsFileAndGetsMoreMemory(int closedNodes) {
        repartitionUntilLeft(closedNodes);
        world.dead.add(3);
        world.memoryBytes *= 2;
        assertThat(world.settle()).asString().contains("need all nodes");
        assertThat(world.pods.get(3).memoryBytes()).isEqualTo(world.memoryBytes);
        world.revive();
        assertThat(world.settle()).isInstanceOf(Action.Done.class);
    }
}
