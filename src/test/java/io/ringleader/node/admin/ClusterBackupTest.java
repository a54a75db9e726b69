package io.ringleader.node.admin;

import static io.ringleader.node.OneThreadCluster.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.BackupReader;
import io.ringleader.cli.backup.RunningCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import io.ringleader.store.item.ItemRecord;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how nodes answer {@code ringleader backup}. */
class ClusterBackupTest {
    private static final String HOLD = "backup hold 77 ";

    @Test
    void casIdsAreRaisedInAllPartitions() {
        OneThreadCluster cluster = running(4).withLatency();
        TextClient client = cluster.client(1);
        assertThat(client.ask("backup raise 1000000")).isEqualTo("OK");
        assertThat(client.ask(HOLD + 2_000)).isEqualTo("OK");
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            assertThat(client.ask(TextClient.set(cluster.keyOf(partition, 0), 0, "v")))
                    .isEqualTo("STORED");
            String told = cluster.client(cluster.leaderOf(partition)).ask("backup " + partition + " 77 cas");
            assertThat(Long.parseLong(told.substring(told.lastIndexOf(' ') + 1)))
                    .isGreaterThan(1_000_000);
        }
    }

    /** The time of the partition does not follow the wall clocks, so it is an hour behind them. */
    @Test
    void aBackupHasExpiryDatesByTheWallClock(@TempDir Path directory) throws Exception {
        OneThreadCluster cluster = OneThreadCluster.onePartition(1);
        cluster.set(1, "key", "v");
        cluster.nodes().forEach(node -> cluster.skew(node, 3_600_000));
        cluster.client(1).ask("touch key 100");
        long expectedMillis = cluster.clock(1).wallMillis() + 100_000;
        Path path = directory.resolve("backup");
        backUp(cluster, path);
        List<ItemRecord> items = new ArrayList<>();
        BackupReader.read(new ByteArrayInputStream(Files.readAllBytes(path)), items::add);
        assertThat(items.get(0).expiresAtMillis()).isBetween(expectedMillis - 1_000, expectedMillis + 1_000);
    }

    private static void backUp(OneThreadCluster cluster, Path path) throws Exception {
        try (SeekableByteChannel file =
                Files.newByteChannel(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            new RunningCluster(cluster.config(), new Terminal(cluster, 60_000))
                    .backUp(file, new PrintWriter(Writer.nullWriter()));
        }
    }

    /** The first attempt sends a hold of 2 s through node 2, and the second attempt follows after 1 s. */
    @Test
    void aBackupEndsTheHoldOfANodeThatHasDied(@TempDir Path directory) throws Exception {
        OneThreadCluster cluster = OneThreadCluster.onePartition(1).withLatency();
        cluster.set(1, "key", "v");
        cluster.runMillis(500);
        List<String> answers = new ArrayList<>();
        afterCommit(cluster, cluster.raft(1).lastIndex() + 1, () -> {
            cluster.kill(2);
            cluster.client(1).send(TextClient.transaction("delete key\r\n"), answers::add);
        });

        backUp(cluster, directory.resolve("backup"));

        assertThat(answers).containsExactly("STORED");
    }

    private static void afterCommit(OneThreadCluster cluster, long index, Runnable task) {
        if (cluster.raft(cluster.leaderOf(0)).commitIndex() >= index) {
            task.run();
        } else {
            cluster.world().after(1, () -> afterCommit(cluster, index, task));
        }
    }

    /** Each piece waits for a piece of a snapshot, so small pieces could never catch up. */
    @ParameterizedTest
    @CsvSource({"0, 200000, 400000", "80, 2000000, 2200000"})
    void onlyABackupThatLagsBehindTheWritesGetsLargePieces(int overwritten, int leastBytes, int mostBytes) {
        OneThreadCluster cluster = running(1, options -> {
            options.useDefaults(1L << 30);
            options.partitions = 1;
        });
        int leader = cluster.leaderOf(0);
        for (int key = 0; key < 80; key++) {
            cluster.set(leader, "key" + key, "a".repeat(100_000));
        }
        assertThat(cluster.client(leader).ask(HOLD + 2_000)).isEqualTo("OK");
        RawClient reader = new RawClient(cluster, leader, "backup 0 77 lenient\r\n");
        cluster.runUntil(() -> !reader.text().isEmpty(), 1_000, "the answer begins");
        reader.setReading(false);
        for (int key = 0; key < overwritten; key++) {
            cluster.set(leader, "key" + key, "b".repeat(100_000));
        }
        reader.setReading(true);
        cluster.runUntil(() -> reader.text().endsWith("END\r\n"), 10_000, "the answer ends");

        int largestBytes = Pattern.compile("ITEMS (\\d+)\r\n")
                .matcher(reader.text())
                .results()
                .mapToInt(line -> Integer.parseInt(line.group(1)))
                .max()
                .orElseThrow();
        assertThat(largestBytes).isBetween(leastBytes, mostBytes);
    }

    @ParameterizedTest
    @CsvSource({"1000000, 1, 500000", "100000000, 16, 2097152", "100000000, 64, 524288"})
    void thePiecesOfALaggingBackupStaySmallWithASmallHeapOrManyPartitions(
            long reserveBytes, int partitions, long bytes) {
        assertThat(PartitionDump.catchUpBytes(1L << 30, reserveBytes, partitions))
                .isEqualTo(bytes);
    }

    @Test
    void aPartitionIsReadOnlyDuringAHold() {
        OneThreadCluster cluster = running(2).withLatency();
        assertThat(cluster.client(1).ask("backup 0 77 keys"))
                .isEqualTo("SERVER_ERROR transactions are not held in partition 0");
        TextClient client = cluster.client(cluster.leaderOf(0));
        assertThat(client.ask(HOLD + 2_000)).isEqualTo("OK");
        assertThat(client.ask("backup 0 77 keys")).matches("PARTITION 0 \\d+ 0 \\d+");
    }

    @Test
    void aBackupWhoseHoldHasExpiredIsRefused() {
        OneThreadCluster cluster = running(3).withLatency();
        Bank bank = new Bank(cluster, 3);
        TextClient client = cluster.client(1);
        assertThat(client.ask(HOLD + 100)).isEqualTo("OK");
        cluster.runMillis(200);
        bank.transfer(cluster.client(2), 5);
        cluster.runUntil(() -> bank.transferred == 5, 5_000, "money has been moved");
        assertThat(client.ask(HOLD + 0)).startsWith("SERVER_ERROR transactions were not held until now in partition ");
    }

    @Test
    void aHoldEndsWithItsConnection() {
        OneThreadCluster cluster = running(7).withLatency();
        TextClient backup = cluster.client(1);
        assertThat(backup.ask(HOLD + 16_000)).isEqualTo("OK");

        backup.close();
        cluster.runMillis(200);

        assertThat(cluster.client(2).ask(TextClient.transaction("set a 0 0 1\r\n1\r\n")))
                .isEqualTo("STORED");
    }

    @Test
    void contendedTransactionsHaveTheirTurnBetweenTwoBackups() {
        OneThreadCluster cluster = running(7).withLatency();
        TextClient backup = cluster.client(1);
        String transaction =
                TextClient.transaction("delete " + cluster.keyOf(0, 0) + "\r\ndelete " + cluster.keyOf(1, 0) + "\r\n");
        List<String> answers = new ArrayList<>();
        backup.ask(HOLD + 2_000);
        for (int i = 0; i < 12; i++) {
            cluster.client(1 + i % 3).send(transaction, answers::add);
        }
        cluster.runMillis(300);
        backup.ask(HOLD + 0);

        assertThat(backup.ask("backup hold 78 2000")).isEqualTo("OK");

        assertThat(answers).hasSize(12).containsOnly("STORED");
    }

    @Test
    void aHoldWaitsForAPreparedTransactionAlthoughOneCommitTakesOverASecond() {
        OneThreadCluster cluster = running(7, options -> options.commandTimeoutMillis = 14_000);
        String transaction =
                TextClient.transaction("delete " + cluster.keyOf(0, 0) + "\r\ndelete " + cluster.keyOf(1, 0) + "\r\n");
        cluster.client(1).ask(transaction);
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 700));
        cluster.client(1).send(transaction, answer -> {});
        cluster.runMillis(100);

        assertThat(cluster.client(2).ask(HOLD + 16_000)).isEqualTo("OK");
    }

    @Test
    void aHoldThatIsReleasedWhileItWaitsNeverBegins() {
        OneThreadCluster cluster = running(7).withLatency();
        TextClient backup = cluster.client(1);
        backup.ask(HOLD + 2_000);
        cluster.runMillis(300);
        backup.ask(HOLD + 0);
        backup.send("backup hold 78 60000", answer -> {});
        cluster.runMillis(100);

        cluster.client(1).ask("backup hold 78 0");
        cluster.runMillis(2_000);

        assertThat(cluster.client(2).ask(TextClient.transaction("delete a\r\n")))
                .isEqualTo("STORED");
    }

    /** Begins 100 holds, which prevent new transactions. A node accepts no more at the same time. */
    private static TextClient beginHolds(OneThreadCluster cluster, int millis) {
        TextClient client = cluster.client(1);
        for (int holder = 1; holder <= 100; holder++) {
            assertThat(client.ask("backup hold " + holder + " " + millis)).isEqualTo("OK");
        }
        return client;
    }

    @Test
    void aNodeRefusesAHoldIfTooManyAreInForce() {
        TextClient client = beginHolds(running(5).withLatency(), 99_999);
        assertThat(client.ask("backup hold 101 2000"))
                .isEqualTo("SERVER_ERROR too many backups hold transactions, try again later");
    }

    /**
     * A partition forgets an expired hold when the next transaction begins. If there are no transactions, the node must
     * release the hold.
     */
    @Test
    void anExpiredHoldIsReleasedIfThereAreTooMany() {
        TextClient client = beginHolds(running(6).withLatency(), 1);
        assertThat(client.ask("backup hold 101 2000")).isEqualTo("OK");
        assertThat(client.ask("backup hold 1 0")).startsWith("SERVER_ERROR transactions were not held until now");
    }
}
