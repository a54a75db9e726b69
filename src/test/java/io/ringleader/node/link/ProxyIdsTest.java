package io.ringleader.node.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.gateway.link.LinkMessage;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.loop.Clock;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.command.ChannelIds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How proxies get and keep their ids, even if they reach only one node. */
class ProxyIdsTest {
    private OneThreadCluster cluster;

    private void start(int nodes) {
        cluster = OneThreadCluster.forProxies(1, options -> {
            options.nodes = nodes;
            options.replicas = Math.min(3, nodes);
            options.partitions = 1;
        });
        cluster.runMillis(2_000);
    }

    /** Returns a proxy that reaches only this node, as through a load balancer. */
    private SimProxy reachingOnly(int node, int number) {
        SimProxy proxy = new SimProxy(cluster, number);
        cluster.nodes().stream()
                .filter(other -> other != node)
                .forEach(other -> cluster.world().cutBetween(proxy.host, SimCluster.host(other)));
        return proxy.awaitReady();
    }

    private static int idOf(SimProxy proxy) {
        return proxy.proxy.facts().id();
    }

    private List<Integer> reservedAt(int node) {
        ManualLink link = new ManualLink(cluster, node);
        return link.await(LinkMessage.UsedIds.class).ids().stream()
                .mapToObj(bit -> ChannelIds.FIRST_PROXY + bit)
                .toList();
    }

    @Test
    void aProxyThatReachesOnlyAFollowerServes() {
        start(3);
        TextClient client = reachingOnly(cluster.followerOf(0), 1).client();
        assertThat(client.ask(TextClient.set("k", 0, "v"))).isEqualTo("STORED");
        assertThat(client.value("k")).isEqualTo("v");
    }

    @Test
    void aProxyThatReachesOnlyANodeWithoutPartitionZeroServes() {
        start(4);
        int outsider = cluster.nodes().stream()
                .filter(node -> cluster.rafts(node).isEmpty())
                .findFirst()
                .orElseThrow();
        assertThat(reachingOnly(outsider, 1).client().ask(TextClient.set("k", 0, "v")))
                .isEqualTo("STORED");
    }

    @Test
    void aProxyThatHasAskedAllNodesDuringALongElectionGetsOnlyOneId() {
        start(5);
        int leader = cluster.leaderOf(0);
        int follower = cluster.nodes().stream()
                .filter(node -> node != leader && !cluster.rafts(node).isEmpty())
                .findFirst()
                .orElseThrow();
        cluster.kill(leader);
        cluster.kill(follower);
        SimProxy proxy = new SimProxy(cluster, 1);
        cluster.runMillis(2_000);
        cluster.start(follower);
        proxy.awaitReady();
        cluster.runMillis(2_000);
        assertThat(reservedAt(cluster.leaderOf(0))).containsExactly(idOf(proxy));
    }

    @Tag("check")
    @Test
    void anIdStaysReservedWhileOnlyAFollowerHasItsLink() {
        start(3);
        SimProxy far = reachingOnly(cluster.followerOf(0), 1);
        reachingOnly(cluster.leaderOf(0), 2);
        cluster.runMillis(65_000);
        assertThat(idOf(reachingOnly(cluster.leaderOf(0), 3))).isNotEqualTo(idOf(far));
    }

    @Tag("check")
    @Test
    void aLeaderWithoutLinksReusesTheIdOfAVanishedProxy() {
        start(3);
        int follower = cluster.followerOf(0);
        reachingOnly(follower, 1);
        SimProxy vanished = reachingOnly(follower, 2);
        vanished.process.kill();
        cluster.runMillis(65_000);
        assertThat(idOf(reachingOnly(follower, 3))).isEqualTo(idOf(vanished));
    }

    @Test
    void theNextLeaderKnowsTheIdOfAProxyThatReachedOnlyTheDeadLeader() {
        start(3);
        int leader = cluster.leaderOf(0);
        int follower = cluster.followerOf(0);
        SimProxy proxy = reachingOnly(leader, 1);
        cluster.kill(leader);
        assertThat(idOf(reachingOnly(follower, 2))).isNotEqualTo(idOf(proxy));
        assertThat(reservedAt(cluster.leaderOf(0))).contains(idOf(proxy));

        cluster.heal();
        assertThat(proxy.client().ask(TextClient.set("k", 0, "v"))).isEqualTo("STORED");
    }

    @Test
    void aProxyThatIsPausedWhileItsNodeRestartsKeepsItsId() {
        start(1);
        SimProxy paused = new SimProxy(cluster, 1).awaitReady();
        cluster.kill(1);
        paused.process.standStill(2_900 * Clock.NANOS_PER_MILLI);
        cluster.start(1);
        SimProxy newcomer = new SimProxy(cluster, 2).awaitReady();
        assertThat(idOf(newcomer)).isNotEqualTo(idOf(paused));
        cluster.runMillis(5_000);
        assertThat(paused.client().ask(TextClient.set("k", 0, "v"))).isEqualTo("STORED");
    }
}
