package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node works with every heap with which it starts, and otherwise says which heap it needs. */
@Tag("long")
class SmallHeapIT {
    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private ProcessCluster startedWith(int heapMiB) throws IOException {
        ProcessCluster cluster = ProcessCluster.alone(processes, Map.of());
        cluster.node(1).withHeapMiB(heapMiB).withRealCollector();
        return cluster.start();
    }

    /** A file of the log has 64 MiB. */
    @Test
    void aHeapThatIsSmallerThanAFileOfTheLogRefusesLargeValuesAndSurvivesARestart() throws IOException {
        ProcessCluster cluster = startedWith(48);
        ProcessNode node = cluster.node(1);
        node.awaitLog("This node refuses values above");
        try (SocketClient client = node.connect()) {
            assertThat(client.set("large", "v".repeat(1 << 20))).isEqualTo("SERVER_ERROR object too large for cache");
            assertThat(client.set("small", "1")).isEqualTo("STORED");
        }
        node.kill();
        cluster.start();
        try (SocketClient client = node.connect()) {
            assertThat(client.get("small")).contains("1");
        }
    }

    @Test
    void aNodeWhoseDataDoesNotFitNamesAHeapThatIsEnough() throws IOException {
        ProcessCluster cluster = startedWith(200);
        ProcessNode node = cluster.node(1);
        String value = "v".repeat(100_000);
        try (SocketClient client = node.connect()) {
            for (int i = 0; i < 600; i++) {
                assertThat(client.set("key" + i, value)).isEqualTo("STORED");
            }
        }
        node.stop();
        node.withHeapMiB(48).start();
        assertThat(node.awaitExit()).isEqualTo(1);
        Matcher advice = Pattern.compile("does not fit into its heap of 48 MiB.*-Xmx(\\d+)m")
                .matcher(node.log());
        assertThat(advice.find()).isTrue();
        node.withHeapMiB(Integer.parseInt(advice.group(1))).start();
        Await.untilPasses("the node stores another item", Duration.ofSeconds(60), () -> {
            try (SocketClient client = node.connect()) {
                assertThat(client.get("key599")).contains(value);
                assertThat(client.set("another", value)).isEqualTo("STORED");
            }
        });
    }
}
