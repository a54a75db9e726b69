package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Schema;
import io.ringleader.embedded.EmbeddedCluster;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.node.OneThreadCluster;
import java.util.Map;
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

    @Test
    void aNodeWithOptionalLoginsDoesNotStoreThePasswordOfAnUnknownUser() throws Exception {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
            options.passwords = Map.of("bob", "pear");
            options.settings = options.settings.with(Schema.ANY_CLIENTS, true);
        });
        NodeTarget target =
                NodeTarget.of(cluster.ring(), new Terminal(cluster, 60_000)).get(0);
        try (NodeConnection node = new NodeConnection(target, Optional.of("ann apple"), 30_000)) {
            assertThat(node.ask("get login")).isEqualTo("END");
        }
    }
}
