package io.ringleader.node.repartition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.client.PlacementRepair;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.repartition.Repartition;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.storage.ClusterFile;
import io.ringleader.store.command.Closure;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One partition becomes 16, and a change of the ring repairs their placement. */
@Tag("check")
class RepairedPlacementTest {
    private static final Closure SIXTEEN = new Closure(16, false);

    private StockedCluster cluster;
    private RingRecord first;
    private RingRecord split;
    private RingRecord repaired;

    private void start(int nodes) {
        cluster = new StockedCluster(nodes, 3, options -> options.partitions = 1);
        first = cluster.ring();
        split = first.repartitioned(16, false);
        repaired = split.withFirstPartitions(16).withVersion(3);
    }

    private void requireEverywhere(RingRecord ring) {
        cluster.runUntil(
                () -> ring.nodeIds().stream()
                        .allMatch(node -> cluster.isUp(node)
                                && cluster.node(node)
                                        .ring()
                                        .filter(ring::equals)
                                        .isPresent()),
                10_000,
                "all nodes have ring " + ring.version());
        cluster.requireHealth(ring.partitions());
    }

    private void restart(int node, RingRecord file) {
        cluster.kill(node);
        cluster.configure(node, cluster.file(file));
        assertThat(cluster.start(node)).isTrue();
    }

    @Test
    void theCommandRepairsThePlacementAfterTheSnapshots() throws InterruptedException {
        start(3);
        cluster.before(
                StockedCluster.REPAIR, () -> assertThat(cluster.nodes()).allMatch(node -> cluster.stubs(node) == 0));
        assertThat(cluster.runToTheEnd(SIXTEEN).ring()).isEqualTo(repaired);
        requireEverywhere(repaired);
    }

    @Test
    void aRepairThatMovesReplicasWaitsForTheOperator() throws InterruptedException {
        start(5);
        assertThat(cluster.runToTheEnd(SIXTEEN).ring()).isEqualTo(split);
        requireEverywhere(split);
        cluster.apply(PlacementRepair.of(split).orElseThrow().next());
        requireEverywhere(repaired);
    }

    @Test
    void aRepeatedCommandMakesTheRepairThatAKilledCommandHasLeft() throws InterruptedException {
        start(3);
        cluster.before(StockedCluster.REPAIR, () -> {
            throw new Terminal.Killed();
        });
        assertThatThrownBy(() -> cluster.runToTheEnd(SIXTEEN)).isInstanceOf(Terminal.Killed.class);
        requireEverywhere(split);
        cluster.runToTheEnd(SIXTEEN);
        requireEverywhere(repaired);
        assertThat(cluster.runToTheEnd(SIXTEEN).ring()).as("a third command").isEqualTo(repaired);
    }

    @Test
    void theRepairUndoesNoChangeOfAnotherOperator() {
        start(3);
        RingRecord other = split.withLoadFactor(1).withVersion(3);
        cluster.before(StockedCluster.REPAIR, () -> cluster.apply(other));
        assertThatThrownBy(() -> cluster.runToTheEnd(SIXTEEN))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageContaining("Repeat this command");
        requireEverywhere(other);
    }

    @Test
    void nodesStartWithTheFilesOfAllEarlierRings() throws InterruptedException {
        start(3);
        cluster.runToTheEnd(SIXTEEN);
        requireEverywhere(repaired);
        restart(1, first);
        restart(2, split);
        cluster.kill(3);
        cluster.wipe(3);
        cluster.configure(3, cluster.file(split));
        cluster.start(3);
        requireEverywhere(repaired);
    }

    @Test
    void aNodeThatWasDownDuringTheRepairStartsWithTheNewFile() throws InterruptedException {
        start(3);
        cluster.before(StockedCluster.REPAIR, () -> cluster.kill(1));
        assertThat(cluster.runToTheEnd(SIXTEEN).ring()).isEqualTo(repaired);
        cluster.configure(1, cluster.file(repaired));
        assertThat(cluster.start(1)).isTrue();
        requireEverywhere(repaired);
    }

    @Test
    void theRepairWaitsForANodeThatTheCommandWentOnWithout() throws InterruptedException {
        start(3);
        cluster.before(StockedCluster.SWITCH, () -> {
            throw new Terminal.Killed();
        });
        assertThatThrownBy(() -> cluster.runToTheEnd(SIXTEEN)).isInstanceOf(Terminal.Killed.class);
        cluster.kill(3);
        assertThat(cluster.runToTheEnd(SIXTEEN, 3).ring()).isEqualTo(split);
        cluster.start(3);
        assertThat(cluster.runToTheEnd(SIXTEEN).missed()).isEmpty();
        requireEverywhere(repaired);
    }

    @Test
    void theRepairWaitsForARunningNodeThatHasMissedTheRepartition() throws InterruptedException {
        start(3);
        cluster.kill(3);
        cluster.runToTheEnd(SIXTEEN, 3);
        cluster.start(3);
        cluster.runMillis(5_000);
        assertThat(cluster.runToTheEnd(SIXTEEN)).isEqualTo(new Repartition.Outcome(split, Set.of(3)));
    }

    /** Node 3 is down, so the cluster keeps the version of the protocol that its files have. */
    @Test
    void noOrderRepairsThePlacementDuringAnUpgrade() throws InterruptedException, IOException {
        start(3);
        cluster.repartition(SIXTEEN);
        for (int node : cluster.nodes()) {
            cluster.kill(node);
            ClusterFile.read(cluster.disk(node)).orElseThrow().withVersion(16).write(cluster.disk(node));
        }
        List.of(1, 2).forEach(cluster::start);
        cluster.awaitLeaders();
        assertThat(cluster.order(1, repaired)).contains("CLIENT_ERROR", "Finish the upgrade");

        cluster.start(3);
        cluster.runMillis(5_000);
        cluster.runToTheEnd(SIXTEEN);
        requireEverywhere(repaired);
    }
}
