package io.ringleader.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a node refuses connections beyond {@code max_connections}. */
class AdmissionTest {
    private static final int CLIENTS_MAX = 10;
    private static final String NO_ROOM = "SERVER_ERROR too many open connections";

    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
        options.nodes = 1;
        options.partitions = 1;
        options.maxConnections = CLIENTS_MAX;
    });

    private final List<TextClient> clients = new ArrayList<>();

    private void connect(int count) {
        for (int i = 0; i < count; i++) {
            clients.add(cluster.client(1));
        }
        cluster.runMillis(10);
    }

    @Test
    void anOperatorGetsInWhenClientsHaveTakenAllConnections() {
        connect(CLIENTS_MAX + 3 * Admission.GUESTS_MAX);
        TextClient operator = cluster.client(1);
        assertThat(operator.ask("version")).startsWith("VERSION");
        assertThat(operator.ask("stats")).startsWith("STAT");
    }

    @Test
    void clientsBeyondTheLimitAreRefusedData() {
        connect(CLIENTS_MAX);
        assertThat(cluster.client(1).ask("get a")).isEqualTo(NO_ROOM);
        assertThat(cluster.client(1).ask(TextClient.set("a", 0, "1"))).isEqualTo(NO_ROOM);
        assertThat(clients.get(0).ask(TextClient.set("a", 0, "1"))).isEqualTo("STORED");
    }

    @Test
    void aGuestBecomesAClientWhenAnotherHasLeft() {
        connect(CLIENTS_MAX);
        TextClient guest = cluster.client(1);
        assertThat(guest.ask("version")).startsWith("VERSION");
        clients.get(0).close();
        cluster.runMillis(10);
        assertThat(guest.ask(TextClient.set("a", 0, "1"))).isEqualTo("STORED");
        assertThat(cluster.client(1).ask("get a")).isEqualTo(NO_ROOM);
    }
}
