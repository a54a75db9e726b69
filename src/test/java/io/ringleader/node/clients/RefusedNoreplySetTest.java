package io.ringleader.node.clients;

import static io.ringleader.lab.sim.TextClient.noreply;
import static io.ringleader.lab.sim.TextClient.set;
import static io.ringleader.memcached.BinaryPackets.ints;
import static io.ringleader.memcached.BinaryPackets.request;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.storage.ClusterFile;
import io.ringleader.store.command.CommandWriter;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With default settings, a refused {@code set} with {@code noreply} removes the old value. No other refusal does. */
class RefusedNoreplySetTest {
    private static final int ITEM_MAX_BYTES = 2_000;
    private static final String LARGEST = "x".repeat(ITEM_MAX_BYTES);
    private static final String TOO_LARGE = LARGEST + "x";
    private static final List<String> KEYS =
            IntStream.range(0, 8).mapToObj(number -> "role" + number).toList();
    private static final String KEY = KEYS.getFirst();
    private static final int QUIET_SET = 0x11;

    private OneThreadCluster cluster;
    private TextClient client;

    private static Consumer<ClusterOptions> small(int partitions) {
        return options -> {
            options.partitions = partitions;
            options.itemMaxBytes = ITEM_MAX_BYTES;
            options.memoryBytes = 2L * partitions * ITEM_MAX_BYTES;
            options.settings = options.settings.with(Schema.ALLOW_PROXIES, true);
        };
    }

    private void startFull(boolean hasProxy, int partitions) {
        cluster = OneThreadCluster.running(1, small(partitions));
        fill(hasProxy, partitions);
    }

    /** Stores "admin" under all {@link #KEYS}, and then fills the memory until {@link #LARGEST} fits nowhere. */
    private void fill(boolean hasProxy, int partitions) {
        client = hasProxy ? new SimProxy(cluster, 1).awaitReady().client() : cluster.client(1);
        KEYS.forEach(key -> assertThat(client.ask(set(key, 0, "admin"))).isEqualTo("STORED"));
        String filler = "f".repeat(ITEM_MAX_BYTES / 2);
        cluster.askAll(
                client,
                IntStream.range(0, 16 * partitions)
                        .mapToObj(number -> set("filler" + number, 0, filler))
                        .toList());
    }

    private void sendOnly(String command) {
        client.sendOnly(command + "\r\n");
    }

    private void requireRemovals(int count) {
        assertThat(client.ask("stats")).contains("STAT noreply_removals " + count + "\r\n");
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 16", "false, 1", "false, 16"})
    void aSetThatIsTooLargeRemovesTheOldValue(boolean hasProxy, int partitions) {
        startFull(hasProxy, partitions);

        sendOnly(noreply(set(KEY, 0, TOO_LARGE)));

        assertThat(client.value(KEY)).isNull();
        requireRemovals(1);
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "true, 16", "false, 1", "false, 16"})
    void aSetWithoutRoomRemovesTheOldValue(boolean hasProxy, int partitions) {
        startFull(hasProxy, partitions);

        sendOnly(noreply(set(KEY, 0, LARGEST)));

        assertThat(client.value(KEY)).isNull();
        requireRemovals(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachRefusedSetOfAPipelineRemovesItsOldValue(boolean hasProxy) {
        startFull(hasProxy, 16);

        sendOnly(KEYS.stream().map(key -> noreply(set(key, 0, LARGEST))).collect(Collectors.joining("\r\n")));

        assertThat(client.ask("get " + String.join(" ", KEYS))).isEqualTo("END");
        requireRemovals(KEYS.size());
    }

    private void startInTheMiddleOfAnUpgrade() throws IOException {
        cluster = OneThreadCluster.running(1, small(1));
        restartWithTheOldVersion();
    }

    /** Node 3 stays down, so the cluster keeps the old version of the protocol. */
    private void restartWithTheOldVersion() throws IOException {
        for (int node : cluster.nodes()) {
            cluster.kill(node);
            ClusterFile file = ClusterFile.read(cluster.disk(node)).orElseThrow();
            new ClusterFile(file.clusterId(), file.partitions(), file.foundingServer(), true, file.ring())
                    .write(cluster.disk(node));
        }
        cluster.start(1);
        cluster.start(2);
        cluster.awaitLeaders();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void duringAnUpgradeTheRemovalUsesACommandThatOldNodesKnow(boolean hasProxy) throws IOException {
        startInTheMiddleOfAnUpgrade();
        fill(hasProxy, 1);

        sendOnly(noreply(set(KEY, 0, LARGEST)));

        assertThat(client.value(KEY)).isNull();
        assertThat(cluster.stats(1, "stats settings"))
                .containsEntry("cluster_version", String.valueOf(CommandWriter.SET_OR_REMOVE_VERSION - 1));
        requireRemovals(0); // only the result of the new command tells of the removal
    }

    @Test
    void aRunningProxyUsesTheNewCommandAfterTheUpgrade() throws IOException {
        startInTheMiddleOfAnUpgrade();
        fill(true, 1);
        cluster.start(3);
        cluster.runMillis(5_000);

        sendOnly(noreply(set(KEY, 0, LARGEST)));

        requireRemovals(1);
    }

    @Test
    void aRunningProxyReturnsToTheOldCommandWithItsNodes() throws IOException {
        startFull(true, 1);
        restartWithTheOldVersion();
        cluster.runMillis(1_000);

        sendOnly(noreply(set(KEY, 0, LARGEST)));

        assertThat(client.value(KEY)).isNull();
        requireRemovals(0);
    }

    @Test
    void aRemovalSurvivesARestartOfAllNodes() {
        startFull(false, 1);
        sendOnly(noreply(set(KEY, 0, LARGEST)));
        client.value(KEY);

        cluster.nodes().forEach(cluster::kill);
        cluster.start().awaitLeaders();

        assertThat(cluster.client(2).value(KEY)).isNull();
    }

    @Test
    void aProxyCountsTheRemovalAsAFullMemoryToo() {
        startFull(true, 1);
        client.ask("stats reset");

        sendOnly(noreply(set(KEY, 0, LARGEST)));

        assertThat(client.ask("stats")).contains("STAT store_no_memory 1\r\n", "STAT noreply_removals 1\r\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {ITEM_MAX_BYTES, ITEM_MAX_BYTES + 1})
    void aRefusalWithoutAnOldValueIsNoRemoval(int bytes) {
        startFull(true, 1);

        sendOnly(noreply(set("missing", 0, "x".repeat(bytes))));

        requireRemovals(0);
    }

    @Test
    void aSetThatFitsIsStored() {
        startFull(true, 1);

        sendOnly(noreply(set(KEY, 0, "guest")));

        assertThat(client.value(KEY)).isEqualTo("guest");
        requireRemovals(0);
    }

    @Test
    void theLogMentionsManyRemovalsOnce() {
        startFull(true, 1);
        try (CapturedLog log = new CapturedLog("io.ringleader.gateway", Level.WARN)) {
            KEYS.forEach(key -> sendOnly(noreply(set(key, 0, LARGEST))));
            client.value(KEY);

            assertThat(log.warnings()).singleElement().asString().contains("noreply", "removed the old value");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {ITEM_MAX_BYTES, ITEM_MAX_BYTES + 1})
    void otherRefusedWritesKeepTheOldValue(int bytes) {
        startFull(true, 1);
        String value = "x".repeat(bytes);
        String casId = TextClient.items(client.ask("gets " + KEY)).getFirst().casId();

        assertThat(client.ask(set(KEY, 0, value))).startsWith("SERVER_ERROR");
        assertThat(client.ask("ms " + KEY + " " + bytes + " q\r\n" + value)).startsWith("SERVER_ERROR");
        assertThat(cluster.askBinary(1, request(QUIET_SET, KEY, ints(0, 0), value, 0)))
                .isNotEmpty();
        for (String verb : List.of("add", "replace", "append", "prepend")) {
            sendOnly(noreply(TextClient.store(verb, KEY, 0, value)));
        }
        sendOnly("cas " + KEY + " 0 0 " + bytes + " " + casId + " noreply\r\n" + value);
        sendOnly("set " + KEY + " badFlags 0 " + bytes + " noreply\r\n" + value);

        assertThat(client.value(KEY)).isEqualTo("admin");
        requireRemovals(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterBeginASetThatIsTooLargeOnlyForbidsTheCommit(boolean hasProxy) {
        startFull(hasProxy, 1);

        sendOnly("begin noreply\r\n" + noreply(set(KEY, 0, TOO_LARGE)));

        assertThat(client.value(KEY)).isEqualTo("admin");
        assertThat(client.ask("commit"))
                .startsWith("CLIENT_ERROR not committed")
                .endsWith("too large for cache");
        assertThat(client.value(KEY)).isEqualTo("admin");
        requireRemovals(0);
    }

    @Test
    void afterBeginASetWithoutRoomKeepsTheOldValue() {
        startFull(true, 1);

        sendOnly("begin noreply\r\n" + noreply(set(KEY, 0, LARGEST)));

        assertThat(client.ask("commit")).isEqualTo("SERVER_ERROR out of memory storing object");
        assertThat(client.value(KEY)).isEqualTo("admin");
    }
}
