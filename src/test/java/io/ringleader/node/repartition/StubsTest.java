package io.ringleader.node.repartition;

import static io.ringleader.node.repartition.StockedCluster.CLOSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.backup.StoppedNode;
import io.ringleader.cli.recover.Recovery;
import io.ringleader.lab.sim.MachineSnapshot;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.persist.Parents;
import io.ringleader.node.persist.SnapshotKeeper;
import io.ringleader.raft.Configuration;
import io.ringleader.storage.NextFiles;
import io.ringleader.storage.NodeLoader;
import io.ringleader.storage.snapshot.SnapshotWriter;
import io.ringleader.store.PartitionStore;
import io.ringleader.store.Stub;
import io.ringleader.store.command.Closure;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** For some seconds after a repartition, the snapshots of the new partitions are only stubs. No fault loses an item meanwhile. */
class StubsTest {
    private static final String OLD = "before-ring-2/";

    private static StockedCluster withStubs(int nodes) throws InterruptedException {
        StockedCluster cluster = new StockedCluster(nodes, nodes);
        cluster.repartition();
        cluster.nodes().forEach(node -> assertThat(cluster.stubs(node)).isEqualTo(8));
        return cluster;
    }

    private static void deleteOldFiles(MemoryDisk disk) {
        disk.paths().stream().filter(path -> path.startsWith(OLD)).forEach(disk::remove);
    }

    private static void cutPower(StockedCluster cluster) {
        cluster.nodes().forEach(cluster::crash);
        cluster.nodes().forEach(cluster::start);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aPowerCutOfAllNodesLosesNeitherOldNorNewItems(int nodes) throws InterruptedException {
        StockedCluster cluster = withStubs(nodes);
        cluster.set(1, "later", "new");
        cutPower(cluster);
        cluster.requireHealth(8);
        assertThat(cluster.client(1).value("later")).isEqualTo("new");
    }

    @Test
    void aNodeStartsWhenOnlySomeChildrenOfAParentHaveTheirSnapshots() throws InterruptedException {
        StockedCluster cluster = withStubs(1);
        cluster.syncDelay(1, 10);
        cluster.runUntil(() -> cluster.stubs(1) == 5, 10_000, "three children have snapshots");
        cutPower(cluster);
        assertThat(cluster.stubs(1)).isIn(5, 6);
        cluster.requireHealth(8);
    }

    @Test
    void theSwitchReadsNoOldFile() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(1, 1);
        cluster.before(StockedCluster.SWITCH, () -> cluster.disk(1).rot(path -> path.startsWith("wal/"), true));
        cluster.repartition();
        cluster.requireHealth(8);
    }

    @Test
    void aNodeWritesItsDeletedSnapshotsAgainBeforeItSwitches() throws InterruptedException {
        StockedCluster cluster = withStubs(1);
        cluster.repeatCommand();
        MemoryDisk disk = cluster.disk(1);
        cluster.before(
                StockedCluster.SWITCH,
                () -> disk.paths().stream()
                        .filter(path -> path.startsWith("snapshots/"))
                        .forEach(disk::remove));
        cluster.repartition(new Closure(16, false));
        cutPower(cluster);
        cluster.requireHealth(16);
    }

    @Test
    void nodesThatRestartAfterTheCutLoadTheParentsFromTheirFiles() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.repartitionUntil(StockedCluster.SWITCH);
        cluster.before(StockedCluster.SWITCH, () -> {
            cluster.nodes().forEach(cluster::isolate); // so that no node can apply its log
            cutPower(cluster);
            cluster.world().after(200, cluster::heal);
        });
        cluster.repartition();
        cluster.requireHealth(8);
    }

    @Test
    void aParentInMemoryThatIsNotFinalIsLoadedFromTheFiles() throws InterruptedException, IOException {
        StockedCluster cluster = withStubs(1);
        cluster.crash(1);
        NodeLoader.Seen seen = NodeLoader.inspect(cluster.disk(1));
        Stub stub = SnapshotKeeper.stubAt(seen.snapshots(), 0, NextFiles.FIRST).orElseThrow();
        Parents parents = new Parents(cluster.disk(1), List.of(new PartitionStore(stub.parent(), 4)));
        assertThat(parents.child(stub).itemCount()).isPositive().isEqualTo(stub.items());
    }

    @ParameterizedTest
    @ValueSource(strings = {"wal/", "snapshots/"})
    void aNodeThatHealsAfterTheCutIsCutAgain(String damaged) throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.probe(3).takeSnapshot(1);
        cluster.runMillis(1_000);
        cluster.repartitionUntil(StockedCluster.SWITCH);
        heal(cluster, damaged);
        assertThat(cluster.disk(3).exists("next/ready")).isFalse();
        cluster.repartition();
        cutPower(cluster);
        cluster.requireHealth(8);
    }

    @Test
    void aNodeThatHealsAfterTheOtherNodesHaveSwitchedMissesTheRepartition() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.repartitionUntil(StockedCluster.SWITCH);
        cluster.repartition(3);
        heal(cluster, "wal/");
        assertThat(cluster.repartition().missed()).containsExactly(3);
        cluster.replace(3);
        cluster.requireHealth(8);
    }

    @Test
    void aCutWithWholeSnapshotsIsNotWithdrawn() throws InterruptedException, IOException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.repartitionUntil(StockedCluster.SWITCH);
        NextFiles next = new NextFiles(cluster.disk(3));
        for (int child : next.readyPartitions()) {
            try (SnapshotWriter file = next.create(child, new Configuration(0, List.of(3L)))) {
                file.write(new byte[100], 0, 100);
                file.commit();
            }
        }
        heal(cluster, "wal/");
        assertThat(next.readyPartitions()).hasSize(8);
    }

    /** Restarts node 3 with damage in this directory. */
    private static void heal(StockedCluster cluster, String damaged) {
        cluster.crash(3);
        assertThat(cluster.disk(3).rot(path -> path.startsWith(damaged), damaged.equals("wal/")))
                .isPresent();
        assertThat(cluster.startDamaged(3)).isTrue();
        assertThat(cluster.disk(3).paths()).anyMatch(path -> path.startsWith("damaged-"));
    }

    @Test
    void aNodeWithASlowLogIsReadyOnlyWhenItsDiskHasTheClosures() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(5, 5);
        int slow = cluster.nodes().stream()
                .filter(node -> cluster.ledBy(node).isEmpty())
                .findFirst()
                .orElseThrow();
        cluster.before(CLOSE, () -> cluster.stallLoop(slow, "log", 1_500));
        cluster.repartitionUntil(StockedCluster.SWITCH);
        StoppedNode afterPowerCut = stopped(cluster, slow);
        assertThat(IntStream.range(0, 4))
                .allMatch(parent -> load(afterPowerCut, parent).isFinal());
    }

    @Test
    void anEmptyNodeWaitsForTheRealSnapshots() throws InterruptedException {
        StockedCluster cluster = withStubs(3);
        cluster.replace(3);
        cluster.requireHealth(8);
    }

    @Test
    void aRecoveryKeepsTheItemsOfASurvivorThatHasOnlyStubs() throws InterruptedException {
        StockedCluster cluster = withStubs(3);
        cluster.nodes().forEach(cluster::crash);
        cluster.start(1);
        cluster.runMillis(2_000);
        assertThat(cluster.stubs(1)).isEqualTo(8);
        Recovery recovery = new Recovery(cluster.file(cluster.ring()), new Terminal(cluster, 60_000));
        recovery.carryOut(recovery.plan());
        cluster.requireService(cluster.client(1));
        cluster.runUntil(() -> cluster.stubs(1) == 0, 10_000, "the survivor has its snapshots");
        cluster.crash(1);
        deleteOldFiles(cluster.disk(1));
        cluster.start(1);
        cluster.runMillis(2_000);
        cluster.requireService(cluster.client(1));
    }

    @Tag("check")
    @Test
    void aFullCacheEvictsColdItemsThatAreStillInTheParents() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(1, 1, options -> {
            options.memoryBytes = 1 << 20;
            options.cachePrefixes = List.of("page");
        });
        String value = "x".repeat(500);
        TextClient first = cluster.client(1);
        IntStream.range(0, 2_500).forEach(i -> first.ask(TextClient.set("page" + i, 0, value)));
        assertThat(cluster.stats(1, "stats").get("evictions")).isNotEqualTo("0");
        cluster.repartition();
        TextClient client = cluster.client(1);
        for (int i = 0; i < 300; i++) {
            assertThat(client.ask(TextClient.set("page:new" + i, 0, value))).isEqualTo("STORED");
        }
        assertThat(cluster.probe(1).store().stores()).allMatch(PartitionStore::isInheriting);
        assertThat(IntStream.range(0, 300)
                        .filter(i -> client.ask("get page:new" + i).startsWith("VALUE")))
                .hasSizeGreaterThan(290);
        cluster.requireHealth(8);
    }

    @Test
    void theOldFilesAreNeedlessWhenTheCommandEnds() throws InterruptedException {
        StockedCluster cluster = withStubs(1);
        cluster.repeatCommand();
        deleteOldFiles(cluster.disk(1));
        cutPower(cluster);
        cluster.requireHealth(8);
    }

    @Test
    void theNextRepartitionWaitsForTheRealSnapshots() throws InterruptedException {
        StockedCluster cluster = withStubs(1);
        cluster.syncDelay(1, 50);
        cluster.before(CLOSE, () -> assertThat(cluster.stubs(1)).isZero());
        cluster.repartition(new Closure(16, false));
        cutPower(cluster);
        cluster.requireHealth(16);
    }

    @Test
    void aListOfKeysHasTheItemsThatWereStillInTheParents() throws InterruptedException {
        assertThat(withStubs(1)
                        .askRaw(1, "lru_crawler metadump all\r\n", "END\r\n")
                        .lines())
                .filteredOn(line -> line.startsWith("key=key"))
                .hasSize(StockedCluster.ITEMS);
    }

    @Test
    void aComparisonSkipsAChildThatLacksItems() throws InterruptedException {
        StockedCluster cluster = withStubs(3);
        cluster.nodes().forEach(node -> cluster.probe(node).compareReplicas());
        cluster.runMillis(500);
        cluster.requireHealth(8);
    }

    @Test
    void aNodeWithoutItsOldFilesGetsItsReplicasFromTheOtherNodes() throws InterruptedException {
        StockedCluster cluster = withStubs(3);
        cluster.crash(3);
        deleteOldFiles(cluster.disk(3));
        assertThat(cluster.startDamaged(3)).isTrue();
        assertThat(cluster.disk(3).paths()).anyMatch(path -> path.startsWith("damaged-"));
        cluster.requireHealth(8);
    }

    @Test
    void aSingleNodeWithDamagedOldFilesRefusesToStartAndChangesNothing() throws InterruptedException {
        StockedCluster cluster = withStubs(1);
        cluster.crash(1);
        MemoryDisk intact = cluster.disk(1).copy(0);
        assertThat(cluster.disk(1).rot(path -> path.startsWith(OLD + "wal/"), true))
                .isPresent();
        assertThat(cluster.startDamaged(1)).isFalse();
        assertThat(cluster.disk(1).paths()).containsAll(intact.paths());
    }

    @Test
    void aRunningNodeNoticesThatItsOldFilesAreGoneUntilItHasItsSnapshots() throws InterruptedException {
        StockedCluster cluster = withStubs(1);
        deleteOldFiles(cluster.disk(1));
        cluster.runUntil(() -> cluster.facts(1).disk().damagedFiles() == 8, 2_500, "the node notices the loss");
        cluster.runUntil(() -> cluster.stubs(1) == 0, 5_000, "the node has its snapshots");
        cutPower(cluster);
        cluster.requireHealth(8);
    }

    @Test
    void aBackupOfAStoppedNodeHasOldAndNewItems() throws InterruptedException {
        StockedCluster cluster = withStubs(1);
        cluster.set(1, "later", "new");
        StoppedNode node = stopped(cluster, 1);
        assertThat(IntStream.range(0, 8)
                        .mapToLong(child -> load(node, child).itemCount())
                        .sum())
                .isEqualTo(StockedCluster.ITEMS + 1);
    }

    @Test
    void aBackupDoesNotUseAStubWithoutItsParent() throws InterruptedException {
        StockedCluster cluster = withStubs(1);
        deleteOldFiles(cluster.disk(1));
        StoppedNode node = stopped(cluster, 1);
        assertThat(node.damage()).isNotEmpty().allMatch(damage -> damage.contains("before-ring-2"));
        assertThat(node.end(0).index()).isZero();
    }

    @Test
    void theTrashUndoesAFlushOfAStubWhileTheOldFilesExist() throws InterruptedException, IOException {
        StockedCluster cluster = withStubs(1);
        cluster.set(1, "later", "new");
        assertThat(cluster.client(1).ask("flush_all")).isEqualTo("OK");
        cluster.repeatCommand();
        long items = 0;
        for (var replica : stopped(cluster, 1).trash()) {
            items += replica.loadBeforeFlush(replica.flushes().get(0).index()).itemCount();
        }
        assertThat(items).isEqualTo(StockedCluster.ITEMS + 1);
        deleteOldFiles(cluster.disk(1));
        assertThatThrownBy(stopped(cluster, 1).trash().get(0)::flushes).hasMessageContaining("before-ring-2");
    }

    private static StoppedNode stopped(StockedCluster cluster, int node) {
        cluster.crash(node);
        try {
            return MachineSnapshot.read(cluster, node);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static PartitionStore load(StoppedNode node, int partition) {
        try {
            return node.load(partition, Long.MAX_VALUE);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
