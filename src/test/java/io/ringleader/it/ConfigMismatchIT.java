package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Nodes with contradictory configurations refuse each other, and both logs say why. A node with an invalid
 * configuration does not start.
 */
@Timeout(60)
class ConfigMismatchIT {
    private static final Duration REFUSED = Duration.ofSeconds(30);

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    @Test
    void nodesConnectOnlyIfTheirFilesHaveTheSameSecret() throws IOException {
        ProcessCluster cluster =
                new ProcessCluster(processes, Map.of("cluster.peer_secret", "\"secret-of-the-cluster\""));
        ProcessNode stranger = cluster.node(3);
        Path other = cluster.directory.resolve("other.toml");
        cluster.writeConfig(other, Map.of("cluster.peer_secret", "\"secret-of-the-stranger\""));
        stranger.withConfig(other);
        cluster.startAll();
        for (ProcessNode node : cluster.nodes) {
            Await.until(
                    node + " says what differs",
                    REFUSED,
                    () -> node.log().contains("have different cluster secrets (cluster.peer_secret)"));
            assertThat(node.log()).doesNotContain("secret-of-the-", "Connected to node 3");
        }
        assertThat(stranger.log()).doesNotContain("Connected to node");
        assertThat(stranger.stats("raft")).as("no cluster begins").doesNotContainKey("0:leader");

        stranger.kill();
        stranger.withConfig(cluster.directory.resolve("cluster.toml")).start();
        cluster.awaitReady();
    }

    @Test
    void aNodePrintsEveryProblemOfItsConfiguration() throws IOException {
        Path directory = processes.directory();
        Path config = Files.writeString(directory.resolve("cluster.toml"), """
                [cluster]
                name = "two words"
                partitions = 0
                replicas = 5
                peer_secret = "short"
                [timeouts]
                heartbeat_millis = 100
                election_timeout_min_millis = 200
                [limits]
                item_max_byts = 5
                [[node]]
                id = 1
                client = "127.0.0.1:99999"
                peer = "127.0.0.1:12001"
                """);
        Path log = directory.resolve("log");
        Process node = processes.start(Processes.java(64, "serve", "--config", config.toString(), "--node", "1"), log);
        assertThat(Processes.awaitExit(node)).isEqualTo(1);
        List<String> lines = Files.readAllLines(log);
        for (String problem : List.of(
                ":2: cluster.name",
                ":3: cluster.partitions",
                ":4: cluster.replicas",
                ":5: cluster.peer_secret",
                ":8: timeouts.election_timeout_min_millis",
                ":10: limits.item_max_byts",
                ":13: node[1].client")) {
            assertThat(lines).as("a line about %s", problem).anyMatch(line -> line.contains(problem));
        }
        assertThat(lines).anyMatch(line -> line.contains("item_max_bytes")).noneMatch(line -> line.contains("at io."));
        assertThat(Files.exists(directory.resolve("data"))).isFalse();
    }
}
