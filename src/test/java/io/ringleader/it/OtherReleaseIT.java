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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node finds files that another release of Ringleader has written. */
class OtherReleaseIT {

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    static List<Path> releases() throws IOException {
        return KeptFiles.ofAllReleases();
    }

    static List<EarlierRelease> oldestAndNewestRelease() {
        return List.of(EarlierRelease.all().get(0), EarlierRelease.last());
    }

    static List<EarlierRelease> releasesInBetween() {
        List<EarlierRelease> all = EarlierRelease.all();
        return all.subList(1, all.size() - 1);
    }

    static List<EarlierRelease> releasesWithRepartitions() {
        return EarlierRelease.since("1.0.0");
    }

    static List<EarlierRelease> releasesWithTrash() {
        return EarlierRelease.since("0.5.0");
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("releases")
    @Timeout(120)
    void aNodeGoesOnWithWhatAnEarlierReleaseHasWritten(Path release) throws IOException {
        ProcessCluster cluster =
                ProcessCluster.alone(processes, Map.of("cluster.name", "\"kept\"", "cluster.partitions", 2));
        ProcessNode node = cluster.node(1);
        Path kept = processes.directory();
        KeptFiles.unpack(release, kept);
        Files.move(kept.resolve("data"), node.data);
        node.start();
        cluster.awaitReady();
        try (SocketClient client = node.connect()) {
            assertThat(client.get("plain")).contains("world");
            assertThat(client.command("incr counter 1")).isEqualTo("43");
        }
    }

    @Test
    @Timeout(120)
    void aNodeGoesOnWithEvictionsInAReusedSegment() throws IOException {
        ProcessCluster cluster =
                ProcessCluster.alone(processes, Map.of("cluster.name", "\"kept\"", "cluster.partitions", 2));
        Path kept = processes.directory();
        KeptFiles.unpack(KeptFiles.cache(EarlierRelease.of("0.4.0").commit()), kept);
        Files.move(kept.resolve("data"), cluster.node(1).data);
        try (SocketClient client = cluster.start().node(1).connect()) {
            assertThat(client.get("plain")).contains("world");
            assertThat(client.get("page:last")).contains("last");
            assertThat(client.get("page:958")).as("the log evicts it").isEmpty();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("releasesWithTrash")
    @Timeout(120)
    void theTrashAndTheAppliedSettingsOfAnEarlierReleaseStay(EarlierRelease release) throws IOException {
        ProcessCluster cluster = ProcessCluster.alone(
                processes,
                Map.of("cluster.name", "\"kept\"", "cluster.partitions", 2, "cache.prefixes", "[\"page:\"]"));
        ProcessNode node = cluster.node(1);
        Path kept = processes.directory();
        KeptFiles.unpack(KeptFiles.trash(release.commit()), kept);
        Files.move(kept.resolve("data"), node.data);
        cluster.start();
        if (release.hasOlderProtocol()) {
            node.awaitLog("Older releases cannot join");
        }
        Processes.Ended backup = processes.ringleader(
                "backup", "--data", node.data + "/trash", "--before-flush", "--out", kept + "/before.backup");
        assertThat(backup.output()).contains("has 10 items");
        try (SocketClient client = node.connect()) {
            assertThat(client.command("flush_all")).isEqualTo("OK");
            assertThat(client.get("page:session:1")).contains("kept");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("releasesInBetween")
    @Timeout(300)
    void aClusterGoesOnWithAllItemsOfAReleaseInBetween(EarlierRelease release) throws IOException {
        aClusterGoesOnWithAllItemsOfAnEarlierOne(release);
    }

    @ParameterizedTest
    @MethodSource("oldestAndNewestRelease")
    @Timeout(300)
    void aClusterGoesOnWithAllItemsOfAnEarlierOne(EarlierRelease release) throws IOException {
        requireAllItems(ProcessCluster.ofEarlierRelease(processes, KeptFiles.cluster(release.commit()), Map.of())
                .start());
    }

    @ParameterizedTest
    @MethodSource("releasesWithRepartitions")
    @Timeout(300)
    void aRepartitionedClusterGoesOnWithAllItemsAndNames(EarlierRelease release) throws IOException {
        Map<String, Object> settings = Map.of(
                "cluster.partitions", 8, "cluster.partition_keys", true, "ring.version", 2, "ring.first_partitions", 4);
        ProcessCluster cluster = ProcessCluster.ofEarlierRelease(
                        processes, KeptFiles.repartitioned(release.commit()), settings)
                .start();
        requireAllItems(cluster);
        try (SocketClient client = cluster.node(1).connect()) {
            String repeated = "once order:{17} 0\r\ndelete cart:{17}\r\n";
            assertThat(client.store("append", "ringleader:transaction", repeated))
                    .isEqualTo("STORED");
            assertThat(client.get("cart:{17}")).contains("full");
        }
    }

    @Test
    @Timeout(120)
    void keptStubsFindTheirParentsInBackupsAndAtAStart() throws IOException {
        Path kept = processes.directory();
        KeptFiles.unpack(KeptFiles.STUBS, kept);
        assertThat(processes
                        .ringleader("backup", "--data", kept + "/data", "--out", kept + "/a.backup")
                        .with(0))
                .contains("has 100 items");
        assertThat(processes
                        .ringleader(
                                "backup",
                                "--data",
                                kept + "/flushed/trash",
                                "--before-flush",
                                "--out",
                                kept + "/b.backup")
                        .output())
                .contains("has 100 items");
        ProcessCluster cluster =
                ProcessCluster.alone(processes, Map.of("cluster.name", "\"kept\"", "cluster.partitions", 2));
        Files.move(kept.resolve("data"), cluster.node(1).data);
        cluster.node(1).start();
        Await.untilPasses("the node serves", Duration.ofSeconds(60), () -> {
            try (SocketClient client = cluster.node(1).connect()) {
                for (int i = 0; i < 100; i++) {
                    assertThat(client.get("key" + i)).contains("value" + i);
                }
            }
        });
    }

    private static void requireAllItems(ProcessCluster cluster) throws IOException {
        EarlierItems items = EarlierItems.read(cluster.directory.resolve("items.json"));
        for (ProcessNode node : cluster.nodes) {
            try (SocketClient client = node.connect()) {
                items.compare(client);
            }
        }
    }
}
