package io.ringleader.node.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.DurationHistogram.Histogram;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.status.LinkFacts;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What nodes tell the status page about proxies. */
class LinkFactsTest {
    /** Within this time, a proxy has reported its commands. */
    private static final long REPORT_MILLIS = 200;

    private static long sum(OneThreadCluster cluster, Function<LinkFacts, Histogram> kind) {
        return cluster.nodes().stream()
                .flatMap(node -> kind.apply(cluster.facts(node).links()).counts().stream())
                .mapToLong(Long::longValue)
                .sum();
    }

    @Test
    void eachCommandOfAProxyCountsOnceInTheCluster() {
        OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> {});
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();

        OneThreadCluster.setKeys(client, 20, number -> "value");
        cluster.runMillis(REPORT_MILLIS);
        for (int i = 0; i < 7; i++) {
            client.ask("get key" + i);
        }
        cluster.runMillis(REPORT_MILLIS);

        assertThat(sum(cluster, LinkFacts::writes)).isEqualTo(20);
        assertThat(sum(cluster, LinkFacts::reads)).isEqualTo(7);
    }

    @Tag("check")
    @Test
    void anIdleProxyHasLinksButNoCommands() {
        OneThreadCluster cluster = OneThreadCluster.forProxies(2, options -> {});
        new SimProxy(cluster, 1).awaitReady();

        cluster.runMillis(30_000);

        assertThat(cluster.nodes())
                .map(node -> cluster.facts(node).links().proxies())
                .containsOnly(1);
        assertThat(sum(cluster, LinkFacts::reads) + sum(cluster, LinkFacts::writes))
                .isZero();
    }

    @Tag("check")
    @Test
    void aRefusalIsShownUntilTheProxyHasBeenGoneForAMinute() {
        OneThreadCluster cluster = OneThreadCluster.running(3);
        SimProxy proxy = new SimProxy(cluster, 1);
        cluster.runMillis(70_000);
        assertThat(cluster.facts(1).links().refusal()).get().asString().contains("allow_proxies");

        proxy.stop();
        cluster.runMillis(61_000);

        assertThat(cluster.facts(1).links().refusal()).isEmpty();
    }
}
