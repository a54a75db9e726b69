package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.workload.ProxyScripts;
import io.ringleader.mark.Marks;
import io.ringleader.node.OneThreadCluster;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs each script of the simulator on a healthy cluster. A script fails by itself if the proxy or a node does wrong. */
class ProxyScriptsTest {
    private static final int PROXY = 101;
    private static final int NODE = 1;

    private final Coverage coverage = new Coverage();
    private OneThreadCluster cluster;

    private ProxyScripts scripts(Consumer<ClusterOptions> choices) {
        cluster = OneThreadCluster.forProxies(1, choices);
        Random random = new Random(1);
        cluster.proxies().begin(ProxyPlan.usual(1, 100), random, coverage);
        cluster.proxies().awaitLinks();
        return new ProxyScripts(cluster, random, coverage);
    }

    private void assertSeen(Sight sight) {
        assertThat(coverage.count(sight.toString())).as(sight.toString()).isPositive();
    }

    @Test
    void aLinkThatWasResetDeliversNoWriteThatWasGivenUp() {
        scripts(options -> {}).delayLinks(PROXY, NODE);
        assertSeen(Sight.PROXY_LINKS_DELAYED);
    }

    @Test
    void aNodeGivesBackTheMemoryForTheFrameOfADeadProxy() {
        scripts(options -> {}).killWithinFrame(PROXY, NODE);
        assertSeen(Sight.PROXY_KILLED_IN_FRAME);
    }

    @Test
    void theRestOfATransactionHasNoEffectAfterAStartingProxyHasRefusedItsBegin() {
        scripts(options -> {}).refuseBegin(PROXY, NODE);
        assertSeen(Sight.PROXY_UNREADY_IN_TRANSACTION);
    }

    @Test
    void aLeaderFencesOffAProxyBeforeItForgetsItsRefusedTransactions() {
        coverage.onSeen((what, times) -> {
            if (what.equals(Proxies.FENCING)) {
                cluster.proxies()
                        .onFencing(
                                Integer.parseInt(cluster.world().runningHost().replace(SimCluster.NODE, "")));
            }
        });
        Marks.simulate(
                new DrawnSizes(1, 0, Map.of(), coverage),
                () -> scripts(options -> options.proxyStateMaxBytes = ProxyPlan.TINY_BYTES)
                        .sleepInTransactions(PROXY, NODE));
        assertSeen(Sight.PROXY_FENCED);
    }

    @Test
    void belowTheLimitAProxySurvivesItsRefusedTransactions() {
        scripts(options -> {}).sleepInTransactions(PROXY, NODE); // an exit would have no cause
        assertSeen(Sight.PROXY_SLEPT_IN_TRANSACTIONS);
    }

    @Test
    void aSleepingProxyDoesNotCountAsLinked() {
        scripts(options -> {});
        cluster.proxies().get(PROXY).sleep(1_000);
        cluster.proxies().awaitLinks();
        assertThat(cluster.proxies().get(PROXY).isAwake()).isTrue();
    }

    @Test
    void oneSeedInTwentyHasTheMainCaseOfThePromise() {
        assertThat(LongStream.range(0, 200).mapToObj(Plan::new).filter(Plan::isDayOfProxies))
                .hasSize(10)
                .allSatisfy(plan -> {
                    assertThat(plan.proxies.count()).isPositive();
                    assertThat(plan.cluster.replicas).isEqualTo(3);
                    assertThat(plan.cluster.reads.reliesOnClocks()).isFalse();
                    assertThat(plan.victims).isEqualTo(OrdinaryDay.Victims.MINORITY);
                });
    }
}
