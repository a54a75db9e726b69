package io.ringleader.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code stats} at a node whose store loop stands still. */
class StalledStatisticsTest {
    private static final long STALL_MILLIS = 60_000;
    private static final String ERROR = "SERVER_ERROR not read: a thread of this node does not answer";

    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.nodes = 1);
    private final TextClient client = cluster.client(1);

    @ParameterizedTest
    @ValueSource(strings = {"stats", "stats items", "stats raft", "stats memory", "stats transactions"})
    void theClientGetsAnErrorAfterTheCommandTimeout(String command) {
        cluster.stallLoop(1, "store", STALL_MILLIS);
        long askedMillis = cluster.nowMillis();
        assertThat(client.ask(command)).isEqualTo(ERROR);
        assertThat(cluster.nowMillis() - askedMillis).isLessThan(2 * cluster.options().commandTimeoutMillis);
    }

    @Test
    void laterRequestsFailAtOnceUntilTheLoopContinues() {
        cluster.stallLoop(1, "store", STALL_MILLIS);
        client.ask("stats");
        long askedMillis = cluster.nowMillis();
        assertThat(client.ask("stats")).isEqualTo(ERROR);
        assertThat(cluster.nowMillis() - askedMillis).isLessThan(cluster.options().commandTimeoutMillis / 2);
        cluster.runMillis(STALL_MILLIS);
        assertThat(client.ask("stats")).contains("STAT curr_items 0");
    }
}
