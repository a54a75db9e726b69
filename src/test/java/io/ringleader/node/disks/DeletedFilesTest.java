package io.ringleader.node.disks;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.BackupReader;
import io.ringleader.cli.backup.RunningCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.storage.Storage;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program deletes files under running nodes. */
class DeletedFilesTest {
    private static final String LOGS = ".*\\.log";
    private static final String VALUE = "v".repeat(3_000);

    @TempDir
    Path directory;

    private OneThreadCluster cluster;
    /** Runs after the command has decided to read the memory of the nodes. */
    private Runnable beforeCopy = () -> {};

    private final StringWriter terminal = new StringWriter() {
        @Override
        public void write(String text, int offset, int length) {
            super.write(text, offset, length);
            if (text.contains("reads the memory")) {
                beforeCopy.run();
            }
        }
    };
    private int acknowledged;
    private boolean isComplete;

    @ParameterizedTest
    @ValueSource(strings = {LOGS, "cluster", "wal.newest", ".*"})
    void aSingleNodeAcknowledgesNothingTwoSecondsAfterANeededFileIsGone(String files) {
        start(1, 1, 1);
        delete(1, files);
        assertThat(cluster.client(1).ask(TextClient.set("late", 0, "x"))).startsWith("SERVER_ERROR not applied");
        assertThat(cluster.stats(1, "stats")).containsEntry("files_gone", "1");
        assertThat(cluster.facts(1).filling()).isPresent();
    }

    @Test
    void aFollowerWithoutItsLogIsNoPartOfAMajority() {
        start(1, 3, 1);
        int leader = cluster.leaderOf(0);
        cluster.kill(cluster.followerOf(0));
        delete(cluster.followerOf(0), LOGS);
        assertThat(cluster.client(leader).ask(TextClient.set("late", 0, "x"))).startsWith("SERVER_ERROR");
    }

    @Test
    void otherNodesReplaceALeaderWithoutItsLogAndFillItAfterItsRestart() {
        start(1, 3, 1);
        int leader = cluster.leaderOf(0);
        delete(leader, LOGS);
        cluster.set(leader, "late", "x");
        cluster.runUntil(() -> cluster.leaderOf(0) != leader, 5_000, "another node leads");
        cluster.kill(leader);
        assertThat(cluster.startDamaged(leader)).isTrue();
        cluster.awaitPlacement();
        cluster.awaitEqualReplicas();
    }

    @Test
    void aDeletedSnapshotIsWrittenAgain() {
        start(1, 1, 1);
        cluster.runMillis(5_000);
        delete(1, ".*\\.snap");
        assertThat(cluster.facts(1).disk().damagedFiles()).isOne();
        cluster.crash(1);
        assertThat(cluster.start().awaitLeaders().client(1).value("key0")).isEqualTo(VALUE);
    }

    @Test
    void writesAreRefusedWhileADeletedSnapshotCannotBeWrittenAgain() {
        start(1, 1, 1);
        cluster.runMillis(5_000);
        cluster.disk(1).faults().setDescriptorsGone(true);
        delete(1, ".*\\.snap");
        assertThat(cluster.client(1).ask(TextClient.set("late", 0, "x"))).startsWith("SERVER_ERROR not applied");
        cluster.runMillis(1_000);
        assertThat(cluster.stats(1, "stats")).containsEntry("files_gone", "1");

        cluster.disk(1).faults().clear();
        cluster.runMillis(8_000);
        assertThat(cluster.stats(1, "stats")).containsEntry("files_gone", "0");
        assertThat(cluster.client(1).ask(TextClient.set("late", 0, "x"))).startsWith("STORED");
    }

    @Test
    void aNodeWorksOnWithoutItsTemporaryFiles() {
        start(1, 1, 1);
        delete(1, ".*\\.tmp|nodes");
        OneThreadCluster.setKeys(cluster.client(1), 400, key -> VALUE);
        assertThat(cluster.stats(1, "stats")).containsEntry("files_gone", "0");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void aBackupHasEachAcknowledgedTransactionEvenIfAllNodesHaveLostAllFiles(int seed) throws Exception {
        start(seed, seed % 2 == 0 ? 1 : 3, 2);
        transact(cluster.client(1));
        cluster.runMillis(50);
        cluster.nodes().forEach(node -> cluster.disk(node).paths().forEach(cluster.disk(node)::remove));
        cluster.runMillis(20_000);

        Map<String, String> items = backUp();

        String last = items.get(cluster.keyOf(0, 1_000));
        assertThat(items).hasSize(102).containsEntry("key99", VALUE).containsEntry(cluster.keyOf(1, 1_000), last);
        assertThat(Integer.parseInt(last)).isBetween(acknowledged, acknowledged + 1);
        assertThat(terminal.toString()).doesNotContain("WARNING");
        assertThat(isComplete).isTrue();
    }

    @Test
    void aBackupWithoutAMajoritySavesTheMemoryOfTheLastNodeAndAdvisesNoStop() throws Exception {
        start(1, 3, 1);
        cluster.set(1, "key", "v");
        cluster.runMillis(500);
        List.of(2, 3).forEach(cluster::kill);
        delete(1, ".*");

        assertThat(backUp()).containsEntry("key", "v");

        assertThat(terminal.toString()).contains("reads the memory").doesNotContain("stop the nodes", "--data");
    }

    @Test
    void aBackupFromMemoryWarnsIfANodeIsDown() throws Exception {
        start(1, 3, 1);
        delete(1, LOGS);
        cluster.kill(2);
        assertThat(backUp()).hasSize(100);
        assertThat(terminal.toString()).contains("the last writes may be missing");
        assertThat(isComplete).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aBackupHasWholeTransactionsIfTheClusterBecomesWritableDuringTheCopy(int seed) throws Exception {
        start(seed, seed % 2 == 0 ? 1 : 3, 2);
        cluster.runMillis(5_000);
        cluster.nodes().forEach(node -> cluster.disk(node).faults().setDescriptorsGone(true));
        cluster.nodes().forEach(node -> delete(node, ".*\\.snap"));
        cluster.runMillis(1_000);
        beforeCopy = () -> {
            cluster.nodes().forEach(node -> cluster.disk(node).faults().clear());
            cluster.runMillis(8_000);
            transact(cluster.client(1));
            cluster.runMillis(50);
        };

        Map<String, String> items = backUp();

        assertThat(items).hasSize(102);
        assertThat(items.get(cluster.keyOf(0, 1_000))).isEqualTo(items.get(cluster.keyOf(1, 1_000)));
        assertThat(terminal.toString()).containsOnlyOnce("begins again").doesNotContain("WARNING");
        assertThat(isComplete).isTrue();
    }

    @Test
    void aBackupFromMemoryWarnsIfTheLogWasDeletedBeforeTheNodeHadAppliedIt() throws Exception {
        start(1, 1, 1);
        restartAfterALastWrite();
        delete(1, LOGS);
        requireWarningOfTheLastWrite();
    }

    @Test
    void aBackupFromMemoryWarnsIfNoRestartedNodeKnowsWhatIsCommitted() throws Exception {
        start(1, 3, 1);
        restartAfterALastWrite();
        cluster.nodes().forEach(cluster::isolate);
        cluster.nodes().forEach(node -> delete(node, LOGS));
        cluster.heal();
        requireWarningOfTheLastWrite();
    }

    @Test
    void aBackupFromMemoryIsKeptIfANodeDiesDuringTheCopy() throws Exception {
        start(1, 3, 1);
        cluster.nodes().forEach(node -> delete(node, LOGS));
        beforeCopy = () -> cluster.kill(3);
        assertThat(backUp()).hasSize(100);
        assertThat(terminal.toString()).contains("not all nodes answer").doesNotContain("begins again");
        assertThat(isComplete).isFalse();
    }

    @Tag("check")
    @Test
    void aBackupFromMemoryContinuesAtAnotherReplicaInTheMiddleOfAPartition() throws Exception {
        start(1, 3, 1);
        OneThreadCluster.setKeys(cluster.client(1), 1_000, key -> VALUE);
        cluster.runMillis(500);
        cluster.nodes().forEach(node -> delete(node, LOGS));
        beforeCopy = this::killSourceAfterFirstBytes;
        assertThat(backUp()).hasSize(1_000);
        assertThat(terminal.toString()).contains("cannot be read from");
    }

    private void killSourceAfterFirstBytes() {
        if (directory.resolve("backup").toFile().length() > 1 << 19) {
            cluster.kill(1);
        } else {
            cluster.world().afterMicros(20, this::killSourceAfterFirstBytes);
        }
    }

    private void restartAfterALastWrite() {
        cluster.runMillis(5_000);
        cluster.set(1, "last", "x");
        cluster.nodes().forEach(cluster::kill);
        cluster.start();
    }

    private void requireWarningOfTheLastWrite() throws Exception {
        assertThat(backUp()).isNotEmpty().doesNotContainKey("last");
        assertThat(terminal.toString()).contains("WARNING: writes or parts of transactions may be missing");
        assertThat(isComplete).isFalse();
    }

    private void start(long seed, int nodes, int partitions) {
        cluster = OneThreadCluster.running(seed, options -> {
            options.nodes = nodes;
            options.replicas = nodes;
            options.partitions = partitions;
        });
        cluster.awaitVoters();
        OneThreadCluster.setKeys(cluster.client(1), 100, key -> VALUE);
    }

    /** Deletes the files, and lets two seconds pass. */
    private void delete(int node, String pattern) {
        List<String> paths = Storage.paths(cluster.disk(node), pattern);
        assertThat(paths).isNotEmpty();
        paths.forEach(cluster.disk(node)::remove);
        cluster.runMillis(2_000);
    }

    /** Writes rising numbers to a key of each partition, until a transaction fails. */
    private void transact(TextClient client) {
        String next = Integer.toString(acknowledged + 1);
        String sets = TextClient.set(cluster.keyOf(0, 1_000), 0, next) + "\r\n"
                + TextClient.set(cluster.keyOf(1, 1_000), 0, next) + "\r\n";
        client.send(TextClient.transaction(sets), answer -> {
            if (answer.equals("STORED")) {
                acknowledged++;
                transact(client);
            }
        });
    }

    private Map<String, String> backUp() throws Exception {
        Path path = directory.resolve("backup");
        try (SeekableByteChannel file =
                Files.newByteChannel(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            RunningCluster running = new RunningCluster(cluster.config(), new Terminal(cluster, 60_000));
            running.backUp(file, new PrintWriter(terminal));
            isComplete = running.isComplete();
        }
        Map<String, String> items = new TreeMap<>();
        BackupReader.read(
                new ByteArrayInputStream(Files.readAllBytes(path)),
                item -> items.put(new String(item.key(), US_ASCII), new String(item.value(), US_ASCII)));
        return items;
    }
}
