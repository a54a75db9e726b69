package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node with logins opens its peer port only if a secret guards it. */
@Timeout(240)
@Tag("long")
class PeerPortIT {
    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final Path directory = processes.directory();
    private final Path file = directory.resolve("cluster.toml");
    private final ProcessNode first = new ProcessNode(1, directory, file, processes).withUser("ann", "apple");
    private final ProcessNode second = new ProcessNode(2, directory, file, processes).withUser("ann", "apple");

    private void write(Map<String, Object> more, ProcessNode... nodes) throws IOException {
        Files.writeString(directory.resolve("users.txt"), "ann:apple\n");
        Map<String, Object> settings = new HashMap<>(more);
        settings.putAll(Map.of("cluster.replicas", 1, "cluster.auth_file", "\"users.txt\""));
        ProcessCluster.writeConfig(file, settings, List.of(nodes));
    }

    private static void start(ProcessNode... nodes) throws IOException {
        for (ProcessNode node : nodes) {
            node.start();
        }
        for (ProcessNode node : nodes) {
            Await.untilPasses(node + " serves", Children.PATIENCE, () -> node.stats(""));
        }
    }

    private void store() throws IOException {
        try (SocketClient client = first.connect()) {
            assertThat(client.set("k", "v")).isEqualTo("STORED");
        }
    }

    @Test
    void aSingleNodeWithoutASecretServesWithoutAPeerPort() throws IOException {
        write(Map.of(), first);
        start(first);
        store();

        assertThatThrownBy(() -> new SocketClient(first.peerPort).close()).isInstanceOf(ConnectException.class);
        assertThat(processes.ringleader("check", file.toString()).with(0)).contains("opens no peer port");
        processes
                .ringleader("status", "--timeout", "30000", "--config", file.toString())
                .with(0);
    }

    @Test
    void aSingleNodeGrowsAfterARestartWithASecret() throws IOException {
        write(Map.of(), first);
        start(first);
        store();
        first.stop();

        write(Map.of("cluster.peer_secret", ProcessCluster.SECRET, "ring.version", 2), first, second);
        start(first, second);
        processes.ringleader("apply", "--wait", file.toString()).with(0);

        try (SocketClient client = second.connect()) {
            assertThat(client.get("k")).contains("v");
        }
    }

    @Test
    void aNodeThatIsAloneOnlyInItsFileRefusesToStartWithoutASecret() throws IOException {
        write(Map.of("cluster.allow_unauthenticated_peers", true), first, second);
        start(first, second);
        store();
        first.kill();

        write(Map.of(), first);
        first.start();

        assertThat(first.awaitExit()).isOne();
        assertThat(first.log()).contains("a cluster of the nodes [1, 2]", "allow_unauthenticated_peers = true");
    }
}
