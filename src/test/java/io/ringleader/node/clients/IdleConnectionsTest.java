package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;

class IdleConnectionsTest {
    private static final int CONNECTIONS = 100;
    private static final int VALUE_BYTES = 16_000;

    private final OneThreadCluster cluster = OneThreadCluster.running(1);

    private long heapAfterMoreConnections(String command) {
        long beforeBytes = cluster.heap(1).bytes();
        for (int i = 0; i < CONNECTIONS; i++) {
            assertThat(cluster.client(1).ask(command)).startsWith("VALUE");
        }
        return cluster.heap(1).bytes() - beforeBytes;
    }

    @Test
    void anIdleConnectionDoesNotKeepItsLastValue() {
        cluster.client(1).ask(TextClient.set("small", 0, "v"));
        cluster.client(1).ask(TextClient.set("large", 0, "v".repeat(VALUE_BYTES)));
        long smallBytes = heapAfterMoreConnections("get small small");
        assertThat(heapAfterMoreConnections("get large large") - smallBytes).isLessThan(CONNECTIONS * VALUE_BYTES / 10);
    }
}
