package io.ringleader.it;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real nodes with the least disk that the manual allows. Each node has a file system of its own. */
@Tag("long")
class SmallDiskIT {
    private static final int MEMORY_MIB = 64;
    private static final int DISK_MIB = 4 * MEMORY_MIB;
    private static final Map<String, Object> SETTINGS = Map.of(
            "limits.memory_bytes",
            MEMORY_MIB << 20,
            "limits.wal_max_bytes",
            ProcessCluster.UNSET,
            "cache.prefixes",
            "[\"page\"]");

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private int keys;

    @BeforeEach
    void requireMounts() throws IOException {
        int exitCode =
                processes.run(List.of("sh", "-c", "unshare --mount true")).exitCode();
        assumeTrue(exitCode == 0, "Only root on Linux may create a mount namespace.");
    }

    /** Sets new keys with this many MiB of values, about one MiB at a time. */
    private void write(SocketClient client, int mib, int valueBytes) throws IOException {
        byte[] rest = (" 0 0 " + valueBytes + "\r\n" + "v".repeat(valueBytes) + "\r\n").getBytes(US_ASCII);
        int count = Math.min(1_000, (1 << 20) / valueBytes + 1);
        for (long bytes = 0; bytes < (long) mib << 20; bytes += (long) count * valueBytes) {
            for (int i = 0; i < count; i++) {
                client.send("set page" + keys++);
                client.send(rest);
            }
            for (int i = 0; i < count; i++) {
                assertThat(client.line()).isEqualTo("STORED");
            }
        }
    }

    /** Writes as much as the disk can hold in each round. Every second flush removes a durable item, too. */
    private void serve(ProcessCluster cluster, int rounds) throws IOException {
        cluster.nodes.forEach(node -> node.withDiskMiB(DISK_MIB));
        String backup = cluster.directory.resolve("backup").toString();
        try (SocketClient client = cluster.start().node(1).connect()) {
            for (int round = 1; round <= rounds; round++) {
                write(client, 1, 200);
                write(client, DISK_MIB / 4 - 1, 20_000);
                write(client, DISK_MIB / 2, 200_000);
                if (round % 2 == 0) {
                    assertThat(client.set("session", "old")).isEqualTo("STORED");
                }
                if (round == (rounds + 1) / 2) {
                    processes
                            .ringleader("backup", "--config", cluster.config(), "--out", backup)
                            .with(0);
                }
                assertThat(client.command("flush_all")).isEqualTo("OK");
                write(client, DISK_MIB / 4, 1_000_000);
            }
            assertThat(client.get("page" + (keys - 1))).contains("v".repeat(1_000_000));
        }
        processes.ringleader("verify", backup).with(0);
        assertThat(cluster.logs()).doesNotContain("The disk is full", "The disk is too small");
    }

    @Test
    void aFullNodeWritesTwentyTimesTheSizeOfItsDisk() throws IOException {
        serve(ProcessCluster.alone(processes, SETTINGS), 20);
    }

    /** These nodes also keep old entries for each other. */
    @Test
    void threeFullNodesNeverFillTheirDisks() throws IOException {
        ProcessCluster cluster = new ProcessCluster(processes, SETTINGS);
        serve(cluster, 1);
        cluster.awaitEqualReplicas();
    }

    @Test
    void aNodeWithTooSmallADiskSaysWhatItNeeds() throws IOException {
        ProcessNode node = ProcessCluster.alone(processes, SETTINGS).node(1).withDiskMiB(DISK_MIB / 2);
        node.start();

        node.awaitLog("The disk is too small", "needs up to 236 MiB for 64 MiB of items");
    }
}
