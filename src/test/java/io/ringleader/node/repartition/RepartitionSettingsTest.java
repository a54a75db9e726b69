package io.ringleader.node.repartition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.FileSettings;
import io.ringleader.config.RingOrder;
import io.ringleader.config.Schema;
import io.ringleader.config.Settings;
import io.ringleader.config.SettingsOrder;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.store.command.Closure;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The restarts of a repartition change no setting of the cluster. */
class RepartitionSettingsTest {
    private final StockedCluster cluster = new StockedCluster(3, 3);
    private final ClusterConfig plain = cluster.config();
    private final ClusterConfig protecting = plain.with(Schema.CACHE_PREFIXES, List.of("page:"))
            .with(Schema.CACHE_KEEP, List.of("page:old:"))
            .with(Schema.FLUSH_ONLY_CACHES, true);

    private void restart(int node, ClusterConfig file) {
        cluster.kill(node);
        cluster.configure(node, file);
        cluster.start(node);
        cluster.awaitLeaders().runMillis(3_000);
    }

    private void apply(ClusterConfig file) {
        byte[] order = new SettingsOrder(cluster.node(1).settings().version(), FileSettings.wantedBy(file.settings()))
                .encode(file.name(), file.peerSecret());
        assertThat(cluster.client(1).ask(TextClient.store("append", RingOrder.KEY, 0, new String(order, ISO_8859_1))))
                .isEqualTo("STORED");
        cluster.runMillis(3_000);
    }

    private Settings inForce() {
        cluster.runMillis(3_000);
        return cluster.node(1).settings().values();
    }

    @Tag("check")
    @Test
    void protectionsThatAnApplyHasRemovedDoNotReturn() throws InterruptedException {
        cluster.nodes().forEach(node -> restart(node, protecting));
        assertThat(inForce().get(Schema.FLUSH_ONLY_CACHES)).isTrue();
        apply(plain.with(Schema.CACHE_PREFIXES, List.of("page:")));
        Settings applied = inForce();

        for (int partitions : List.of(8, 16)) {
            cluster.repartition(new Closure(partitions, false));
            assertThat(inForce()).isEqualTo(applied);
        }
        assertThat(cluster.client(1).ask("flush_all")).isEqualTo("OK");
        assertThat(cluster.client(1).ask("get key0")).isEqualTo("END");
    }

    @Test
    void aRollingRestartWithNewSettingsContinuesAfterARepartition() throws InterruptedException {
        restart(1, protecting);
        cluster.repartition();
        assertThat(inForce().get(Schema.FLUSH_ONLY_CACHES)).isFalse();
        List.of(2, 3).forEach(node -> restart(node, protecting));
        assertThat(inForce().get(Schema.FLUSH_ONLY_CACHES)).isTrue();
    }
}
