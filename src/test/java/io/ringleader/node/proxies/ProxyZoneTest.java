package io.ringleader.node.proxies;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ReadPolicy;
import io.ringleader.config.ReadPolicy.Mode;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What the clients of a proxy with {@code --zone} see. Each of three nodes has its own zone, and the default timeouts. */
class ProxyZoneTest {
    private static final int PARTITIONS = 8;

    private OneThreadCluster cluster;
    private SimProxy proxy;
    private TextClient client;
    /** A key of partition 0. */
    private String key;

    private int leader;
    /** The follower of partition 0 in the zone of the proxy. */
    private int near;

    private void start(Mode reads) {
        cluster = OneThreadCluster.forProxies(1, options -> {
            options.partitions = PARTITIONS;
            options.zones = 3;
            options.spares = 1;
            options.useDefaults(128 << 20);
            options.reads = new ReadPolicy(reads, 25);
        });
        Ring ring = cluster.config().buildRing();
        cluster.runUntil(
                () -> IntStream.range(0, PARTITIONS)
                        .allMatch(each -> cluster.leaderOf(each) == ring.preferredLeader(each)),
                30_000,
                "the preferred leaders lead");
        key = cluster.keyOf(0, 0);
        leader = cluster.leaderOf(0);
        near = ring.replicas(0).stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
        proxy = inZoneOf(near, 1).awaitReady();
        client = proxy.client();
        assertThat(client.ask(TextClient.set(key, 0, "0"))).isEqualTo("STORED");
    }

    private SimProxy inZoneOf(int node, int number) {
        String zone = cluster.member(node).zone().orElseThrow();
        return new SimProxy(cluster, number, options -> options.withZone(zone));
    }

    /** Returns whether a get needs the link from the proxy to this node. */
    private boolean readsAt(SimProxy through, int node) {
        TextClient reader = through.client();
        cluster.world().clogLink(through.host, SimCluster.host(node), 100);
        long millis = cluster.millisOf(() -> assertThat(reader.value(key)).isNotNull());
        cluster.runMillis(100);
        return millis > 20;
    }

    private long servedFollowing(int node) {
        return cluster.stats(node, "stats raft").entrySet().stream()
                .filter(stat -> stat.getKey().endsWith("read_batches_following"))
                .mapToLong(stat -> Long.parseLong(stat.getValue()))
                .sum();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void onlyAProxyWithAZoneReadsAtTheFollower(Mode reads) {
        start(reads);
        assertThat(readsAt(proxy, leader)).isFalse();
        assertThat(readsAt(proxy, near)).isTrue();
        SimProxy plain = new SimProxy(cluster, 2).awaitReady();
        assertThat(readsAt(plain, leader)).isTrue();
        assertThat(readsAt(plain, near)).isFalse();
    }

    /** A proxy takes the node that serves its search for the leader. So it would read at the follower for good. */
    @Test
    void followersRefuseAProxyWithoutAZoneThatSearchesForTheLeader() {
        start(Mode.INDEX);
        SimProxy plain = new SimProxy(cluster, 2).awaitReady();
        cluster.world().cutBetween(plain.host, SimCluster.host(leader));
        cluster.runMillis(600);
        TextClient reader = plain.client();
        List<Integer> followers = List.of(near, cluster.otherThan(leader, near));
        long before = followers.stream().mapToLong(this::servedFollowing).sum();
        IntStream.range(0, 50).forEach(i -> assertThat(reader.value(key)).isEqualTo("0"));
        assertThat(followers.stream().mapToLong(this::servedFollowing).sum() - before)
                .as("only the probes of idle routers")
                .isLessThan(10);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aReadSeesTheWriteThatTheFollowerHasNotReceived(Mode reads) {
        start(reads);
        TextClient writer = cluster.client(leader);
        for (int i = 1; i <= 5; i++) {
            assertThat(client.value(key)).isEqualTo(Integer.toString(i - 1));
            cluster.world().clogLink(SimCluster.host(leader), SimCluster.host(near), 30);
            assertThat(writer.ask("incr " + key + " 1")).isEqualTo(Integer.toString(i));
        }
    }

    @Tag("check")
    @ParameterizedTest
    @CsvSource({
        "INDEX, kill, 50",
        "INDEX, stop, 50",
        "INDEX, restart, 60",
        "INDEX, kill the leader, 250",
        "INDEX, pause, 60",
        "INDEX, cut from the leader, 60",
        "LOCAL, kill, 500",
        "LOCAL, pause, 2500",
        "LEASE, kill, 50",
        "LEASE, pause, 60"
    })
    void commandsWaitBrieflyWhileTheNodeInTheZoneFails(Mode reads, String fault, long maxMillis) {
        start(reads);
        cluster.world().after(52, () -> {
            switch (fault) {
                case "kill" -> cluster.kill(near);
                case "stop" -> cluster.stop(near);
                case "restart" -> {
                    cluster.kill(near);
                    cluster.world().after(200, () -> cluster.start(near));
                }
                case "kill the leader" -> cluster.kill(leader);
                case "pause" -> cluster.pause(near, 1_500);
                default -> cluster.world().cutBetween(SimCluster.host(leader), SimCluster.host(near));
            }
        });
        for (int i = 1; i <= 100; i++) {
            long beganMillis = cluster.nowMillis();
            assertThat(client.ask("incr " + key + " 1")).isEqualTo(Integer.toString(i));
            assertThat(client.value(key)).isEqualTo(Integer.toString(i));
            assertThat(cluster.nowMillis() - beganMillis).isLessThan(maxMillis);
            cluster.runMillis(i % 5 == 0 ? 100 : 0);
        }
    }

    /** The node still answers pings, so only the reads show that it cannot serve. */
    @ParameterizedTest
    @CsvSource({"INDEX, store", "LOCAL, store", "INDEX, links"})
    void fewReadsWaitBrieflyForANodeThatHangsOrLagsAndLaterReadsReturnToIt(Mode reads, String what) {
        start(reads);
        List<String> keys = IntStream.range(0, PARTITIONS)
                .filter(partition -> cluster.leaderOf(partition) == leader)
                .mapToObj(partition -> cluster.keyOf(partition, 1))
                .toList();
        assertThat(keys).hasSizeGreaterThan(1);
        if (what.equals("store")) {
            cluster.stallLoop(near, "store", 3_000);
        } else {
            cluster.world().clogLink(SimCluster.host(leader), SimCluster.host(near), 3_000);
        }
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            String next = keys.get(i % keys.size());
            millis.add(
                    cluster.millisOf(() -> assertThat(client.ask("get " + next)).isEqualTo("END")));
            cluster.runMillis(50);
        }
        assertThat(millis.get(0)).isGreaterThan(20);
        assertThat(millis).allMatch(each -> each < 50);
        assertThat(millis).filteredOn(each -> each >= 20).hasSizeLessThanOrEqualTo(5);
        cluster.runMillis(3_000);
        assertThat(readsAt(proxy, cluster.leaderOf(0))).isFalse();
    }

    /** The proxy has measured short round trips before, so it must adapt. */
    @Tag("check")
    @ParameterizedTest
    @CsvSource({"INDEX, 25", "LOCAL, 25", "LEASE, 25", "INDEX, 50", "LOCAL, 50", "LEASE, 50"})
    void aHealthyFollowerGetsAllReadsEvenIfTheZonesAreFarApart(Mode reads, long oneWayMillis) {
        start(reads);
        int third = cluster.otherThan(leader, near);
        for (int far : List.of(leader, third)) {
            for (String host : List.of(proxy.host, SimCluster.host(near), SimCluster.host(leader))) {
                cluster.world().delayLink(host, SimCluster.host(far), oneWayMillis);
                cluster.world().delayLink(SimCluster.host(far), host, oneWayMillis);
            }
        }
        // The proxy measures each leader by itself, and it also probes the partitions that its clients do not read.
        IntStream.range(0, 20 * PARTITIONS).forEach(i -> client.value(cluster.keyOf(i % PARTITIONS, 0)));
        cluster.runMillis(4_000);

        // From now on, a read that goes to the leader takes longer than any read at the follower.
        cluster.world().delayLink(proxy.host, SimCluster.host(leader), 250);
        TextClient writer = cluster.client(leader);
        for (int i = 0; i < 40; i++) {
            if (i % 4 == 0) {
                writer.send("incr " + key + " 1", answer -> {});
            }
            assertThat(cluster.millisOf(() -> client.value(key))).isLessThan(200);
            cluster.runMillis(i);
        }
    }

    /** Each of 40 proxies sends 4 batches, and only 128 may wait at a follower. */
    @Tag("check")
    @Test
    void theLeaderServesTheReadsThatHaveNoRoomAtTheFollower() {
        start(Mode.INDEX);
        List<SimProxy> proxies = IntStream.rangeClosed(2, 41)
                .mapToObj(number -> inZoneOf(near, number))
                .toList();
        proxies.forEach(SimProxy::awaitReady);
        cluster.runMillis(200);
        cluster.world().clogLink(SimCluster.host(leader), SimCluster.host(near), 100);
        List<String> answers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            proxies.forEach(each -> each.client().send("get " + key, answers::add));
            cluster.runMillis(5);
        }
        cluster.runMillis(10);
        assertThat(answers).hasSizeBetween(1, 4 * proxies.size() - 64);
        cluster.runMillis(100);
        assertThat(answers)
                .hasSize(4 * proxies.size())
                .allMatch(answer -> TextClient.valueOf(answer).equals("0"));
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void anItemExpiresOnTimeAndLaterReadsStayInTheZone(Mode reads) {
        start(reads);
        String brief = cluster.keyOf(0, 1);
        client.ask(TextClient.set(brief, 1, "v"));
        long endMillis = cluster.nowMillis() + 1_000;
        cluster.runMillis(900);
        assertThat(client.value(brief)).isEqualTo("v");
        cluster.runMillis(endMillis + 2 - cluster.nowMillis());
        assertThat(client.ask("get " + brief)).isEqualTo("END");
        assertThat(readsAt(proxy, leader)).isFalse();
    }

    @Test
    void readsMoveToTheNodeThatReplacesTheNodeInTheZone() {
        start(Mode.INDEX);
        int spare = cluster.spares().get(0);
        int replaced = spare - 3; // in the same zone
        SimProxy moving = inZoneOf(replaced, 2).awaitReady();
        cluster.apply(3, 2, 3, spare);
        cluster.awaitPlacement();
        cluster.runMillis(5_000);
        int followed = IntStream.range(0, PARTITIONS)
                .filter(partition -> cluster.leaderOf(partition) != spare)
                .findFirst()
                .orElseThrow();
        key = cluster.keyOf(followed, 0);
        cluster.set(spare, key, "v");
        assertThat(readsAt(moving, spare)).isTrue();
    }
}
