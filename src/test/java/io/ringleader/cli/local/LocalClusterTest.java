package io.ringleader.cli.local;

import static io.ringleader.Failures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.cli.local.LocalCluster.Flags;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.it.Ports;
import io.ringleader.node.cluster.Cluster;
import io.ringleader.storage.ClusterFile;
import io.ringleader.storage.disk.FileDisk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocalClusterTest {
    private static final Flags NO_FLAGS = new Flags(null, null, null, null, null, false);
    private static final Flags ONE_PARTITION = new Flags(null, null, 1, null, null, false);

    @TempDir
    Path directory;

    private static ClusterConfig open(Path data, Flags flags) {
        return saved(data, flags).config();
    }

    private static LocalCluster saved(Path data, Flags flags) {
        LocalCluster cluster = LocalCluster.of(data, flags);
        cluster.save();
        return cluster;
    }

    /** Writes the file that node 1 writes when it begins the cluster. */
    private void found() throws IOException {
        Path node = Files.createDirectories(directory.resolve("node1"));
        new ClusterFile(7, 16, 1, true, new byte[0]).write(new FileDisk(node));
    }

    private void store(int node, RingRecord ring) throws IOException {
        byte[] cluster = new Cluster(7, new TreeMap<>(Map.of(1, 1L)), ring).encode();
        new ClusterFile(7, ring.partitions(), 1, true, cluster)
                .write(new FileDisk(Files.createDirectories(directory.resolve("node" + node))));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theFileFollowsARepairOfThePlacementThatANodeHasMissed(int late) throws IOException {
        RingRecord split = open(directory, ONE_PARTITION).ringRecord().repartitioned(16, false);
        RingRecord repaired = split.withFirstPartitions(16).withVersion(3);
        for (int node = 1; node <= 3; node++) {
            store(node, node == late ? split : repaired);
        }
        assertThat(open(directory, NO_FLAGS).ringRecord()).isEqualTo(repaired);
    }

    @Test
    void theFileKeepsItsPartitionsUntilAllNodesHaveSwitched() throws IOException {
        RingRecord first = open(directory, ONE_PARTITION).ringRecord();
        store(1, first.repartitioned(16, false));
        store(2, first);
        assertThat(open(directory, NO_FLAGS).ringRecord()).isEqualTo(first);
    }

    @Test
    void theFirstRunWritesAClusterOfThreeNodes() {
        Path data = directory.resolve("made/on/demand");
        ClusterConfig config = open(data, NO_FLAGS);
        assertThat(config.nodes()).extracting(node -> node.client().port()).containsExactly(11211, 11212, 11213);
        assertThat(config.nodes()).extracting(node -> node.peer().port()).containsExactly(12211, 12212, 12213);
        assertThat(config.nodes())
                .extracting(node -> node.http().orElseThrow().port())
                .containsExactly(13211, 13212, 13213);
        assertThat(config.nodes())
                .extracting(NodeConfig::data)
                .containsExactly(data.resolve("node1"), data.resolve("node2"), data.resolve("node3"));
        assertThat(config.partitions()).isEqualTo(16);
        assertThat(config.replicas()).isEqualTo(3);
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void laterRunsGoOnWithWhatIsThere() {
        ClusterConfig first = open(directory, new Flags(5, 20_000, 7, 1, null, false));
        assertThat(open(directory, NO_FLAGS)).isEqualTo(first);
        assertThat(open(directory, new Flags(5, 20_000, 7, 1, null, false))).isEqualTo(first);
        assertThat(first.partitions()).isEqualTo(7);
        assertThat(first.replicas()).isEqualTo(1);
        assertThat(first.nodes()).hasSize(5);
    }

    @Test
    void aSingleNodeWithLoginsLearnsThatMoreNodesNeedASecret() throws IOException {
        open(directory, new Flags(1, null, null, null, null, false));
        Path file = directory.resolve("cluster.toml");
        Files.writeString(directory.resolve("users"), "ann:apple\n");
        Files.writeString(file, Files.readString(file).replace("[cluster]\n", "[cluster]\nauth_file = \"users\"\n"));

        assertFails(
                () -> open(directory, new Flags(3, null, null, null, null, false)),
                CommandFailedException.class,
                "Set cluster.peer_secret");
    }

    @Test
    void nodesTakeTurnsInZones() {
        ClusterConfig config = open(directory, new Flags(6, null, null, null, 3, false));
        assertThat(config.nodes())
                .extracting(node -> node.zone().orElseThrow())
                .containsExactly("zone-1", "zone-2", "zone-3", "zone-1", "zone-2", "zone-3");
        assertThat(open(directory, NO_FLAGS)).isEqualTo(config);
        assertThat(open(directory, new Flags(4, null, null, null, 2, false)).nodes())
                .extracting(node -> node.zone().orElseThrow())
                .containsExactly("zone-1", "zone-2", "zone-1", "zone-2");
    }

    @Test
    void moreNodesAreWrittenIntoTheFileUnderAHigherVersion() throws IOException {
        ClusterConfig three = open(directory, new Flags(3, 20_000, null, null, null, false));
        found();
        LocalCluster cluster = saved(directory, new Flags(5, null, null, null, null, false));
        ClusterConfig five = cluster.config();
        assertThat(five.ringRecord().version()).isEqualTo(2);
        assertThat(five.nodes().subList(0, 3)).isEqualTo(three.nodes());
        assertThat(five.node(5).orElseThrow().client().port()).isEqualTo(20_004);
        assertThat(five.node(5).orElseThrow().data()).isEqualTo(directory.resolve("node5"));
        assertThat(cluster.leaving()).isEmpty();
        assertThat(cluster.isChanging()).isTrue();
        assertThat(cluster.share()).as("three nodes still hold everything").isEqualTo(3);
        cluster.complete();
        LocalCluster next = saved(directory, NO_FLAGS);
        assertThat(next.config()).isEqualTo(five);
        assertThat(next.isChanging()).isFalse();
        assertThat(next.share()).isEqualTo(5);
    }

    /**
     * Nodes begin a cluster only with version 1 of the ring. Here, node 1 was stopped while it still waited for the
     * other nodes.
     */
    @Test
    void aClusterThatWasNeverFoundedKeepsItsFirstVersion() throws IOException {
        open(directory, new Flags(9, null, null, null, null, false));
        Path node = Files.createDirectories(directory.resolve("node1"));
        new ClusterFile(0, 16, 1, false, new byte[0]).write(new FileDisk(node));
        LocalCluster cluster = saved(directory, new Flags(3, null, null, null, null, false));
        assertThat(cluster.config().ringRecord().version()).isEqualTo(1);
        assertThat(cluster.nodes()).extracting(NodeConfig::id).containsExactly(1, 2, 3);
        assertThat(cluster.isChanging()).isFalse();
    }

    @Test
    void nodesThatLeaveRunUntilTheChangeIsComplete() throws IOException {
        open(directory, new Flags(5, null, null, null, null, false));
        found();
        Path left = Files.createDirectories(directory.resolve("node5"));
        Files.createFile(left.resolve("data"));
        saved(directory, new Flags(4, null, null, null, null, false));
        saved(directory, new Flags(3, null, null, null, null, false));
        LocalCluster cluster = saved(directory, NO_FLAGS);
        assertThat(cluster.config().nodes()).hasSize(3);
        assertThat(cluster.leaving()).extracting(NodeConfig::id).containsExactly(4, 5);
        assertThat(cluster.fileOf(cluster.leaving().get(0))).isEqualTo(directory.resolve("former.toml"));
        assertThat(left).exists();
        cluster.complete();
        assertThat(directory).isDirectoryContaining(path -> path.endsWith("cluster.toml"));
        assertThat(left).doesNotExist();
        assertThat(saved(directory, NO_FLAGS).leaving()).isEmpty();
    }

    @Test
    void replicasFollowTheNumberOfNodesUnlessSomebodyHasChosenThem() {
        assertThat(open(directory, new Flags(1, null, null, null, null, false)).replicas())
                .isEqualTo(1);
        assertThat(open(directory, new Flags(5, null, null, null, null, false)).replicas())
                .isEqualTo(3);
        assertThat(open(directory, new Flags(null, null, null, 5, null, false)).replicas())
                .isEqualTo(5);
        assertThat(open(directory, new Flags(4, null, null, null, null, false)).replicas())
                .isEqualTo(4);
    }

    @Test
    void settingsThatPeopleWroteStay() throws IOException {
        open(directory, NO_FLAGS);
        found();
        Path file = directory.resolve("cluster.toml");
        String text = Files.readString(file)
                .replaceAll("(?s)\\[ring].*?\n\n", "")
                .replace("replicas = 3", "replicas = 3 # mine")
                .replace("[[node]]\nid = 2", "[limits]\nitem_max_bytes = 4096\n\n[[node]]\nid = 2");
        Files.writeString(file, text);
        ClusterConfig changed = open(directory, new Flags(4, null, null, 1, null, false));
        assertThat(changed.limits().itemMaxBytes()).isEqualTo(4096);
        assertThat(changed.nodes()).hasSize(4);
        assertThat(Files.readString(file)).contains("replicas = 1 # mine", "[ring]\nversion = 2\n");
    }

    @Test
    void flagsThatContradictTheFileAreRefused() {
        open(directory, NO_FLAGS);
        assertRefused(
                new Flags(null, 11311, null, null, null, false),
                "--base-port is 11311, but " + directory + "/cluster.toml was made with 11211.");
        assertRefused(new Flags(null, null, 65, null, null, false), "--partitions is 65, but");
        assertRefused(new Flags(null, null, null, 4, null, false), "--replicas is 4 but must be 1 to 3.");
    }

    @Test
    void flagsOutOfRangeWriteNothing() {
        assertRefused(new Flags(0, null, null, null, null, false), "--nodes is 0 but must be 1 to 99.");
        assertRefused(new Flags(3, 63_534, null, null, null, false), "--base-port is 63534 but must be 1 to 63533.");
        assertRefused(new Flags(3, null, null, 4, null, false), "--replicas is 4 but must be 1 to 3.");
        assertRefused(
                new Flags(null, null, 5_000, null, null, false),
                "5000 is out of range. Use a whole number from 1 to 4096.");
        assertRefused(new Flags(3, null, null, null, 4, false), "--zones is 4 but must be 1 to 3.");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aDamagedFileIsRefusedWithItsLine() throws IOException {
        Files.writeString(directory.resolve("cluster.toml"), "[cluster\n");
        assertRefused(NO_FLAGS, "cluster.toml:1: ");
    }

    @Test
    void aDirectoryThatCannotBeMadeIsRefused() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> saved(file.resolve("data"), NO_FLAGS))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageContaining("cannot write " + file + "/data/cluster.toml");
    }

    @Test
    void aPortThatIsTakenIsNamed() throws IOException {
        int base = Ports.freeRow(2, LocalCluster.PEER_PORT_OFFSET);
        LocalCluster cluster = LocalCluster.of(directory, new Flags(2, base, null, null, null, false));
        cluster.requireFreePorts();
        int taken = base + 1 + LocalCluster.PEER_PORT_OFFSET;
        try (ServerSocket socket = new ServerSocket(taken, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(cluster::requireFreePorts)
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContaining("cannot listen on 127.0.0.1:" + taken + ", the peer port of node 2: ")
                    .hasMessageContaining("Stop what uses port " + socket.getLocalPort());
        }
    }

    /** A script that waits for a port must not take the check for the node. */
    @Test
    void nobodyCanConnectWhileThePortsAreChecked() {
        int base = Ports.freeRow(1, LocalCluster.PEER_PORT_OFFSET);
        LocalCluster cluster = LocalCluster.of(directory, new Flags(1, base, null, null, null, false));
        CompletableFuture<Void> checks =
                CompletableFuture.runAsync(() -> IntStream.range(0, 1_000).forEach(i -> cluster.requireFreePorts()));
        while (!checks.isDone()) {
            assertThatThrownBy(() -> new Socket("127.0.0.1", base).close()).hasMessage("Connection refused");
        }
        checks.join();
    }

    @Test
    void nothingIsWrittenBeforeTheChangeIsSaved() {
        LocalCluster.of(directory, NO_FLAGS);
        assertThat(directory).isEmptyDirectory();

        ClusterConfig three = open(directory, NO_FLAGS);
        LocalCluster.of(directory, new Flags(1, null, null, null, null, false));
        assertThat(open(directory, NO_FLAGS)).isEqualTo(three);
    }

    @Test
    void aNodeWhosePortsWouldBeTooHighIsRefused() {
        open(directory, new Flags(1, 63_535, null, null, null, false));
        assertRefused(new Flags(2, null, null, null, null, false), "node 2 would need port 65536");
    }

    private void assertRefused(Flags flags, String message) {
        assertFails(() -> open(directory, flags), CommandFailedException.class, message);
    }

    @Test
    void partitionKeysStayWhenTheClusterGrows() {
        open(directory, new Flags(3, null, null, null, null, true));
        ClusterConfig grown = open(directory, new Flags(4, null, null, null, null, false));
        assertThat(grown.ringRecord().hasPartitionKeys()).isTrue();
    }

    @Test
    void onlyTheFirstRunCanAskForPartitionKeys() {
        open(directory, NO_FLAGS);
        assertRefused(new Flags(null, null, null, null, null, true), "was made without --partition-keys");
    }
}
