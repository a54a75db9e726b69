package io.ringleader.node.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.Members;
import io.ringleader.cli.recover.Recovery;
import io.ringleader.cli.repartition.Repartition;
import io.ringleader.config.ClusterConfig;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.command.Closure;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A single node grows to three nodes. The operator has a snapshot from the time when node 1 was alone. */
class RepartitionOfRevertedNodeTest {
    private OneThreadCluster cluster;
    private MemoryDisk snapshot;
    private ClusterConfig file;

    @BeforeEach
    void grow() {
        cluster = OneThreadCluster.running(5, options -> {
            options.nodes = 1;
            options.replicas = 1;
            options.spares = 2;
            options.partitions = 4;
            options.peerSecret = Optional.of("a secret of all nodes");
        });
        cluster.set(1, "key", "old");
        snapshot = cluster.disk(1).copy(1);
        cluster.apply(3, 1, 2, 3);
        cluster.awaitPlacement();
        cluster.set(2, "key", "new");
        cluster.runMillis(12_000);
        file = cluster.file(cluster.ring());
    }

    private void runOnlyTheRevertedNode() {
        cluster.endRaftChecks();
        cluster.nodes().forEach(cluster::kill);
        cluster.replaceDisk(1, snapshot);
        cluster.start(1);
        cluster.runMillis(4_000);
    }

    private Repartition planned() throws InterruptedException {
        Members members = Members.of(file, new Terminal(cluster, 600_000));
        Repartition repartition =
                new Repartition(members, file.peerSecret(), new Closure(8, false), Set.of(), line -> {});
        repartition.plan();
        return repartition;
    }

    @Test
    void theCommandWarnsIfItReachesOnlyTheRevertedNode() throws InterruptedException {
        runOnlyTheRevertedNode();

        assertThat(planned().warning().orElseThrow()).contains("your file names nodes [2, 3]", "only nodes [1]");
    }

    @Test
    void theCommandDoesNotWarnOfAHealthyCluster() throws InterruptedException {
        assertThat(planned().warning()).isEmpty();
    }

    @Test
    void theStepsOfTheManualBringBackTheNewerData() throws InterruptedException {
        runOnlyTheRevertedNode();
        planned().carryOut();
        cluster.start().runMillis(8_000);

        cluster.kill(1);
        cluster.runMillis(2_000);
        Recovery recovery = new Recovery(file, new Terminal(cluster, 60_000));
        recovery.carryOut(recovery.plan());
        cluster.wipe(1);
        cluster.configure(1, file);
        cluster.start(1);
        cluster.runMillis(10_000);

        assertThat(cluster.nodes())
                .allSatisfy(
                        node -> assertThat(cluster.client(node).value("key")).isEqualTo("new"));
    }
}
