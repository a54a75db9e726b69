package io.ringleader.node.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.backup.RunningCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.node.OneThreadCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("check")
class BackupAtHangingDisksTest {
    private static final int ITEMS = 20;
    private static final long FOR_EVER_MILLIS = 1_000_000;

    @TempDir
    Path directory;

    private final StringWriter terminal = new StringWriter();
    private OneThreadCluster cluster;

    private void start(int partitions) {
        cluster = OneThreadCluster.ofSize(1, 3, partitions);
        cluster.awaitVoters();
        OneThreadCluster.setKeys(cluster.client(1), ITEMS, key -> "v");
        cluster.runMillis(500);
    }

    /** The command is killed after 17 s. */
    private long backUp() throws Exception {
        return backUp(17_000, new PrintWriter(terminal));
    }

    private long backUp(long millis, PrintWriter out) throws Exception {
        try (SeekableByteChannel file = Files.newByteChannel(
                directory.resolve("backup"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            return new RunningCluster(cluster.config(), new Terminal(cluster, millis)).backUp(file, out);
        }
    }

    /** A node reports its disk only after the disk has hung for a second. */
    @ParameterizedTest
    @CsvSource({"1, 1, 0", "1, 2, 0", "1, 3, 0", "1, 1, 3000", "16, 1, 0", "16, 1, 3000"})
    void aBackupFailsSoonAndNamesTheDisksOfAMajority(int partitions, int healthy, long hungMillis) {
        start(partitions);
        List<Integer> hung =
                cluster.nodes().stream().filter(node -> node != healthy).toList();
        hung.forEach(node -> cluster.stallDisk(node, FOR_EVER_MILLIS));
        cluster.runMillis(hungMillis);

        assertThatThrownBy(this::backUp)
                .hasMessageMatching(".*majority \\(node %d at \\S+ its disk hangs.*; node %d at \\S+ its disk hangs.*"
                        .formatted(hung.get(0), hung.get(1)))
                .hasMessageContaining("Repair these disks");
    }

    @Test
    void aBackupWaitsForDisksThatHangForAFewSeconds() throws Exception {
        start(1);
        List.of(2, 3).forEach(node -> cluster.stallDisk(node, 8_000));
        assertThat(backUp()).isEqualTo(ITEMS);
    }

    @Test
    void oneHangingDiskDoesNotDelayABackup() throws Exception {
        start(1);
        cluster.stallDisk(cluster.followerOf(0), FOR_EVER_MILLIS);
        cluster.runMillis(3_000);
        long beganMillis = cluster.nowMillis();
        assertThat(backUp()).isEqualTo(ITEMS);
        assertThat(cluster.nowMillis() - beganMillis).isLessThan(1_000);
    }

    private void loseFilesOfNode3AndStallOtherDisks(long millis) {
        start(2);
        cluster.disk(3).paths().forEach(cluster.disk(3)::remove);
        cluster.runMillis(3_000);
        List.of(1, 2).forEach(node -> cluster.stallDisk(node, millis));
        cluster.runMillis(3_000);
    }

    @Test
    void aBackupReadsTheMemoryOfANodeWithoutFilesWhileTheOtherDisksHang() throws Exception {
        loseFilesOfNode3AndStallOtherDisks(FOR_EVER_MILLIS);
        assertThat(backUp()).isEqualTo(ITEMS);
        assertThat(terminal.toString()).contains("reads the memory");
    }

    /** The remaining node answers after 7 s. It is the first or the second source. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theLastSourceGetsTheFullTimeoutAlthoughItsDiskHangs(int dead) throws Exception {
        loseFilesOfNode3AndStallOtherDisks(10_000);
        PrintWriter out = new PrintWriter(terminal) {
            @Override
            public void println(String line) {
                if (line.contains("reads the memory")) {
                    List.of(dead, 3).forEach(cluster::kill);
                }
            }
        };
        assertThat(backUp(120_000, out)).isEqualTo(ITEMS);
    }
}
