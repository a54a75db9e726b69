package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What depends on the real process of a node: the limits of its sockets, and the facts that it reports. */
@Timeout(60)
class ClientsIT {
    @RegisterExtension
    static final Processes PROCESSES = Processes.untilEndOfClass();

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = ProcessCluster.started(PROCESSES, Map.of());
    }

    @ParameterizedTest(name = "node {0}")
    @ValueSource(ints = {1, 2, 3})
    void theLimitForValuesIsExact(int node) throws IOException {
        String largest = "v\r\n".repeat((1 << 20) / 3) + "e";
        try (SocketClient client = cluster.node(node).connect()) {
            assertThat(client.set("largest" + node, largest)).isEqualTo("STORED");
            assertThat(client.get("largest" + node)).contains(largest);
            assertThat(client.store("append", "largest" + node, "x")).isNotEqualTo("STORED");
            assertThat(client.set("larger" + node, largest + "x")).isEqualTo("SERVER_ERROR object too large for cache");
            assertThat(client.get("larger" + node)).isEmpty();
            assertThat(client.get("largest" + node)).contains(largest);
            assertThat(client.command("delete largest" + node)).isEqualTo("DELETED");
        }
    }

    @ParameterizedTest(name = "node {0}")
    @ValueSource(ints = {1, 2, 3})
    void everyNodeAnswersQuestionsAboutItself(int node) throws IOException {
        try (SocketClient client = cluster.node(node).connect()) {
            assertThat(client.command("version")).matches("VERSION \\d+\\.\\d+\\.\\d+.*");
            assertThat(client.command("verbosity 1")).isEqualTo("OK");
            assertThat(client.stats(""))
                    .containsEntry("pid", Long.toString(cluster.node(node).pid()))
                    .containsKeys("uptime", "curr_items", "bytes", "cmd_get", "cmd_set", "curr_connections");
            assertThat(client.stats("settings")).containsEntry("partitions", "8");
            assertThat(client.command("stats reset")).isEqualTo("RESET");
            assertThat(client.stats("")).containsEntry("cmd_set", "0");
            assertThat(client.command("nonsense")).isEqualTo("ERROR");
            assertThat(client.command("set k 0 0 1\r\nlonger")).isEqualTo("CLIENT_ERROR bad data chunk");
        }
        try (SocketClient client = cluster.node(node).connect()) {
            client.send("set last" + node + " 0 0 1 noreply\r\nx\r\nget last" + node + "\r\nquit\r\nversion\r\n");
            assertThat(client.values()).isEqualTo(Map.of("last" + node, "x"));
            assertThatThrownBy(client::line).isInstanceOf(EOFException.class);
        }
    }
}
