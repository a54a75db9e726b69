package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.embedded.EmbeddedCluster;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NodeConnectionTest {
    @Test
    void aNodeWithoutLoginsNeverGetsThePassword() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                NodeConnection node = new NodeConnection(
                        new NodeTarget(1, "node", cluster.addresses().get(0)), Optional.of("ann apple"), 30_000)) {
            assertThat(node.ask("get login")).isEqualTo("END");
        }
    }
}
