package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Schema;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.node.OneThreadCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ProxySiteTest {
    static String metrics(OneThreadCluster cluster, SimProxy proxy) throws InterruptedException {
        ProxySite.Surroundings surroundings = new ProxySite.Surroundings(
                answer -> answer.accept(proxy.proxy.facts()),
                10,
                "1.2.3",
                "1a2b3c4",
                () -> HttpCluster.TRAFFIC,
                () -> HttpCluster.TRAFFIC,
                () -> 0);
        return HttpCluster.text(new ProxySite(surroundings, cluster.world()).reply("/metrics", ""));
    }

    @Test
    void aProxyThatHasNeverServedCountsItsFailedCommands() throws InterruptedException {
        OneThreadCluster refusing = new HttpCluster(1);
        SimProxy proxy = new SimProxy(refusing, 1);
        assertThat(proxy.client().ask("get a")).startsWith("SERVER_ERROR");
        assertThat(metrics(refusing, proxy))
                .contains(
                        "ringleader_ready 0.0",
                        "ringleader_proxy_links_refused 3.0",
                        "ringleader_commands_total{command=\"get\",outcome=\"failed\"} 1.0");
    }

    @Test
    void theAlertsThatCountNodesSeeNoMetricOfAProxy() throws Exception {
        OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> {});
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        proxy.client().ask("get a");
        String metrics = metrics(cluster, proxy);
        assertThat(Pattern.compile("ringleader_\\w+")
                        .matcher(Files.readString(Path.of("deploy/prometheus/alerts.yml")))
                        .results()
                        .map(MatchResult::group)
                        .filter(name -> metrics.lines().anyMatch(line -> line.matches(name + "[ {].*"))))
                .containsOnly(
                        "ringleader_ready",
                        "ringleader_commands_total",
                        "ringleader_client_connections_refused_total",
                        "ringleader_proxy_build_info",
                        "ringleader_proxy_links_refused");
    }

    @Test
    void eachNodeCountsTheProxiesThatHaveALinkToIt() {
        HttpCluster cluster =
                new HttpCluster(1, options -> options.settings = options.settings.with(Schema.ALLOW_PROXIES, true));
        new SimProxy(cluster, 1).awaitReady();
        SimProxy second = new SimProxy(cluster, 2).awaitReady();
        requireProxies(cluster, 2);
        second.stop();
        requireProxies(cluster, 1);
    }

    private static void requireProxies(HttpCluster cluster, int count) {
        cluster.runMillis(1_000);
        for (int node : cluster.nodes()) {
            assertThat(cluster.stats(node, "stats")).containsEntry("proxies", Integer.toString(count));
            assertThat(cluster.get(node, "/metrics", 200)).contains("\nringleader_proxies " + count + ".0\n");
        }
    }

    /** The tests of the alerts assume these values. */
    @Test
    void aDeadOrRestartingNodeDoesNotCountAsARefusal() throws InterruptedException {
        OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> {});
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        for (int step = 0; step < 90; step++) {
            int node = 1 + step / 30;
            if (step % 30 == 0) {
                cluster.stop(node);
            } else if (step % 30 == 15) {
                cluster.start(node);
            }
            cluster.runMillis(100);
            assertThat(proxy.proxy.facts().refusedLinks()).isZero();
        }
        assertThat(metrics(cluster, proxy)).contains("\nringleader_proxy_links_refused 0.0\n");
    }
}
