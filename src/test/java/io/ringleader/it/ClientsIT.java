package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What depends on the real process of a node: the limits of its sockets, and the facts that it reports. */
@Timeout(60)
@Tag("long")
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

    @Test
    void aNodeReportsItsProcessAndItsRelease() throws IOException {
        assertThat(cluster.node(1).stats(""))
                .containsEntry("pid", Long.toString(cluster.node(1).pid()))
                .hasEntrySatisfying("version", version -> assertThat(version).matches("\\d+\\.\\d+\\.\\d+.*"));
    }
}
