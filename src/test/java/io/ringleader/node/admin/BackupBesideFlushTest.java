package io.ringleader.node.admin;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.backup.RunningCluster;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One transaction has stored an item in each partition. Then a client of a proxy sends {@code flush_all}, and a backup begins. */
@Tag("check")
class BackupBesideFlushTest {
    private static final int PARTITIONS = 4;

    @TempDir
    Path directory;

    private OneThreadCluster cluster;
    private SimProxy proxy;
    private TextClient client;

    private void start(int partitions) {
        cluster = OneThreadCluster.forProxies(1, options -> options.partitions = partitions);
        cluster.runUntil(
                () -> partitions == 1 || !cluster.ledBy(cluster.followerOf(0)).isEmpty(), 20_000, "two nodes lead");
        cluster.runMillis(3_000); // the leaders settle
        proxy = new SimProxy(cluster, 1).awaitReady();
        client = proxy.client();
        String sets = IntStream.range(0, partitions)
                .mapToObj(partition -> TextClient.set(cluster.keyOf(partition, 0), 0, "v") + "\r\n")
                .collect(joining());
        assertThat(client.ask(TextClient.transaction(sets))).isEqualTo("STORED");
    }

    /** Returns the number of items. */
    private long backUp() throws Exception {
        Path path = Files.createTempFile(directory, "", ".backup");
        try (SeekableByteChannel file = Files.newByteChannel(path, StandardOpenOption.WRITE)) {
            return new RunningCluster(cluster.config(), new Terminal(cluster, 200_000))
                    .backUp(file, new PrintWriter(Writer.nullWriter()));
        }
    }

    /** Returns when the flush has emptied all partitions except those of one leader. A flush first reads in partition 0. */
    private void flushUnevenly(int delaySeconds) {
        cluster.world().clogLink(proxy.host, SimCluster.host(cluster.followerOf(0)), 200);
        client.send("flush_all " + delaySeconds, answer -> {});
        cluster.runMillis(1_000L * delaySeconds + 20);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "16, 0", "1, 1", "16, 1"})
    void aBackupDuringAFlushHasTheWholeTransactionOrNothing(int partitions, int delaySeconds) throws Exception {
        start(partitions);
        flushUnevenly(delaySeconds);

        assertThat(backUp()).isIn(0L, (long) partitions);
    }

    /** One leader learns of the flush only when the others have emptied their partitions. */
    @Test
    void aBackupWaitsForAFlushThatTakesLongerThanItsDelay() throws Exception {
        start(16);
        cluster.world().clogLink(proxy.host, SimCluster.host(cluster.followerOf(0)), 200);
        List<String> answers = new ArrayList<>();
        client.send("flush_all 1", answers::add);
        cluster.runMillis(20);
        cluster.nodes().forEach(node -> cluster.world().clogLink(proxy.host, SimCluster.host(node), 2_000));
        cluster.runMillis(1_200);

        assertThat(backUp()).isZero();

        assertThat(answers).containsExactly("OK");
    }

    @Test
    void aBackupWaitsForAFlushThatOutlastsItsHolds() throws Exception {
        start(PARTITIONS);
        flushUnevenly(0);
        cluster.nodes().forEach(node -> cluster.world().clogLink(proxy.host, SimCluster.host(node), 2_500));
        cluster.runMillis(2_200);

        assertThat(backUp()).isZero();
    }

    @Test
    void theHoldsOfADeadProxyDoNotPreventBackupsForEver() throws Exception {
        start(PARTITIONS);
        flushUnevenly(0);
        proxy.process.kill();

        assertThat(backUp()).isLessThan(PARTITIONS);
    }

    @Test
    void aFlushInAMinuteDoesNotDelayABackup() throws Exception {
        start(PARTITIONS);
        client.ask("flush_all 60");
        long beganMillis = cluster.nowMillis();

        assertThat(backUp()).isEqualTo(PARTITIONS);

        assertThat(cluster.nowMillis() - beganMillis).isLessThan(500);
    }

    private void repeat(TextClient sender, String command, long pauseMillis) {
        sender.send(command, answer -> cluster.world().after(pauseMillis, () -> repeat(sender, command, pauseMillis)));
    }

    @Test
    void noFlushDelaysTheBackupOfOnePartition() throws Exception {
        start(1);
        repeat(client, "flush_all 2", 1_000);
        cluster.runMillis(100);

        assertThat(backUp()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"flush_all, 100", "flush_all 2, 3000"})
    void aBackupSucceedsBetweenTwoFlushes(String flush, long pauseMillis) throws Exception {
        start(16);
        repeat(client, flush, pauseMillis);
        cluster.runMillis(100);

        assertThat(backUp()).isZero();
    }

    /** A pause stays in a partition without transactions after its time is over. */
    @Test
    void thePausesOfGetsDoNotPreventABackup() throws Exception {
        start(PARTITIONS);
        String sets = TextClient.set(cluster.keyOf(0, 0), 0, "v") + "\r\n" + TextClient.set(cluster.keyOf(1, 0), 0, "v")
                + "\r\n";
        for (int writer = 0; writer < 3; writer++) {
            repeat(proxy.client(), TextClient.transaction(sets), 0);
        }
        String keys = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> cluster.keyOf(partition, 0))
                .collect(joining(" "));
        repeat(client, "get " + keys, 0);
        cluster.runMillis(1_000);

        assertThat(backUp()).isEqualTo(PARTITIONS);
    }

    @Test
    void aBackupThatAlwaysMeetsAFlushFailsAndSaysWhy() {
        start(PARTITIONS);
        repeat(client, "flush_all 2", 1_000);
        cluster.runMillis(100);

        assertThatThrownBy(this::backUp).hasMessageContaining("a flush_all is emptying the partitions");
    }
}
