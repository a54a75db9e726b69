package io.ringleader.node.clients;

import static io.ringleader.memcached.BinaryPackets.error;
import static io.ringleader.memcached.BinaryPackets.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Schema;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import org.junit.jupiter.api.Test;

/** With {@code refuse_flush_all}, a node refuses {@code flush_all}. memcached gives the same answer with {@code -F}. */
class RefusedFlushTest {
    private final OneThreadCluster cluster = OneThreadCluster.running(
            32, options -> options.settings = options.settings.with(Schema.REFUSE_FLUSH_ALL, true));
    private final TextClient client = cluster.client(1);

    @Test
    void noProtocolMayFlush() {
        assertThat(client.ask(TextClient.set("a", 0, "kept"))).isEqualTo("STORED");
        assertThat(client.ask("flush_all")).isEqualTo("CLIENT_ERROR flush_all not allowed");
        assertThat(client.ask("flush_all noreply\r\nflush_all 10")).isEqualTo("CLIENT_ERROR flush_all not allowed");
        assertThat(cluster.askBinary(2, request(0x08))).isEqualTo(error(0x08, 0x20, "Auth failure."));
        assertThat(cluster.askBinary(2, request(0x18))).isEqualTo(error(0x18, 0x20, "Auth failure."));
        assertThat(client.value("a")).isEqualTo("kept");
        assertThat(client.ask("stats settings")).contains("STAT flush_enabled no\r\n");
    }

    @Test
    void anOperatorCanStillEmptyTheCluster() {
        assertThat(client.ask(TextClient.set("a", 0, "old"))).isEqualTo("STORED");
        assertThat(client.ask("backup flush")).isEqualTo("OK");
        assertThat(client.value("a")).isNull();
    }
}
