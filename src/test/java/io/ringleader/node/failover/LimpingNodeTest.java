package io.ringleader.node.failover;

import static io.ringleader.lab.sim.SimCluster.host;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.replica.SlowNodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One node works, but much more slowly than the other nodes. The shortest election timeout is 300 ms. */
class LimpingNodeTest {
    private static final long FAST_MILLIS = 30;

    private OneThreadCluster cluster;
    /** The preferred leader of partition 0. */
    private int first;

    private void start(Consumer<ClusterOptions> choices) {
        cluster = OneThreadCluster.forProxies(1, options -> {
            options.partitions = 1;
            choices.accept(options);
        });
        first = cluster.ring()
                .ring()
                .candidates(0, Set.copyOf(cluster.options().reluctant))
                .getFirst();
        cluster.runUntil(() -> cluster.leaderOf(0) == first, 20_000, "the preferred node leads");
        cluster.runMillis(2_500);
    }

    private void delay(String one, String other, long millis) {
        cluster.world().delayLink(one, other, millis);
        cluster.world().delayLink(other, one, millis);
    }

    private void delayLinksOf(int node, long millis) {
        cluster.nodes().forEach(other -> delay(host(node), host(other), other == node ? 0 : millis));
    }

    /** No gap is long enough for an election. */
    private void slowlyDelayLinksOf(int node, long millis) {
        for (long now = 20; now <= millis; now += 20) {
            delayLinksOf(node, now);
            cluster.runMillis(50);
        }
    }

    private void awaitLeaderOtherThan(int node) {
        cluster.runUntil(() -> !List.of(0, node).contains(cluster.leaderOf(0)), 3_000, "another node leads");
    }

    private long term() {
        return cluster.raft(first).term();
    }

    private long millisOfSet(TextClient client, int partition) {
        return cluster.millisOfSet(client, cluster.keyOf(partition, 1), "v");
    }

    // ---- one node limps

    @ParameterizedTest
    @CsvSource({"1, INDEX", "1, LEASE", "1, LOCAL", "16, INDEX"})
    void theClientsOfAProxySoonWaitNoMoreForASlowNode(int partitions, ReadPolicy.Mode reads) {
        start(options -> {
            options.partitions = partitions;
            options.reads = new ReadPolicy(reads, 10);
        });
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();
        slowlyDelayLinksOf(first, 100);
        cluster.runMillis(3_000);

        for (int partition = 0; partition < partitions; partition++) {
            assertThat(millisOfSet(client, partition)).isLessThan(FAST_MILLIS);
        }
    }

    @Test
    void aHealedNodeGetsItsPartitionBackAfterItsProbation() {
        start(_ -> {});
        delayLinksOf(first, 20);
        awaitLeaderOtherThan(first);
        long term = term() + 1;
        cluster.runMillis(12_000);
        delayLinksOf(first, 0);
        cluster.runMillis(5_000);
        assertThat(term()).isLessThanOrEqualTo(term);
        assertThat(cluster.leaderOf(0)).isNotEqualTo(first);

        cluster.runUntil(() -> cluster.leaderOf(0) == first, 8_000, "the healed node leads");
    }

    @Test
    void aNodeOnProbationDesertsTheNextSlowLeader() {
        start(_ -> {});
        delayLinksOf(first, 50);
        awaitLeaderOtherThan(first);
        int second = cluster.leaderOf(0);
        delayLinksOf(first, 0);
        cluster.runMillis(2_500);
        delayLinksOf(second, 50);

        awaitLeaderOtherThan(second);
    }

    @Test
    void aNodeThatRelapsesLosesItsPartitionEachTime() {
        start(options -> options.useDefaults(1L << 30));
        for (int relapse = 0; relapse < 4; relapse++) {
            delayLinksOf(first, 0);
            cluster.runUntil(() -> cluster.leaderOf(0) == first, 120_000, "the healed node leads");
            delayLinksOf(first, 20);
            awaitLeaderOtherThan(first);
        }
    }

    @Test
    void followersKeepTheirReadLeasesWhileASlowLeaderStays() {
        start(options -> {
            options.reads = new ReadPolicy(ReadPolicy.Mode.LOCAL, 10);
            options.reluctant = List.of(2, 3);
        });
        TextClient reader = cluster.client(2);
        delayLinksOf(1, 7); // with a longer delay, each lease would end before it arrives
        for (int i = 0; i < 200; i++) {
            reader.value("key");
            cluster.runMillis(20);
        }
        long beganMillis = cluster.nowMillis();
        reader.value("key");

        assertThat(cluster.nowMillis() - beganMillis).isLessThan(2 * 7);
        assertThat(cluster.facts(1).limpMillis()).isPositive();
    }

    @Test
    void aLeaderIsReplacedIfItsOnlyQuorumIsSlow() {
        start(_ -> {});
        int cutOff = cluster.otherThan(first);
        cluster.world().cutBetween(host(first), host(cutOff));
        cluster.runMillis(5_000);
        assertThat(cluster.leaderOf(0)).isEqualTo(first);
        delay(host(first), host(cluster.otherThan(first, cutOff)), 50);

        awaitLeaderOtherThan(first);
    }

    @Test
    void writesDoNotWaitForTheReadLeaseOfAFollowerThatHasBecomeSlow() {
        start(options -> options.reads = new ReadPolicy(ReadPolicy.Mode.LOCAL, 10));
        int follower = cluster.otherThan(first);
        cluster.syncDelay(follower, 35);
        TextClient reader = cluster.client(follower);
        TextClient writer = cluster.client(first);
        List<Long> millis = new ArrayList<>();
        for (long endMillis = cluster.nowMillis() + 4_000; cluster.nowMillis() < endMillis; cluster.runMillis(20)) {
            reader.value("other");
            millis.add(millisOfSet(writer, 0));
        }

        assertThat(millis.subList(0, 10)).anyMatch(each -> each > FAST_MILLIS);
        assertThat(millis.reversed().subList(0, 30)).allMatch(each -> each < FAST_MILLIS);
    }

    // ---- routes

    @Test
    void aProxyTakesADetourIfOnlyItsOwnLinkToTheLeaderIsSlow() {
        start(_ -> {});
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        delay(proxy.host, host(first), 50);
        cluster.runMillis(3_500);

        assertThat(millisOfSet(proxy.client(), 0)).isLessThan(FAST_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aProxyWithoutALinkToTheLeaderTriesAFastRelayFirst(int place) {
        start(options -> options.nodes = 5);
        int slow = cluster.ring().ring().replicas(0).get(place);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        delayLinksOf(slow, 50);
        cluster.runMillis(3_500);
        cluster.world().cutBetween(proxy.host, host(first));
        cluster.runMillis(700);

        assertThat(millisOfSet(proxy.client(), 0)).isLessThan(FAST_MILLIS);
    }

    @Test
    void theEchoesOfAProxyHaveNoFixedPeriod() {
        start(_ -> {});
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        Set<Long> tenths = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            long before = cluster.world().bytesSent(proxy.host, host(first));
            cluster.runMillis(10);
            if (cluster.world().bytesSent(proxy.host, host(first)) > before) {
                tenths.add(i % 10L);
            }
        }
        assertThat(tenths).hasSize(10);
    }

    // ---- nothing flaps

    @Test
    void noLeaderChangesIfTwoOfThreeNodesAreSlow() {
        start(_ -> {});
        long term = term();
        delayLinksOf(first, 50);
        delayLinksOf(cluster.otherThan(first), 80);
        cluster.runMillis(6_000);

        assertThat(term()).isEqualTo(term);
    }

    @Test
    void theReplicasOfAHotKeyDoNotLimpBesideIdleNodes() {
        start(options -> {
            options.nodes = 5;
            options.partitions = 16;
        });
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 20));
        TextClient writer = cluster.client(first);
        long term = term();
        for (long endMillis = cluster.nowMillis() + 5_000; cluster.nowMillis() < endMillis; ) {
            millisOfSet(writer, 0);
            assertThat(cluster.nodes()).allMatch(node -> cluster.facts(node).limpMillis() == 0);
        }

        assertThat(term()).isEqualTo(term);
    }

    /** Whoever leads has slow links. */
    private void overloadEachLeader(long millis) {
        for (long endMillis = cluster.nowMillis() + millis; cluster.nowMillis() < endMillis; cluster.runMillis(100)) {
            cluster.nodes().forEach(node -> delayLinksOf(node, 0));
            if (cluster.leaderOf(0) != 0) {
                delayLinksOf(cluster.leaderOf(0), 15);
            }
        }
    }

    @Test
    void aLeadershipThatOverloadsEachLeaderComesToRestUntilALagIsTerrible() {
        start(_ -> {});
        overloadEachLeader(45_000);
        long term = term();
        overloadEachLeader(30_000);
        assertThat(term()).isEqualTo(term);

        int leader = cluster.leaderOf(0);
        slowlyDelayLinksOf(leader, 300);
        awaitLeaderOtherThan(leader);
    }

    // ---- leads = false, and what operators see

    @Test
    void nodesThatShouldNotLeadTakeOverOnlyIfTheLagIsTerrible() {
        start(options -> options.reluctant = List.of(2, 3));
        delayLinksOf(1, 20);
        cluster.runMillis(5_000);
        assertThat(cluster.facts(1).limpMillis()).isPositive();
        assertThat(cluster.leaderOf(0)).isEqualTo(1);

        slowlyDelayLinksOf(1, 300);
        awaitLeaderOtherThan(1);
    }

    @Test
    void aSlowNodeNamesItsLag() {
        start(_ -> {});
        try (CapturedLog log = new CapturedLog(SlowNodes.class)) {
            delayLinksOf(2, 50);
            cluster.runMillis(3_000);
            assertThat(log.warnings()).singleElement().asString().startsWith("Node 2 limps: it answers");
        }
        assertThat(Long.parseLong(cluster.stats(2, "stats").get("limp_millis"))).isBetween(95L, 105L);
        assertThat(cluster.stats(1, "stats")).containsEntry("limp_millis", "0");
    }

    @Test
    void aDistantNodeThatShouldNotLeadReportsNothing() {
        start(options -> options.reluctant = List.of(3));
        delayLinksOf(3, 50);
        cluster.runMillis(3_000);

        assertThat(cluster.facts(3).limpMillis()).isZero();
    }

    @Test
    void noNodeOfTwoDistantZonesReportsALag() {
        start(options -> {
            options.nodes = 4;
            options.partitions = 16;
        });
        List.of(1, 2).forEach(near -> List.of(3, 4).forEach(far -> delay(host(near), host(far), 30)));
        cluster.runMillis(4_000);

        assertThat(cluster.nodes()).allMatch(node -> cluster.facts(node).limpMillis() == 0);
    }
}
