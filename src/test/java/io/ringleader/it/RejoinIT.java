package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The data directory of a killed node is replaced or damaged. The node rejoins, and becomes a full member again. */
@Tag("long")
class RejoinIT {
    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    /** A machine hangs, and another machine with the same node id replaces it. Then the first machine continues. */
    @Test
    @Timeout(180)
    void aProcessThatWasReplacedWhileItHungStaysOut() throws Exception {
        ProcessCluster cluster = ProcessCluster.started(processes, Map.of());
        Map<Integer, String> keys = cluster.keyOfEachPartition("kept");
        ProcessNode old = cluster.node(3);
        old.pause();
        Path file = cluster.directory.resolve("replaced.toml");
        Path machine = Files.createDirectories(cluster.directory.resolve("other-machine"));
        ProcessNode replacement = new ProcessNode(3, machine, file, processes);
        ProcessCluster.writeConfig(
                file, Map.of("ring.version", 2), List.of(cluster.node(1), cluster.node(2), replacement));
        replacement.start();
        cluster.awaitVoter(replacement);
        old.resume();
        Await.until(
                "the old process knows",
                Duration.ofSeconds(60),
                () -> old.stats("").get("replaced").equals("1"));
        old.awaitLog("This process stays out of the cluster: another process is node 3 now");
        // While node 1 is down, each partition needs the new process.
        cluster.node(1).kill();
        Await.until("the new process serves all partitions", Duration.ofSeconds(60), () -> {
            try (SocketClient client = replacement.connect()) {
                for (String key : keys.values()) {
                    if (!client.set(key, "later").equals("STORED")) {
                        return false;
                    }
                }
                return true;
            }
        });
        assertThat(replacement.stats("").get("replaced")).isEqualTo("0");
    }

    @Test
    @Timeout(180)
    void aNodeWithDamagedFilesIsFilledAgain() throws Exception {
        ProcessCluster cluster = ProcessCluster.started(processes, Map.of());
        Map<Integer, String> keys = cluster.keyOfEachPartition("kept");
        ProcessNode damaged = cluster.node(2);
        try (SocketClient client = damaged.connect()) {
            for (String key : keys.values()) {
                client.set(key, "value of " + key);
            }
        }
        damaged.kill();
        flipABit(damaged.data.resolve("identity"));
        flipABit(damaged.data.resolve("wal.newest"));
        damaged.start();
        cluster.awaitVoter(damaged);
        damaged.awaitLog("identity is damaged, and written again", "FILES OF THIS NODE ARE DAMAGED");
        Await.until(
                "stats tell of it",
                Duration.ofSeconds(60),
                () -> !damaged.stats("").get("damage_set_aside_millis").equals("0"));
        try (SocketClient client = damaged.connect()) {
            for (String key : keys.values()) {
                assertThat(client.get(key)).contains("value of " + key);
            }
        }
        cluster.awaitEqualReplicas();
    }

    private static void flipABit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 4;
        Files.write(file, bytes);
    }
}
