package io.ringleader.cli.backup;

import static io.ringleader.node.OneThreadCluster.setKeys;
import static io.ringleader.storage.Storage.newestSegment;
import static io.ringleader.storage.Storage.paths;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.backup.BackupReader;
import io.ringleader.cli.recover.Recovery;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.repartition.StockedCluster;
import io.ringleader.storage.DataDirectory;
import io.ringleader.store.command.Closure;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class StoppedClusterTest {
    /** With so many keys, the log of each partition is read in several pieces. */
    private static final int KEYS = 300;

    @TempDir
    Path directory;

    private final StringWriter warnings = new StringWriter();

    private static SimCluster filled(long seed) {
        ClusterOptions options = new ClusterOptions();
        options.partitions = 2;
        options.snapshotLogBytes = 10 << 20;
        SimCluster cluster = new SimCluster(seed, options).start().awaitLeaders();
        TextClient client = cluster.client(1);
        setKeys(client, KEYS, i -> "v".repeat(3_000));
        return cluster;
    }

    @Test
    void aBackupTakesEachPartitionFromACopyThatIsNotDamaged() throws IOException {
        SimCluster cluster = filled(1);
        for (int node = 1; node <= 2; node++) {
            cluster.probe(node).takeSnapshot(node - 1);
        }
        cluster.runMillis(1_000);
        for (int node = 1; node <= 2; node++) {
            cluster.kill(node);
            flipABitInTheSnapshot(cluster.disk(node), node - 1);
        }

        StringWriter said = new StringWriter();
        long items = new StoppedCluster(List.of(copy(cluster, 1), copy(cluster, 2)))
                .backUp(new ByteArrayOutputStream(), new PrintWriter(said));

        assertThat(items).isEqualTo(KEYS);
        assertThat(said.toString()).contains("1/snapshots/0/", "2/snapshots/1/", "The backup does not use this copy.");
    }

    @Test
    void aBackupHasAllPartitionsOfWhichAnUndamagedCopyIsLeft() throws IOException {
        SimCluster cluster = filled(1);
        cluster.probe(1).takeSnapshot(0);
        cluster.runMillis(1_000);
        cluster.kill(1);
        flipABitInTheSnapshot(cluster.disk(1), 0);

        StringWriter said = new StringWriter();
        StoppedCluster stopped = new StoppedCluster(List.of(copy(cluster, 1)));
        long items = stopped.backUp(new ByteArrayOutputStream(), new PrintWriter(said));

        assertThat(items)
                .isEqualTo(IntStream.range(0, KEYS)
                        .filter(i -> cluster.partitionOf("key" + i) == 1)
                        .count());
        assertThat(stopped.missing()).containsExactly(0);
        assertThat(said.toString()).contains("WARNING: all items are missing in partitions [0]");
    }

    @Test
    void twoClustersWithTheSameNameAreNotMixed() throws IOException {
        SimCluster old = filled(1);
        SimCluster next = filled(2);
        old.kill(1);
        next.kill(2);
        StoppedCluster mixed = new StoppedCluster(List.of(copy(old, 1), copy(next, 2)));

        assertThatThrownBy(() -> mixed.backUp(new ByteArrayOutputStream(), new PrintWriter(new StringWriter())))
                .hasMessageContaining("belong to different clusters");
    }

    @Test
    void aReplicaThatWasReplacedDoesNotCountAsAVoter() throws IOException {
        SimCluster cluster = filled(1);
        cluster.kill(3);
        MemoryDisk old = cluster.wipe(3);
        cluster.start(3);
        cluster.awaitPlacement();
        cluster.runMillis(1_000);
        cluster.kill(1);
        cluster.kill(3);
        Path first = copy(cluster, 1);
        Path replaced = copy(cluster, old, 3, "old");

        assertThat(warnings(first, replaced)).contains("the last writes may be missing in partitions [0, 1]");
        assertThat(warnings(first, copy(cluster, 3))).doesNotContain("WARNING");
    }

    @Test
    void aDirectoryThatHasGoneBackInTimeDoesNotCountAsAVoter() throws IOException {
        SimCluster cluster = filled(1);
        MemoryDisk snapshot = cluster.disk(3).copy(1);
        send(cluster, TextClient.set("later", 0, "1"));
        cluster.runMillis(12_000);

        assertThat(warnings(copy(cluster, 1), copy(cluster, snapshot, 3, "old")))
                .contains("old was reverted", "the last writes may be missing in partitions [0, 1]");
    }

    /** Node 2 is down from before the snapshot, so it cannot notice that node 3 has forgotten the write. */
    @Test
    void writesThatALaterLeaderHasReplacedAreReported() throws IOException {
        SimCluster cluster = filled(1);
        cluster.kill(2);
        cluster.runMillis(10_000); // until the leaders stay, so that the write has the term of the snapshot
        MemoryDisk snapshot = cluster.disk(3).copy(1);
        send(cluster, TextClient.set(cluster.keyOf(1, 0), 0, "1"));
        cluster.kill(1);
        cluster.kill(3);
        cluster.replaceDisk(3, snapshot);
        cluster.start(2);
        cluster.start(3);
        cluster.awaitLeaders().runMillis(1_000);

        assertThat(warnings(copy(cluster, 1), copy(cluster, 2), copy(cluster, 3)))
                .containsPattern("1 has entries of partitions \\[(0, )?1] that a later leader has replaced");
    }

    /** Returns the items in a backup of the disks of these nodes, by key. */
    private Map<String, ItemRecord> beforeFlush(SimCluster cluster, int number, int... nodes) throws IOException {
        List<Path> copies = new ArrayList<>();
        for (int node : nodes) {
            copies.add(copy(cluster, node));
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new StoppedCluster(copies, number).backUp(out, new PrintWriter(warnings));
        Map<String, ItemRecord> items = new TreeMap<>();
        BackupReader.read(
                new ByteArrayInputStream(out.toByteArray()), item -> items.put(new String(item.key(), UTF_8), item));
        return items;
    }

    private static void send(SimCluster cluster, String... commands) {
        TextClient client = cluster.client(1);
        for (String command : commands) {
            assertThat(client.ask(command)).isIn("OK", "STORED");
        }
        cluster.runMillis(1_000);
    }

    @Test
    void theItemsOfBeforeEachFlushCanBeSaved() throws IOException {
        SimCluster cluster = filled(1);
        send(cluster, "flush_all", TextClient.set("between", 0, "1"), "flush_all", TextClient.set("after", 0, "1"));

        assertThat(beforeFlush(cluster, 1, 1, 2)).containsOnlyKeys("between");
        assertThat(beforeFlush(cluster, 2, 1, 2)).hasSize(KEYS).doesNotContainKeys("between", "after");
        assertThat(warnings.toString()).isEmpty();
        assertThatThrownBy(() -> beforeFlush(cluster, 3, 1, 2)).hasMessageContaining("no log with that flush_all");
    }

    @Test
    void aDelayedFlushCountsWhenItTakesEffect() throws IOException {
        SimCluster cluster = filled(1);
        send(cluster, "flush_all 5", TextClient.set("meanwhile", 0, "1"));
        cluster.runMillis(6_000);
        assertThat(cluster.client(1).ask("get meanwhile key0 key1 key2 key3 key4 key5"))
                .isEqualTo("END");

        assertThat(beforeFlush(cluster, 1, 1, 2)).hasSize(KEYS + 1);
    }

    @Test
    void itemsOfBeforeAFlushExpireAsIfTheyHadStayed() throws IOException {
        SimCluster cluster = filled(1);
        send(cluster, TextClient.set("lock", 10, "1"), "flush_all");
        cluster.runMillis(10_000);
        send(cluster, TextClient.set("lock", 0, "2"));

        assertThat(beforeFlush(cluster, 1, 1).get("lock").expiresAtMillis()).isBetween(1L, System.currentTimeMillis());
    }

    @Test
    void aFlushThatASnapshotHasReplacedIsTakenFromAnotherNode() throws IOException {
        SimCluster cluster = filled(1);
        send(cluster, "flush_all");
        cluster.probe(1).takeSnapshot(0);
        cluster.runMillis(1_000);
        emptyTrash(cluster.disk(1));

        assertThat(beforeFlush(cluster, 1, 1, 2)).hasSize(KEYS);
        assertThat(warnings.toString()).isEmpty();
        assertThat(beforeFlush(cluster, 1, 1)).hasSizeLessThan(KEYS);
        assertThat(warnings.toString()).contains("all items are missing in partitions [0]");
    }

    @Test
    void anEarlierFlushOfANodeThatWasDownIsNotTakenForTheLast() throws IOException {
        SimCluster cluster = filled(1);
        send(cluster, "flush_all");
        cluster.kill(3);
        send(cluster, TextClient.set("between", 0, "1"), "flush_all");
        for (int partition = 0; partition < 2; partition++) {
            cluster.probe(1).takeSnapshot(partition);
            cluster.runMillis(1_000);
        }
        emptyTrash(cluster.disk(1));

        assertThatThrownBy(() -> beforeFlush(cluster, 1, 1, 3)).hasMessageContaining("no log with that flush_all");
    }

    /** Returns a cluster whose nodes have put their stubs into the trash. */
    private static StockedCluster flushedAsStubs() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.repartition();
        send(cluster, "flush_all");
        cluster.runMillis(5_000);
        return cluster;
    }

    /** Copies the node, and returns its trash, in which all replicas count as removed. */
    private Path trashOfRemoved(SimCluster cluster, int node) throws IOException {
        Path trash = copy(cluster, node).resolve("trash");
        for (String name : trash.toFile().list()) {
            Files.move(trash.resolve(name), trash.resolve(name.replace("flushed", "removed")));
        }
        return trash;
    }

    @Test
    void aStubWithoutItsParentYieldsToTheCopyInAnotherTrash() throws IOException, InterruptedException {
        StockedCluster cluster = flushedAsStubs();
        paths(cluster.disk(1), "before-ring-2/.*").forEach(cluster.disk(1)::remove);
        Path orphans = trashOfRemoved(cluster, 1);
        StoppedCluster stopped = new StoppedCluster(List.of(orphans, trashOfRemoved(cluster, 2)));
        stopped.backUp(new ByteArrayOutputStream(), new PrintWriter(warnings));
        assertThat(stopped.missing()).isEmpty();
        assertThat(warnings.toString())
                .contains("does not use it", "before-ring-2")
                .doesNotContain("from " + orphans);
    }

    @ParameterizedTest
    @ValueSource(strings = {"before-ring-3", "before-ring-3/trash"})
    void aStubInAnOldTrashFindsItsParentAfterAnotherRepartition(String given) throws IOException, InterruptedException {
        StockedCluster cluster = flushedAsStubs();
        cluster.repartition(new Closure(16, false));
        Path node = copy(cluster, 1);
        Files.copy(node.resolve("identity"), node.resolve("before-ring-3/identity")); // simulated nodes lack this file
        assertThat(new StoppedCluster(List.of(node.resolve(given)), 1)
                        .backUp(new ByteArrayOutputStream(), new PrintWriter(warnings)))
                .isEqualTo(24);
    }

    private static void emptyTrash(MemoryDisk disk) {
        paths(disk, "trash/.*").forEach(disk::remove);
    }

    private static void takeSnapshots(SimCluster cluster) {
        for (int partition = 0; partition < 2; partition++) {
            for (int node : cluster.nodes()) {
                cluster.probe(node).takeSnapshot(partition);
            }
            cluster.runMillis(1_000);
        }
    }

    @Test
    void aFlushCountsEvenIfTheTrashHasNotKeptItsEvictableItems() throws IOException {
        ClusterOptions options = new ClusterOptions();
        options.partitions = 2;
        options.cachePrefixes = List.of("page");
        SimCluster cluster = new SimCluster(1, options).start().awaitLeaders();
        List<String> keys = List.of(cluster.keyOf(0, 0), cluster.keyOf(1, 0), "page1", "page2");
        for (String key : keys) {
            send(cluster, TextClient.set(key, 0, "1"), "flush_all");
            takeSnapshots(cluster);
        }

        assertThat(beforeFlush(cluster, 1, 1, 2)).containsOnlyKeys("page2");
        assertThatThrownBy(() -> beforeFlush(cluster, 2, 1, 2)).hasMessageContaining("no log with that flush_all");
        assertThat(warnings.toString()).contains("Partition 0 had only evictable items");
        assertThat(beforeFlush(cluster, 3, 1, 2)).containsOnlyKeys(keys.get(1));
        assertThat(beforeFlush(cluster, 4, 1, 2)).containsOnlyKeys(keys.get(0));
    }

    @Test
    void aFlushOfAnEarlierTermCountsOnceIfItIsInALogAndInATrash() throws IOException {
        SimCluster cluster = filled(1);
        send(cluster, "flush_all");
        cluster.nodes().forEach(cluster::kill);
        cluster.start().awaitLeaders();
        send(cluster, "flush_all");
        cluster.probe(1).takeSnapshot(0);
        cluster.runMillis(1_000);

        assertThatThrownBy(() -> beforeFlush(cluster, 3, 1, 2)).hasMessageContaining("no log with that flush_all");
    }

    @Test
    void theTrashHasEachFlushAfterAnyNumberOfSnapshots() throws IOException {
        SimCluster cluster = filled(1);
        takeSnapshots(cluster);
        for (String key : List.of("first", "second", "third")) {
            send(cluster, TextClient.set(key, 0, "1"), "flush_all");
            takeSnapshots(cluster);
            send(cluster, TextClient.set("after-" + key, 0, "1"));
            takeSnapshots(cluster);
        }
        send(cluster, "flush_all");

        assertThat(beforeFlush(cluster, 1, 1, 2)).containsOnlyKeys("after-third");
        assertThat(beforeFlush(cluster, 2, 1, 2)).containsOnlyKeys("after-second", "third");
        assertThat(beforeFlush(cluster, 4, 1, 2)).hasSize(KEYS + 1).containsKey("first");
        assertThat(warnings.toString()).isEmpty();
    }

    @Test
    void writesInTheSameEntryAsTheFlushAreSaved() throws IOException {
        ClusterOptions options = new ClusterOptions();
        options.partitions = 1;
        SimCluster cluster = new SimCluster(1, options).start().awaitLeaders();
        List<TextClient> clients =
                Stream.generate(() -> cluster.client(1)).limit(3).toList();
        clients.forEach(client -> client.ask("version"));
        cluster.stallDisk(1, 100);
        cluster.stallDisk(2, 100);
        cluster.stallDisk(3, 100);
        List<String> commands = List.of(TextClient.set("a", 0, "1"), TextClient.set("b", 0, "1"), "flush_all");
        for (int i = 0; i < commands.size(); i++) {
            clients.get(i).send(commands.get(i), answer -> {});
            cluster.runMillis(10);
        }
        cluster.runMillis(1_000);

        assertThat(beforeFlush(cluster, 1, 1, 2)).containsOnlyKeys("a", "b");
    }

    /** Node 3 has the first flush in its trash, but has missed the second flush, and then got a snapshot. */
    @Test
    void aFlushBeforeAGapInTheHistoryComesWithAWarning() throws IOException {
        SimCluster cluster = filled(1);
        send(cluster, "flush_all");
        takeSnapshots(cluster);
        cluster.kill(3);
        setKeys(cluster.client(1), KEYS, i -> "between");
        send(cluster, "flush_all");
        for (int partition = 0; partition < 2; partition++) {
            cluster.probe(1).takeSnapshot(partition);
            cluster.probe(2).takeSnapshot(partition);
            cluster.runMillis(1_000);
        }
        cluster.start(3);
        cluster.awaitEqualReplicas();
        emptyTrash(cluster.disk(1));

        assertThat(beforeFlush(cluster, 1, 1, 3).get("key0").value()).hasSize(3_000);
        assertThat(warnings.toString())
                .contains(
                        "if these nodes were down during a flush_all, or have lost it from their trash",
                        "there may have been a later flush_all in partitions [0, 1]");
    }

    @Test
    void aFlushFromBeforeARepartitionIsInTheDirectoryThatTheErrorNames() throws Exception {
        StockedCluster cluster = new StockedCluster(3, 3);
        send(cluster, "flush_all");
        cluster.repartition();
        Path node = copy(cluster, 1);
        Path old = node.resolve("before-ring-2");
        Files.copy(node.resolve("identity"), old.resolve("identity")); // simulated nodes lack this file
        PrintWriter terminal = new PrintWriter(warnings);
        assertThatThrownBy(() -> new StoppedCluster(List.of(node), 1).backUp(new ByteArrayOutputStream(), terminal))
                .hasMessageContaining(old.toString());
        assertThat(new StoppedCluster(List.of(old), 1).backUp(new ByteArrayOutputStream(), terminal))
                .isEqualTo(24);
    }

    @Test
    void aFlushAfterARecoveryIsLaterThanALostFlushWithAHigherIndex() throws IOException, InterruptedException {
        OneThreadCluster cluster = OneThreadCluster.ofSize(1, 3, 2);
        cluster.set(1, "wanted", "1");
        cluster.runMillis(500);
        cluster.kill(3);
        setKeys(cluster.client(1), KEYS, i -> "lost");
        send(cluster, "flush_all");
        cluster.runMillis(500);
        cluster.kill(1);
        cluster.kill(2);
        cluster.start(3);
        Recovery recovery = new Recovery(cluster.config(), new Terminal(cluster, 60_000));
        recovery.carryOut(recovery.plan());
        cluster.start().awaitPlacement();
        send(cluster, "flush_all");
        takeSnapshots(cluster);
        paths(cluster.disk(1), "trash/.*-flushed-.*").forEach(cluster.disk(1)::remove);
        List<Path> trashes =
                List.of(copy(cluster, 1).resolve("trash"), copy(cluster, 3).resolve("trash"));
        assertThat(new StoppedCluster(trashes, 1).backUp(new ByteArrayOutputStream(), new PrintWriter(warnings)))
                .isOne();
    }

    @Test
    void aMistypedTrashIsReported() throws IOException {
        OneThreadCluster cluster = OneThreadCluster.withSpares(1, 1, 2);
        setKeys(cluster.client(1), KEYS, i -> "v");
        cluster.apply(3, 1, 2, 4);
        cluster.awaitPlacement();
        cluster.runMillis(2_000);
        Path node = copy(cluster, 3);

        assertThat(warnings(node.resolve("trash"), node.resolve("mistyped/trash")))
                .contains("mistyped/trash is empty or does not exist");
    }

    @Test
    void theTrashOfARunningNodeHasItsRemovedReplicas() throws IOException {
        OneThreadCluster cluster = OneThreadCluster.withSpares(1, 1, 2);
        setKeys(cluster.client(1), KEYS, i -> "v".repeat(1_000));
        cluster.apply(3, 1, 2, 4);
        cluster.awaitPlacement();
        cluster.runMillis(2_000);
        StoppedCluster trash = new StoppedCluster(List.of(copy(cluster, 3).resolve("trash")));

        assertThat(trash.backUp(new ByteArrayOutputStream(), new PrintWriter(warnings)))
                .isEqualTo(KEYS);
        assertThat(trash.missing()).isEmpty();
        assertThat(warnings.toString()).contains("-partition-1-removed-");
    }

    @Test
    void aFormerSingleNodeDoesNotOutrankTheNodesThatWereAddedLater() throws IOException {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.nodes = 1;
            options.replicas = 1;
            options.spares = 2;
        });
        MemoryDisk snapshot = cluster.disk(1).copy(1);
        cluster.apply(3, 1, 2, 3);
        cluster.awaitPlacement();
        setKeys(cluster.client(2), KEYS, i -> "new");
        cluster.runMillis(12_000);
        cluster.nodes().forEach(cluster::kill);
        cluster.replaceDisk(1, snapshot);
        for (int start = 0; start < 9; start++) {
            cluster.start(1);
            cluster.runMillis(500);
            cluster.kill(1);
        }
        StoppedCluster all = new StoppedCluster(List.of(copy(cluster, 1), copy(cluster, 2), copy(cluster, 3)));

        assertThat(all.backUp(new ByteArrayOutputStream(), new PrintWriter(warnings)))
                .isEqualTo(KEYS);
    }

    private static String warnings(Path... directories) throws IOException {
        StringWriter said = new StringWriter();
        new StoppedCluster(List.of(directories)).backUp(new ByteArrayOutputStream(), new PrintWriter(said));
        return said.toString();
    }

    /** Follows "Backups of directories" in docs/disasters.md. */
    @Test
    void dataThatAllNodesHaveSetAsideCanBeRead() throws IOException {
        SimCluster cluster = filled(1);
        cluster.nodes().forEach(cluster::kill);
        List<Path> rests = new ArrayList<>();
        for (int node : cluster.nodes()) {
            MemoryDisk disk = cluster.disk(node);
            String newest = newestSegment(disk);
            disk.resize(newest, disk.content(newest).length - 1);
            cluster.mayFail(node);
            cluster.start(node);
            cluster.kill(node);
            Path data = copy(cluster, node);
            Path rest = directory.resolve("rest" + node);
            try (Stream<Path> files = Files.list(data)) {
                Files.move(
                        files.filter(file -> file.getFileName().toString().startsWith("damaged-"))
                                .findFirst()
                                .orElseThrow(),
                        rest);
            }
            Files.copy(data.resolve("identity"), rest.resolve("identity"));
            Files.copy(data.resolve("cluster"), rest.resolve("cluster"));
            rests.add(rest);
        }

        StringWriter said = new StringWriter();
        long items = new StoppedCluster(rests).backUp(new ByteArrayOutputStream(), new PrintWriter(said));

        assertThat(items).isEqualTo(KEYS);
        assertThat(said.toString())
                .contains("The newest segment ends here", "The backup uses the log up to the damage.");
    }

    @Test
    void onRequestABackupHasTheItemsBeforeAFlippedBitAndCountsTheLostEntries() throws IOException {
        SimCluster cluster = filled(1);
        for (String value : List.of("DAMAGED", "later", "last")) {
            send(cluster, TextClient.set(cluster.keyOf(1, KEYS), 0, value));
        }
        cluster.kill(1);
        for (String path : paths(cluster.disk(1), "wal/.*")) {
            int at = new String(cluster.disk(1).content(path), StandardCharsets.ISO_8859_1).indexOf("DAMAGED");
            if (at >= 0) {
                cluster.disk(1).flipBit(path, at, 0);
            }
        }
        Path data = copy(cluster, 1);
        assertThatThrownBy(() -> warnings(data)).hasMessageContaining("The write-ahead log is damaged");

        long items = new StoppedCluster(List.of(data), 0, path -> StoppedCluster.openNode(path, true))
                .backUp(new ByteArrayOutputStream(), new PrintWriter(warnings));

        assertThat(items).isEqualTo(KEYS);
        assertThat(warnings.toString())
                .contains("Partition 1 loses the last 3 of its", "the last writes may be missing")
                .doesNotContain("Partition 0");
    }

    private static void flipABitInTheSnapshot(MemoryDisk disk, int partition) {
        String path = paths(disk, "snapshots/" + partition + "/.*").get(0);
        disk.flipBit(path, 3_000, 3);
    }

    /** Copies the files of a simulated node to the real disk. */
    private Path copy(SimCluster cluster, int node) throws IOException {
        return copy(cluster, cluster.disk(node), node, String.valueOf(node));
    }

    private Path copy(SimCluster cluster, MemoryDisk disk, int node, String name) throws IOException {
        Path target = directory.resolve(name);
        DataDirectory.open(target, cluster.config().name(), node, new Random(1)).close();
        for (String path : disk.paths()) {
            Files.createDirectories(target.resolve(path).getParent());
            Files.write(target.resolve(path), disk.content(path));
        }
        return target;
    }
}
