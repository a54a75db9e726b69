package io.ringleader.node.proxies;

import static io.ringleader.node.proxies.ProxyTest.allowing;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.proxy.ProxyOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which nodes a proxy dials and accepts, and as whom it logs in. */
class ProxyDiallingTest {
    private static final String OUTDATED = "No entry of --servers";

    private final CapturedLog log = new CapturedLog("io.ringleader.proxy", Level.INFO);

    @AfterEach
    void endCapture() {
        log.close();
    }

    private List<String> logged(String text) {
        return log.warnings().stream().filter(line -> line.contains(text)).toList();
    }

    private static SimProxy onlyAt(OneThreadCluster cluster, HostPort... servers) {
        return new SimProxy(cluster, 1, List.of(servers), Map.of(), ProxyOptions::withOnlyServers);
    }

    private static void awaitLinks(OneThreadCluster cluster, SimProxy proxy, long count, long maxMillis) {
        cluster.runUntil(() -> links(proxy) == count, maxMillis, count + " links");
    }

    private static long links(SimProxy proxy) {
        return proxy.proxy.facts().nodes().values().stream()
                .filter(isReached -> isReached)
                .count();
    }

    /** Restarts one node after the other. Returns the highest number of refused links meanwhile. */
    private static int restartAll(OneThreadCluster cluster, SimProxy proxy) {
        int refused = 0;
        for (int node : cluster.nodes()) {
            cluster.stop(node);
            for (int step = 0; step < 150; step++) {
                cluster.runMillis(50);
                refused = Math.max(refused, proxy.proxy.facts().refusedLinks());
                if (step == 90) {
                    cluster.start(node);
                }
            }
        }
        return refused;
    }

    // ---- the name of the cluster

    @Test
    void aProxyServesTheClusterThatItNamesEvenIfItsSettingsHaveLongLines() {
        List<String> prefixes =
                IntStream.range(0, 8).mapToObj(i -> i + "p".repeat(200)).toList();
        OneThreadCluster cluster = allowing(1, options -> options.cachePrefixes = prefixes);
        SimProxy proxy = new SimProxy(cluster, 1, options -> options.withCluster("orchard"));
        assertThat(proxy.client().ask(TextClient.set("k", 0, "v"))).isEqualTo("STORED");
        assertThat(logged("No link")).isEmpty();
    }

    @Test
    void aProxyWaitsWhileOnlyAClusterWithAnotherNameAnswers() {
        OneThreadCluster cluster = allowing(2);
        SimProxy proxy = new SimProxy(cluster, 1, options -> options.withCluster("shop"));
        String bothNames = "it belongs to the cluster orchard, but --cluster is shop";
        assertThat(proxy.client().ask(TextClient.set("k", 0, "v")))
                .startsWith("SERVER_ERROR not applied")
                .contains(bothNames);
        cluster.runMillis(10_000);
        assertThat(proxy.exitReason()).isEmpty();
        assertThat(logged(bothNames)).hasSize(3);
        assertThat(cluster.client(1).value("k")).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRunningProxyOutwaitsAClusterWithAnotherNameAtItsAddress(boolean namesCluster) {
        OneThreadCluster cluster = allowing(3, options -> options.nodes = 1);
        SimProxy proxy = new SimProxy(cluster, 1, options -> namesCluster ? options.withCluster("orchard") : options);
        TextClient client = proxy.client();
        client.ask(TextClient.set("k", 0, "v"));
        cluster.configure(1, cluster.config().with(Schema.NAME, "staging"));
        MemoryDisk own = cluster.restartEmpty(1);
        cluster.runMillis(10_000);
        assertThat(proxy.exitReason()).isEmpty();
        assertThat(logged("No link"))
                .filteredOn(line -> line.contains("staging"))
                .hasSize(1);
        assertThat(proxy.proxy.facts().refusedLinks()).isZero();

        cluster.kill(1);
        cluster.configure(1, cluster.config());
        cluster.replaceDisk(1, own);
        cluster.start(1);
        proxy.awaitReady();
        assertThat(client.value("k")).isEqualTo("v");
    }

    /** Node 2 gets the data, and a single node of the cluster staging gets the address of node 1. */
    private static void giveSeedToStaging(OneThreadCluster cluster) {
        ClusterConfig single = cluster.options().changed(options -> options.spares = 0);
        moveToNode2(cluster);
        cluster.configure(1, single.with(Schema.NAME, "staging"));
        cluster.restartEmpty(1);
        cluster.runMillis(15_000);
    }

    /** A new secret voids the ids of all proxies. */
    private static void revokeIds(OneThreadCluster cluster) {
        cluster.kill(2);
        cluster.configure(2, cluster.configurationOf(2).with(Schema.PEER_SECRET, "a new secret"));
        cluster.start(2);
        cluster.runMillis(5_000);
    }

    @Test
    void aProxyThatHasLostItsIdDoesNotExitWhileItsSuccessorWouldServeAnotherCluster() {
        OneThreadCluster cluster = singleWithSpare(19);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        giveSeedToStaging(cluster);
        revokeIds(cluster);

        assertThat(proxy.exitReason()).isEmpty();
        assertThat(proxy.proxy.facts().trouble().orElseThrow()).contains("serves no more", "add --cluster orchard");
        assertThat(proxy.client().ask("get k")).startsWith("SERVER_ERROR").contains("serves no more");

        cluster.kill(1);
        cluster.runMillis(5_000);
        assertThat(proxy.exitReason()).as("the other cluster may only restart").isEmpty();
    }

    @Test
    void aProxyThatHasLostItsIdExitsWhenTheOtherClusterIsGoneAndAnotherSeedRemains() {
        OneThreadCluster cluster = singleWithSpare(20);
        List<HostPort> seeds =
                List.of(cluster.member(1).client(), cluster.member(2).client());
        SimProxy proxy = new SimProxy(cluster, 1, seeds, Map.of()).awaitReady();
        giveSeedToStaging(cluster);
        revokeIds(cluster);
        assertThat(proxy.exitReason()).isEmpty();

        cluster.kill(1);
        cluster.runUntil(() -> proxy.exitReason().isPresent(), 5_000, "the proxy exits");
    }

    @Test
    void aProxyThatHasLostItsIdExitsIfTheOtherClusterAcceptsNoProxies() {
        OneThreadCluster cluster = singleWithSpare(25);
        List<HostPort> seeds =
                List.of(cluster.member(1).client(), cluster.member(2).client());
        SimProxy proxy = new SimProxy(cluster, 1, seeds, Map.of()).awaitReady();
        giveSeedToStaging(cluster);
        cluster.kill(1);
        cluster.configure(1, cluster.configurationOf(1).with(Schema.ALLOW_PROXIES, false));
        cluster.start(1);
        revokeIds(cluster);

        assertThat(logged("this node accepts no proxies")).isNotEmpty();
        assertThat(proxy.exitReason()).isPresent();
    }

    @Test
    void aProxyThatNamesItsClusterExitsDespiteAnotherClusterAtItsAddress() {
        OneThreadCluster cluster = singleWithSpare(21);
        SimProxy proxy = new SimProxy(cluster, 1, options -> options.withCluster("orchard")).awaitReady();
        giveSeedToStaging(cluster);
        revokeIds(cluster);
        assertThat(proxy.exitReason()).isPresent();
    }

    @Test
    void theLogNamesTheClusterEvenWithoutTheOption() {
        new SimProxy(allowing(4), 1).awaitReady();
        assertThat(logged("Connected to node 1 of the cluster orchard")).hasSize(1);
    }

    // ---- seeds

    private static OneThreadCluster singleWithSpare(long seed) {
        return allowing(seed, options -> {
            options.nodes = 1;
            options.spares = 1;
        });
    }

    private static void replaceNode1(OneThreadCluster cluster) {
        cluster.apply(1, 1, 2);
        cluster.awaitPlacement();
        cluster.apply(1, 2);
        cluster.awaitPlacement();
    }

    private static void moveToNode2(OneThreadCluster cluster) {
        replaceNode1(cluster);
        cluster.putAway(1);
        cluster.runMillis(25_000);
    }

    @Test
    void theLogWarnsOnceIfNoSeedLeadsToAMember() {
        OneThreadCluster cluster = singleWithSpare(5);
        new SimProxy(cluster, 1).awaitReady();
        moveToNode2(cluster);
        assertThat(logged(OUTDATED))
                .singleElement()
                .asString()
                .contains(cluster.member(2).client().toString());
    }

    @Test
    void aBalancerWhoseNodesHaveChangedIsNotOutdated() {
        OneThreadCluster cluster = singleWithSpare(6);
        SimBalancer balancer = new SimBalancer(cluster, 1, 1);
        new SimProxy(cluster, 1, List.of(balancer.address), Map.of()).awaitReady();
        cluster.apply(1, 1, 2);
        cluster.awaitPlacement();
        cluster.apply(1, 2);
        balancer.leadTo(2);
        cluster.runMillis(25_000);
        assertThat(logged(OUTDATED)).isEmpty();
    }

    @Test
    void aDeadMemberIsNeitherOutdatedNorARefusalAndCausesNoSearchAtOtherNodes() {
        OneThreadCluster cluster = allowing(7);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        cluster.kill(1);
        String before = cluster.stats(2, "stats").get("total_connections");
        cluster.runMillis(12_000);
        assertThat(Long.parseLong(cluster.stats(2, "stats").get("total_connections")))
                .isLessThanOrEqualTo(Long.parseLong(before) + 1);
        assertThat(logged(OUTDATED)).isEmpty();
        assertThat(proxy.proxy.facts().refusedLinks()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheOptionKeepsAProxyInTunnelsOnOtherHosts(boolean onlyServers) {
        OneThreadCluster cluster = allowing(8);
        List<HostPort> tunnels = Stream.of(cluster.leaderOf(0), cluster.otherThan(cluster.leaderOf(0)))
                .map(node -> new SimBalancer(cluster, node, node).address)
                .toList();
        SimProxy proxy = new SimProxy(
                cluster, 1, tunnels, Map.of(), options -> onlyServers ? options.withOnlyServers() : options);
        OneThreadCluster.setKeys(proxy.client(), 20, i -> "v");
        assertThat(links(proxy)).isEqualTo(onlyServers ? 2 : 3);
    }

    private static HostPort tunnelOnLoopback(OneThreadCluster cluster, int node) {
        return new SimBalancer(cluster, node, new HostPort("127.0.0.1", 21_440 + node), node).address;
    }

    @Test
    void aProxyNeverDialsAroundTunnelsOnLoopback() {
        OneThreadCluster cluster = allowing(22);
        List<HostPort> tunnels = Stream.of(cluster.leaderOf(0), cluster.otherThan(cluster.leaderOf(0)))
                .map(node -> tunnelOnLoopback(cluster, node))
                .toList();
        SimProxy proxy = new SimProxy(cluster, 1, tunnels, Map.of());
        OneThreadCluster.setKeys(proxy.client(), 20, i -> "v");
        restartAll(cluster, proxy);

        assertThat(links(proxy)).isEqualTo(2);
        assertThat(logged("Connected to")).isNotEmpty().allMatch(line -> line.contains(" at 127.0.0.1:2144"));
        assertThat(logged("so this proxy dials only --servers")).hasSize(1);
    }

    @Test
    void aTunnelThatAnswersLateEndsTheLinksAroundIt() {
        OneThreadCluster cluster = allowing(23);
        List<HostPort> seeds = List.of(cluster.member(1).client(), new HostPort("127.0.0.1", 21_442));
        SimProxy proxy = new SimProxy(cluster, 1, seeds, Map.of());
        awaitLinks(cluster, proxy, 3, 5_000);

        tunnelOnLoopback(cluster, 2);
        cluster.kill(2);
        cluster.start(2);
        cluster.runMillis(5_000);

        assertThat(proxy.proxy.facts().nodes()).isEqualTo(Map.of(1, true, 2, true, 3, false));
    }

    /** The first seed is a tunnel to the removed node 1. The tunnel to node 2 hangs for this long. */
    private static SimProxy behindASlowTunnel(OneThreadCluster cluster, long hangMillis) {
        replaceNode1(cluster);
        SimBalancer slow = new SimBalancer(cluster, 2, new HostPort("127.0.0.1", 21_442), 2);
        slow.process.standStill(TimeUnit.MILLISECONDS.toNanos(hangMillis));
        return new SimProxy(cluster, 1, List.of(tunnelOnLoopback(cluster, 1), slow.address), Map.of());
    }

    @Test
    void aRemovedNodeThatAnswersFirstDoesNotLeadAroundTheTunnels() {
        behindASlowTunnel(singleWithSpare(26), 1_000).awaitReady();
        assertThat(logged("Connected to"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("node 1", " at 127.0.0.1:21441"),
                        second -> assertThat(second).contains("node 2", " at 127.0.0.1:21442"));
    }

    @Test
    void aSeedOnLoopbackThatNeverAnswersDelaysTheRingOnlyOnce() {
        OneThreadCluster cluster = singleWithSpare(27);
        SimProxy proxy = behindASlowTunnel(cluster, 60_000);
        cluster.runUntil(() -> proxy.proxy.facts().trouble().isEmpty(), 9_000, "the proxy serves");
        assertThat(proxy.client().ask(TextClient.set("k", 0, "v"))).isEqualTo("STORED");
    }

    @Test
    void aSeedOnLoopbackThatHangsDoesNotDelayTheRingIfAMemberAnswers() {
        OneThreadCluster cluster = allowing(28);
        cluster.pause(2, 60_000);
        List<HostPort> seeds = List.of(cluster.member(1).client(), tunnelOnLoopback(cluster, 2));
        new SimProxy(cluster, 1, seeds, Map.of());
        cluster.runMillis(1_000);
        assertThat(logged("Connected to node 3")).hasSize(1);
    }

    @Test
    void theOwnAddressOfANodeOnLoopbackIsNoTunnel() {
        OneThreadCluster cluster = allowing(24);
        SimProxy proxy = new SimProxy(cluster, 1, List.of(cluster.member(1).client()), Map.of());
        awaitLinks(cluster, proxy, 3, 5_000);
        assertThat(logged("tunnel to")).isEmpty();
    }

    @Test
    void aProxyFindsAllNodesBehindOneBalancerAndFindsThemAgain() {
        OneThreadCluster cluster = allowing(9);
        SimBalancer balancer = new SimBalancer(cluster, 1, 1, 1, 2, 3);
        SimProxy proxy = onlyAt(cluster, balancer.address);
        awaitLinks(cluster, proxy, 3, 5_000);
        TextClient client = proxy.client();
        client.ask(TextClient.set("n", 0, "0"));
        for (int node : cluster.nodes()) {
            cluster.kill(node);
            assertThat(client.ask("incr n 1")).isEqualTo(Integer.toString(node));
            cluster.start(node);
            awaitLinks(cluster, proxy, 3, 20_000);
        }
        int connections = balancer.connections;
        cluster.runMillis(5_000);
        assertThat(balancer.connections).isEqualTo(connections);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProxyWhoseOnlyLinkFailsDialsItsBalancerAgain(boolean isSilent) {
        OneThreadCluster cluster = allowing(10);
        int first = cluster.leaderOf(0);
        SimBalancer balancer = new SimBalancer(cluster, 1, first);
        TextClient client = onlyAt(cluster, balancer.address).client();
        client.ask(TextClient.set("n", 0, "0"));
        cluster.runMillis(15_000);
        balancer.leadTo(cluster.otherThan(first));
        if (isSilent) {
            cluster.crashSilently(first);
        } else {
            cluster.kill(first);
        }
        assertThat(client.ask("incr n 1")).isEqualTo("1");
    }

    @Test
    void aSearchThatFindsNothingSlowsDown() {
        OneThreadCluster cluster = allowing(11);
        SimBalancer tunnel = new SimBalancer(cluster, 1, cluster.leaderOf(0));
        onlyAt(cluster, tunnel.address);
        cluster.runMillis(20_000);
        assertThat(tunnel.connections).isBetween(2, 8);
    }

    @Test
    void aProxyAtThePortForPeersAsksForThePortForClients() {
        OneThreadCluster cluster = allowing(12);
        assertThat(onlyAt(cluster, cluster.member(1).peer()).client().ask("get k"))
                .contains("Is this the port for clients?");
    }

    // ---- logins and refusals

    private static OneThreadCluster withUserShop(long seed) {
        return allowing(seed, options -> options.passwords = Map.of("shop", "apple"));
    }

    @Test
    void aNewUserOfTheProxyDoesNotBreakItsLogin() {
        OneThreadCluster cluster = withUserShop(13);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        proxy.proxy.setUsers(Map.of("Wiki", "pear", "shop", "apple"));
        assertThat(restartAll(cluster, proxy)).isZero();
        assertThat(links(proxy)).isEqualTo(3);
        assertThat(logged("as the user \"shop\"")).hasSize(6);
        assertThat(logged("login")).isEmpty();
    }

    @Test
    void aNewProxyTriesAllItsUsers() {
        OneThreadCluster cluster = withUserShop(14);
        Map<String, String> users = Map.of("Wiki", "pear", "blog", "plum", "shop", "apple", "zoo", "fig");
        SimProxy proxy = new SimProxy(cluster, 1, List.of(cluster.member(1).client()), users).awaitReady();
        awaitLinks(cluster, proxy, 3, 1_000);
        assertThat(logged("the login is wrong")).singleElement().asString().contains("the user \"Wiki\"");
        assertThat(log.warnings()).noneMatch(line -> line.contains("pear") || line.contains("apple"));
        assertThat(proxy.proxy.facts().refusedLinks()).isZero();
    }

    @Test
    void theLogWarnsIfTheNewUsersLackTheAcceptedLogin() {
        OneThreadCluster cluster = withUserShop(15);
        new SimProxy(cluster, 1).awaitReady().proxy.setUsers(Map.of("shop", "pear"));
        cluster.runMillis(10);
        assertThat(logged("login of the user \"shop\", which --auth-file no longer has"))
                .hasSize(1);
    }

    @Test
    void aNodeWithAnotherPasswordCountsAsARefusalUntilItDiesOrAcceptsTheProxy() {
        OneThreadCluster cluster = withUserShop(16);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        cluster.configure(2, cluster.options().changed(options -> options.passwords = Map.of("shop", "pear")));
        cluster.kill(2);
        cluster.start(2);
        cluster.runMillis(1_000);
        for (int step = 0; step < 20; step++) {
            cluster.runMillis(50);
            assertThat(proxy.proxy.facts().refusedLinks()).isOne();
        }

        cluster.kill(2);
        cluster.runMillis(1_000);
        assertThat(proxy.proxy.facts().refusedLinks()).isZero();

        cluster.start(2);
        cluster.runUntil(() -> proxy.proxy.facts().refusedLinks() == 1, 2_000, "node 2 refuses again");
        proxy.proxy.setUsers(Map.of("shop", "pear"));
        awaitLinks(cluster, proxy, 3, 2_000);
        assertThat(proxy.proxy.facts().refusedLinks()).isZero();
    }

    @Tag("long")
    @Test
    void aRefusalBehindABalancerCountsWithoutGapsUntilTheNodeIsGone() {
        OneThreadCluster cluster = withUserShop(18);
        SimBalancer balancer = new SimBalancer(cluster, 1, 1, 2, 3);
        SimProxy proxy = new SimProxy(
                cluster, 1, List.of(balancer.address), Map.of("shop", "apple"), ProxyOptions::withOnlyServers);
        awaitLinks(cluster, proxy, 3, 5_000);
        cluster.configure(2, cluster.options().changed(options -> options.passwords = Map.of("shop", "pear")));
        cluster.kill(2);
        cluster.start(2);
        cluster.runUntil(() -> proxy.proxy.facts().refusedLinks() == 1, 20_000, "node 2 refuses");
        int connections = balancer.connections;
        while (balancer.connections < connections + 3) {
            cluster.runMillis(50);
            assertThat(proxy.proxy.facts().refusedLinks()).isOne();
        }

        balancer.leadTo(1, 3);
        cluster.runUntil(() -> proxy.proxy.facts().refusedLinks() == 0, 200_000, "the refusal is forgotten");
    }

    @Test
    void aNodeThatIsCutOffFromItsPeersIsNoRefusal() {
        OneThreadCluster cluster = allowing(17);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        List.of(2, 3).forEach(node -> cluster.world().cutBetween(SimCluster.host(1), SimCluster.host(node)));
        awaitLinks(cluster, proxy, 2, 10_000);
        cluster.runMillis(1_000);
        assertThat(proxy.proxy.facts().refusedLinks()).isZero();
    }
}
