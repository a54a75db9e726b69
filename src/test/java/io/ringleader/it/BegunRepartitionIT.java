package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RepartitionOrder;
import io.ringleader.config.RepartitionOrder.Step;
import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes of release 1.2.0 have closed their partitions, and their command has died. This release finishes the repartition. */
@Tag("long")
@Timeout(300)
class BegunRepartitionIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int PARTITIONS = 2 * ProcessCluster.PARTITIONS;
    private static final int ITEMS = 100;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private ProcessCluster cluster;
    private long closedId;
    private List<String> items;

    @BeforeEach
    void closeWithTheOldRelease() throws IOException, InterruptedException {
        Path oldJar = EarlierRelease.of("1.2.0").jar();
        cluster = new ProcessCluster(processes, Map.of());
        cluster.nodes.forEach(node -> node.withJar(oldJar));
        cluster.start().nodes.forEach(cluster::awaitVoter);
        try (SocketClient client = cluster.node(1).connect()) {
            for (int i = 0; i < ITEMS; i++) {
                assertThat(client.set("key" + i, "value" + i)).isEqualTo("STORED");
            }
        }
        items = itemsAt(cluster.node(1));
        closedId =
                HexFormat.fromHexDigitsToLong(cluster.node(1).stats("settings").get("cluster_id"));
        order(cluster.node(1), Step.CLOSE, order(cluster.node(1), Step.CHECK, 0));
    }

    @Test
    void upgradedNodesFinishWithoutALostNode() throws IOException {
        cluster.killAll();
        upgrade(1, 2);
        requireFinish("--without=3");
        assertThat(cluster.node(1).stats("settings")).containsEntry("cluster_version", "15");
    }

    /** Node 3 cuts again, so the command compares snapshots of both releases. */
    @Test
    void upgradedNodesFollowAnOldNodeThatHasSwitched() throws IOException {
        long lastCas = 0;
        for (ProcessNode node : cluster.nodes) {
            lastCas = Math.max(lastCas, order(node, Step.DRAIN, 0));
        }
        long nextId = order(cluster.node(1), Step.CUT, lastCas);
        order(cluster.node(2), Step.CUT, lastCas);
        cluster.node(3).kill();
        upgrade(3);
        assertThat(order(cluster.node(3), Step.CUT, lastCas)).isEqualTo(nextId);
        assertThat(checksumsAt(3)).hasSize(PARTITIONS).isEqualTo(checksumsAt(1));
        try (SocketClient client = cluster.node(1).connect()) {
            client.command(line(Step.SWITCH, nextId));
        }
        Await.until(
                "node 1 switches",
                PATIENCE,
                () -> Files.exists(cluster.node(1).data.resolve("before-ring-2")));
        cluster.node(2).kill();
        upgrade(2);
        requireFinish();
        assertThat(itemsAt(cluster.node(3))).isEqualTo(items);
    }

    private List<String> checksumsAt(int node) throws IOException {
        return Files.readAllLines(cluster.node(node).data.resolve("next/ready")).stream()
                .filter(line -> line.startsWith("replica "))
                .toList();
    }

    private void upgrade(int... nodes) throws IOException {
        for (int id : nodes) {
            cluster.node(id).withJar(Processes.JAR).start();
        }
        for (int id : nodes) {
            Await.until(
                    "node " + id + " answers",
                    PATIENCE,
                    () -> !cluster.node(id).stats("ring").isEmpty());
        }
    }

    private void requireFinish(String... options) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("repartition", "--config", cluster.config(), "--partitions=" + PARTITIONS));
        words.addAll(List.of(options));
        assertThat(processes.ringleader(words.toArray(String[]::new)).with(0))
                .contains("An earlier repartition is unfinished", "The cluster serves with " + PARTITIONS);
        assertThat(itemsAt(cluster.node(1))).isEqualTo(items);
    }

    /** Returns the cas id and the size of each item. */
    private static List<String> itemsAt(ProcessNode node) throws IOException {
        List<String> found = new ArrayList<>();
        try (SocketClient client = node.connect()) {
            for (int i = 0; i < ITEMS; i++) {
                assertThat(client.get("key" + i)).contains("value" + i);
                found.add(client.command("mg key" + i + " c s"));
            }
        }
        return found;
    }

    private String line(Step step, long operand) {
        return new RepartitionOrder(step, closedId, 1, PARTITIONS, false, operand).line("it", Optional.empty());
    }

    /** Returns the first number in the answer; 0 if there is none. */
    private long order(ProcessNode node, Step step, long operand) throws IOException {
        try (SocketClient client = node.connect()) {
            String line = line(step, operand);
            Await.untilPasses(
                    node + " has done " + step,
                    PATIENCE,
                    () -> assertThat(client.command(line)).startsWith("OK"));
            return Long.parseLong((client.command(line) + " 0").split(" ", 3)[1]);
        }
    }
}
