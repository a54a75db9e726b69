package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes with contradictory configurations refuse each other, and both logs say why. */
@Timeout(180)
@Tag("long")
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
        Await.until(
                "node 3 answers, and has no replicas",
                REFUSED,
                () -> !stranger.stats("raft").containsKey("0:leader"));

        stranger.kill();
        stranger.withConfig(cluster.directory.resolve("cluster.toml")).start();
        cluster.awaitReady();
    }
}
