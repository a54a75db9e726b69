package io.ringleader.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.FileSettings;
import io.ringleader.config.SettingsOrder;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests how {@code apply} puts a ring into force if nodes refuse it. */
class RingClientTest {
    private static final String REFUSAL = "CLIENT_ERROR ring 1 is in force and differs";

    /** Sends a new ring to nodes 1 and 2. Node 1 refuses it, because it could not store the last ring. */
    private static void apply(String answerOfNode2) throws Exception {
        try (ScriptedServer one = new ScriptedServer(request -> REFUSAL);
                ScriptedServer two = new ScriptedServer(request -> answerOfNode2)) {
            String text = ScriptedServer.configOf("shop", one, two) + "[ring]\nversion = 3\n";
            ClusterConfig config = ConfigFile.parse(text, Path.of("shop.toml"));
            new RingClient(config).apply(config.ringRecord());
            assertThat(two.requests).isNotEmpty();
        }
    }

    @Test
    void ifANodeRefusesARingTheNextNodeIsAsked() throws Exception {
        apply("STORED");
    }

    @Test
    void theNextOrderGoesToTheNodeThatHasAcceptedTheLastOrder() throws Exception {
        try (ScriptedServer one = new ScriptedServer(request -> "SERVER_ERROR not applied");
                ScriptedServer two = new ScriptedServer(request -> "STORED")) {
            ClusterConfig config = ConfigFile.parse(ScriptedServer.configOf("shop", one, two), Path.of("shop.toml"));
            RingClient client = new RingClient(config);
            client.apply(config.ringRecord());
            client.apply(new SettingsOrder(1, FileSettings.wantedBy(config.settings())));
            assertThat(one.requests)
                    .filteredOn(request -> request.startsWith("append"))
                    .hasSize(1);
        }
    }

    @Test
    void aRingThatAllNodesRefuseIsNotInForce() {
        assertThatThrownBy(() -> apply(REFUSAL))
                .hasMessage("the ring is not in force: ring 1 is in force and differs. Nothing has changed.");
    }

    @Test
    void ifANodeFailsTheRingMayBeInForce() {
        assertThatThrownBy(() -> apply("SERVER_ERROR outcome unknown"))
                .hasMessageContainingAll("ring 1 is in force and differs", "SERVER_ERROR outcome unknown")
                .hasMessageNotContaining("Nothing has changed");
    }
}
