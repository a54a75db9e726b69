package io.ringleader.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.recover.Recovery;
import io.ringleader.cli.recover.RecoveryPlan;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RecoveryOrder;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SecondProcess;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.recovery.RecoveryId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of node 3 starts with the addresses of the real nodes 1 and 2. */
class ClonesTest {
    private static final int KEYS = 20;

    private OneThreadCluster cluster;

    private void start(int replicas) {
        cluster = OneThreadCluster.running(1, options -> options.replicas = replicas);
        setAll("old");
    }

    private void setAll(String value) {
        OneThreadCluster.setKeys(cluster.client(1), KEYS, i -> value);
        cluster.runMillis(3_000);
    }

    private void requireAll(String value) {
        for (int i = 0; i < KEYS; i++) {
            assertThat(cluster.client(1).ask("get key" + i)).contains(value);
        }
    }

    private MemoryDisk copyOf(int node) {
        MemoryDisk copy = cluster.disk(node).copy(node);
        copy.killProcess();
        return copy;
    }

    /** Returns a file in which these nodes have the addresses of test machines. */
    private ClusterConfig fileWithCopies(Integer... copies) {
        RingRecord ring = cluster.ring();
        return cluster.file(ring.withNodes(
                ring.replicas(),
                ring.nodeIds().stream()
                        .map(node ->
                                cluster.options().member(node, List.of(copies).contains(node) ? 5 : 0))
                        .toList()));
    }

    private SecondProcess startForTests(int node, MemoryDisk disk) {
        return SecondProcess.withFile(cluster, node, disk, fileWithCopies(1, 2, 3));
    }

    private SecondProcess startByMistake(MemoryDisk disk) {
        disk.killProcess();
        SecondProcess clone = SecondProcess.withFile(cluster, 3, disk, fileWithCopies(3));
        cluster.runMillis(10_000);
        return clone;
    }

    private void recover(ClusterConfig file) throws InterruptedException {
        cluster.runMillis(2_000);
        Recovery recovery = new Recovery(file, new Terminal(cluster, 60_000));
        recovery.carryOut(recovery.plan());
    }

    private void requireCloneStaysOut(MemoryDisk disk) {
        setAll("new");
        SecondProcess clone = startByMistake(disk);
        cluster.kill(3);
        cluster.runMillis(20_000);
        assertThat(clone.client().ask("stats")).contains("STAT replaced 1");
        cluster.start(3);
        cluster.runMillis(3_000);
        requireAll("new");
    }

    @Test
    void aRefusedCloneStaysOutWhileTheRealNodeReboots() {
        start(1);
        requireCloneStaysOut(copyOf(3));
    }

    @Test
    void anOutdatedCloneStaysOutEvenIfTheRealNodeDiesJustAfterTheFirstRefusal() {
        start(1);
        MemoryDisk disk = copyOf(3);
        setAll("new");
        SecondProcess.withFile(cluster, 3, disk, fileWithCopies(3));
        cluster.runMillis(100);
        cluster.kill(3);
        cluster.runMillis(20_000);
        cluster.start(3);
        cluster.runMillis(3_000);
        requireAll("new");
    }

    /** The log of such a node does not grow, so no mark shows that the clone is outdated. */
    @Test
    void aCloneOfANodeWithoutReplicasStaysOutEvenIfTheRealNodeDiesJustAfterTheFirstRefusal() {
        cluster = OneThreadCluster.running(1, options -> {
            options.replicas = 1;
            options.partitions = 1;
        });
        cluster.runMillis(3_000);
        int idle = cluster.rafts(3).isEmpty() ? 3 : 2;
        SecondProcess clone = SecondProcess.withFile(cluster, idle, copyOf(idle), fileWithCopies(idle));
        cluster.runMillis(100);
        cluster.kill(idle);
        cluster.runMillis(20_000);
        assertThat(clone.client().ask("stats")).contains("STAT replaced 1");
        cluster.start(idle);
        cluster.set(idle, "key", "value");
    }

    /** Each process reaches one node first, so each may call the other process a clone. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 300})
    void ofTwoProcessesThatStartTogetherOneStays(int apartMillis) {
        cluster = OneThreadCluster.running(1, options -> {
            options.replicas = 1;
            options.partitions = 1;
        });
        int idle = cluster.rafts(3).isEmpty() ? 3 : 2;
        cluster.kill(idle);
        cluster.world().cutBetween(OneThreadCluster.host(idle), OneThreadCluster.host(1));
        cluster.world().cutBetween("second", OneThreadCluster.host(5 - idle));
        SecondProcess clone = SecondProcess.withFile(cluster, idle, copyOf(idle), fileWithCopies(idle));
        cluster.start(idle);
        cluster.runMillis(apartMillis);
        cluster.heal();
        cluster.runMillis(20_000);
        assertThat(List.of(clone.client().ask("stats"), cluster.client(idle).ask("stats")))
                .filteredOn(stats -> stats.contains("STAT replaced 1"))
                .hasSize(1);
    }

    /** A recovery gives the log of the real node a new id. */
    @Tag("check")
    @Test
    void aRefusedCloneFromBeforeARecoveryStaysOut() throws InterruptedException {
        start(3);
        MemoryDisk disk = copyOf(3);
        cluster.crash(1);
        cluster.crash(2);
        recover(cluster.config());
        cluster.kill(3);
        cluster.start().awaitPlacement();
        requireCloneStaysOut(disk);
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecoveredCopyChangesNothingInTheRealCluster(boolean isRealNodeDead) throws InterruptedException {
        start(3);
        MemoryDisk disk = copyOf(3);
        SecondProcess drill = startForTests(3, disk);
        recover(fileWithCopies(1, 2, 3));
        assertThat(drill.client().ask("get key0")).contains("old");
        drill.kill();
        setAll("new");
        if (isRealNodeDead) {
            cluster.kill(3);
        }
        startByMistake(disk);
        requireAll("new");
    }

    /** The copy has seen the logs of the other copies, which have the ids of the real logs. */
    @Tag("check")
    @Test
    void aCopyFromATestClusterDoesNotSilenceTheRealNodes() {
        start(3);
        MemoryDisk disk = copyOf(3);
        List<SecondProcess> copies =
                List.of(startForTests(1, copyOf(1)), startForTests(2, copyOf(2)), startForTests(3, disk));
        cluster.runMillis(15_000);
        copies.forEach(SecondProcess::kill);
        setAll("new");
        cluster.kill(3);
        startByMistake(disk);
        requireAll("new");
    }

    @Test
    void aRecoveryOfCopiesCanBeRepeatedIfOnlyOneNodeHasTheNewClusterId() throws InterruptedException {
        start(3);
        MemoryDisk disk = copyOf(3);
        SecondProcess empty = startForTests(1, new MemoryDisk(1));
        SecondProcess copy = startForTests(3, disk);
        cluster.runMillis(3_000);
        Recovery interrupted = new Recovery(fileWithCopies(1, 2, 3), new Terminal(cluster, 60_000));
        RecoveryPlan plan = interrupted.plan();
        copy.kill();
        assertThatThrownBy(() -> interrupted.carryOut(plan)).hasMessageContaining("stopped at node 3");
        disk.killProcess();
        startForTests(3, disk);
        recover(fileWithCopies(1, 2, 3));
        assertThat(empty.client().ask("get key0")).contains("old");
    }

    @Test
    void aCopyRefusesARecoveryThatDoesNotSayWhetherItIsASurvivor() {
        start(3);
        ClusterConfig file = cluster.config();
        String order =
                new RecoveryOrder.Prepare(new RecoveryId(5_000, 1), 0, false).line(file.name(), file.peerSecret());
        assertThat(startForTests(3, copyOf(3)).client().ask(order)).contains("this node acts as a copy");
    }
}
