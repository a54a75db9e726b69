package io.ringleader.node.proxies;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.loop.Clock;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When leaders end the transactions of a proxy, and when they leave them alone. */
class ProxyLocksTest {
    private OneThreadCluster cluster;
    // The partitions of the two keys
    private int first = 0;
    private int other = 1;

    private void start(int nodes, int partitions) {
        cluster = OneThreadCluster.forProxies(1, options -> {
            options.nodes = nodes;
            options.partitions = partitions;
            options.electionTimeoutMillis = 500;
            options.commandTimeoutMillis = 5_000;
        });
        cluster.runMillis(3_000);
    }

    private String transaction() {
        return Bank.transaction("delete " + cluster.keyOf(first, 0), "delete " + cluster.keyOf(other, 0));
    }

    /** Returns a proxy whose only link goes to a follower of partition 0, and takes 80 ms in each direction. */
    private SimProxy startWithOneLink() {
        start(3, 2);
        int node = cluster.followerOf(0);
        SimProxy proxy = new SimProxy(
                        cluster, 1, List.of(cluster.member(node).client()), Map.of(), each -> each.withOnlyServers())
                .awaitReady();
        cluster.world().delayLink(proxy.host, SimCluster.host(node), 80);
        cluster.world().delayLink(SimCluster.host(node), proxy.host, 80);
        return proxy;
    }

    private boolean isLocked() {
        return cluster.probe(cluster.leaderOf(first))
                        .store()
                        .stores()
                        .get(first)
                        .lockedKeys()
                > 0;
    }

    private void lockThrough(SimProxy proxy) {
        proxy.client().send(transaction(), answer -> {});
        cluster.runUntil(this::isLocked, 2_000, "the key is locked");
    }

    private long millisUntilFree() {
        return cluster.millisOf(() -> cluster.runUntil(() -> !isLocked(), 5_000, "the key is free"));
    }

    @Test
    void aLeaderLeavesTheTransactionsOfAProxyAloneThatOnlyAnotherNodeHears() {
        TextClient client = startWithOneLink().client();
        for (int i = 0; i < 15; i++) {
            assertThat(client.ask(transaction())).isEqualTo("STORED");
        }
        assertThat(cluster.stats(cluster.leaderOf(0), "stats transactions")).containsEntry("settled", "0");
    }

    @Test
    void aCoordinatorReadsTheVotesThatArrivedDuringItsPauseBeforeItWithdraws() {
        start(3, 2);
        int node = cluster.otherThan(cluster.leaderOf(0), cluster.leaderOf(1));
        cluster.world().delayLink(SimCluster.host(cluster.leaderOf(other)), SimCluster.host(node), 80);
        TextClient client = cluster.client(node);
        List<String> answers = new ArrayList<>();
        client.send(transaction(), answers::add);
        cluster.runMillis(40);
        cluster.stallLoop(node, "client", 1_300);
        cluster.runUntil(() -> !answers.isEmpty(), 5_000, "the transaction is answered");
        assertThat(cluster.stats(node, "stats transactions"))
                .containsEntry("committed", "1")
                .containsEntry("attempts", "1");
    }

    @Test
    void aRelayReturnsTheResultOfAReadThatOtherReadsHaveOvertaken() {
        start(3, 2);
        int node = cluster.followerOf(first);
        SimProxy proxy = new SimProxy(
                        cluster, 1, List.of(cluster.member(node).client()), Map.of(), each -> each.withOnlyServers())
                .awaitReady();
        SimProxy holder = new SimProxy(cluster, 2).awaitReady();
        cluster.nodes().forEach(each -> cluster.world().delayLink(SimCluster.host(each), holder.host, 150));
        lockThrough(holder);
        TextClient waiter = proxy.client();
        waiter.send("get " + cluster.keyOf(first, 0), answer -> {});
        cluster.runMillis(90);
        assertThat(proxy.client().ask("get " + cluster.keyOf(first, 1))).isEqualTo("END");
        cluster.runUntil(() -> waiter.waiting() == 0, 400, "the read of the locked key is answered");
    }

    @Test
    void theLocksOfAKilledProxyEndSoonAfterItsOnlyLinkHasClosed() {
        SimProxy proxy = startWithOneLink();
        lockThrough(proxy);
        proxy.process.kill();
        assertThat(millisUntilFree()).isLessThan(80 + 130);
    }

    @Test
    void theLocksOfAFrozenProxyEndSoonAfterItsOnlyLinkHasFallenSilent() {
        SimProxy proxy = startWithOneLink();
        lockThrough(proxy);
        proxy.process.standStill(10_000 * Clock.NANOS_PER_MILLI);
        assertThat(millisUntilFree()).isLessThan(80 + 630);
    }

    @Test
    void theLocksOfAProxyEndSoonAfterItsOnlyNodeIsKilled() {
        start(3, 2);
        int node = cluster.otherThan(cluster.leaderOf(0), cluster.leaderOf(1));
        lockThrough(new SimProxy(
                        cluster, 1, List.of(cluster.member(node).client()), Map.of(), each -> each.withOnlyServers())
                .awaitReady());
        cluster.kill(node);
        assertThat(millisUntilFree()).isLessThan(130);
    }

    /** Returns two nodes that are the majority of the {@link #other} partition, and have no replica of the {@link #first}. */
    private List<Integer> startWithTwoStrangers() {
        start(5, 8);
        Ring ring = cluster.ring().ring();
        for (first = 0; first < 8; first++) {
            for (other = 0; other < 8; other++) {
                List<Integer> strangers = ring.replicas(other).stream()
                        .filter(node -> !ring.replicas(first).contains(node))
                        .toList();
                if (strangers.size() == 2) {
                    return strangers;
                }
            }
        }
        throw new AssertionError("The ring has no such partitions.");
    }

    /** The last COMMIT is still in flight, so both partitions seem silent, and the proxy asks one after the other. */
    @Tag("check")
    @Test
    void aProxyCommitsEvenIfAllVotesTakeLongerThanTheProxyMayWait() {
        start(3, 2);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        for (int node : cluster.nodes()) {
            cluster.world().delayLink(proxy.host, SimCluster.host(node), 450);
            cluster.world().delayLink(SimCluster.host(node), proxy.host, 450);
            cluster.nodes().stream()
                    .filter(peer -> peer != node)
                    .forEach(peer -> cluster.world().delayLink(SimCluster.host(node), SimCluster.host(peer), 450));
        }
        cluster.runMillis(30_000);
        TextClient client = proxy.client();
        for (int i = 0; i < 4; i++) {
            assertThat(client.ask(transaction())).isEqualTo("STORED");
            cluster.runMillis(1_500);
        }
    }

    @Test
    void aProxyWithdrawsItsSecondAttemptBeforeALeaderPinsTheVote() {
        List<Integer> failing = startWithTwoStrangers();
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        Ring ring = cluster.ring().ring();
        List<Integer> slow = ring.replicas(first).stream()
                .filter(node -> !ring.replicas(other).contains(node))
                .toList();
        slow.forEach(node -> cluster.syncDelay(node, 1_200));
        proxy.client().send(transaction(), answer -> {});
        cluster.runMillis(1_150); // the first attempt is withdrawn
        slow.forEach(node -> cluster.syncDelay(node, 0));
        failing.forEach(cluster::crashSilently);
        cluster.runMillis(500);
        assertThat(isLocked()).isTrue();
        assertThat(millisUntilFree()).isLessThan(2_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_100, 1_300, 1_600})
    void aProxyCommitsEvenIfOnePartitionHasSlowDisks(int syncMillis) {
        List<Integer> slow = startWithTwoStrangers();
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();
        slow.forEach(node -> cluster.syncDelay(node, syncMillis));
        assertThat(client.ask(transaction())).isEqualTo("STORED");
    }
}
