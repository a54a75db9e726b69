package io.ringleader.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.proxy.ProxyOptions;
import io.ringleader.store.PartitionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients at different proxies want the same two keys. */
class ContendedTransactionsTest {
    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.partitions = 2);
    private final List<String> hosts =
            new ArrayList<>(cluster.nodes().stream().map(OneThreadCluster::host).toList());
    private final String a = cluster.keyOf(0, 0);
    private final String b = cluster.keyOf(1, 0);
    private final String free = cluster.keyOf(0, 1);
    private final String setsBoth = Bank.transaction(TextClient.set(a, 0, "1"), TextClient.set(b, 0, "1"));
    private int delayMillis = 10;

    private TextClient atNewProxy() {
        SimProxy proxy = new SimProxy(cluster, hosts.size()).awaitReady();
        hosts.add(proxy.host);
        cluster.world().latency(20_000, 60_000);
        hosts.forEach(from -> hosts.forEach(to -> cluster.world().delayLink(from, to, delayMillis)));
        return proxy.client();
    }

    private void writeWithoutBreak(TextClient client, List<String> answers) {
        repeat(client, setsBoth, answers);
    }

    private static void repeat(TextClient client, String transaction, List<String> answers) {
        client.send(transaction, answer -> {
            answers.add(answer);
            repeat(client, transaction, answers);
        });
    }

    private void requireTurnBesideBusyProxy(String transaction) {
        TextClient client = atNewProxy();
        List<String> ofRival = new ArrayList<>();
        writeWithoutBreak(atNewProxy(), ofRival);
        cluster.runMillis(20L * delayMillis);
        assertThat(cluster.millisOf(() -> assertThat(client.ask(transaction)).isEqualTo("STORED")))
                .isLessThan(2_000);
        assertThat(ofRival).containsOnly("STORED");
    }

    @Test
    void aProxyThatWritesWithoutABreakDoesNotStarveAnotherProxy() {
        requireTurnBesideBusyProxy(setsBoth);
    }

    @Test
    void aProxyGetsItsTurnEvenIfLocksLastLongerThanAReplicaLetsCommandsWait() {
        delayMillis = 40;
        requireTurnBesideBusyProxy(setsBoth);
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(ints = {30, 45, 60, 80})
    void aReadOfAContendedKeyKeepsItsPlace(int linkMillis) {
        assertThat(longestMillisOfGet(a, linkMillis)).isLessThan(15L * linkMillis);
    }

    @Tag("check")
    @Test
    void aGetOfAContendedKeyAndAFreeKeyKeepsItsPlace() {
        assertThat(longestMillisOfGet(a + " " + free, 80)).isLessThan(15L * 80);
    }

    private long longestMillisOfGet(String keys, int linkMillis) {
        delayMillis = linkMillis;
        TextClient reader = atNewProxy();
        for (int rival = 0; rival < 3; rival++) {
            writeWithoutBreak(atNewProxy(), new ArrayList<>());
        }
        long longestMillis = 0;
        for (int i = 0; i < 40; i++) {
            cluster.runMillis(7 * i);
            long millis =
                    cluster.millisOf(() -> assertThat(reader.ask("get " + keys)).endsWith("END"));
            longestMillis = Math.max(longestMillis, millis);
        }
        return longestMillis;
    }

    /** Returns a proxy whose links take this time in each direction. All other links stay as they are. */
    private SimProxy proxyBehind(int linkMillis) {
        SimProxy proxy = new SimProxy(cluster, hosts.size()).awaitReady();
        hosts.add(proxy.host);
        cluster.world().latency(20_000, 60_000);
        for (int node : cluster.nodes()) {
            cluster.world().delayLink(proxy.host, OneThreadCluster.host(node), linkMillis);
            cluster.world().delayLink(OneThreadCluster.host(node), proxy.host, linkMillis);
        }
        return proxy;
    }

    @Tag("check")
    @Test
    void aReadOfAFreeKeyWaitsOnlyOneDelayIfItsRouterHasForgottenTheContendedKey() {
        SimProxy proxy = proxyBehind(1);
        TextClient ofContended = proxy.client();
        TextClient ofFree = proxy.client();
        for (int rival = 0; rival < 3; rival++) {
            writeWithoutBreak(proxyBehind(150).client(), new ArrayList<>());
        }
        for (int i = 0; i < 12; i++) {
            cluster.runMillis(1_500 + 37 * i);
            ofContended.send("get " + a, answer -> {});
            assertThat(cluster.millisOf(() -> ofFree.value(free))).isLessThan(70);
        }
    }

    @Test
    void aReadOfAFreeKeyWaitsOnlyOneDelayIfItWasSentBeforeItsRouterLearnedOfTheLock() {
        SimProxy proxy = proxyBehind(30);
        List<TextClient> clients = Stream.generate(proxy::client).limit(3).toList();
        clients.forEach(client -> client.ask("version"));
        proxyBehind(220).client().send(setsBoth, answer -> {});
        PartitionStore store =
                cluster.probe(cluster.leaderOf(0)).store().stores().get(0);
        cluster.runUntil(() -> store.lockedKeys() > 0, 2_000, "the key is locked");
        cluster.world().latency(20_000, 20_000); // the last two reads share a batch
        clients.get(0).send("get " + a, answer -> {});
        cluster.runMillis(70); // the replica's answer is on its way
        clients.get(1).send("get " + a, answer -> {});
        long twoRoundTripsAndOneDelay = 4 * 30 + 70;
        assertThat(cluster.millisOf(() -> clients.get(2).value(free))).isLessThan(twoRoundTripsAndOneDelay);
    }

    @Test
    void aTransactionOfOnePartitionGetsItsTurnToo() {
        requireTurnBesideBusyProxy(Bank.transaction(TextClient.set(a, 0, "2")));
    }

    @Test
    void aTransactionThatOnlyChecksTheHotKeyGetsItsAnswer() {
        TextClient client = atNewProxy();
        writeWithoutBreak(atNewProxy(), new ArrayList<>());
        cluster.runMillis(200);
        assertThat(client.ask(Bank.transaction("check " + a + " 0", "delete " + cluster.keyOf(0, 1))))
                .isEqualTo("NOT_STORED");
    }

    @Test
    void aPausedTransactionDoesNotFloodTheLog() {
        TextClient client = cluster.client(1);
        client.ask("backup hold 1 4000");
        client.ask(setsBoth);
        assertThat(Long.parseLong(cluster.stats(1, "stats transactions").get("attempts")))
                .isLessThan(130);
    }

    @Test
    void aPauseOfAllPartitionsDoesNotHideWhereTheRivalIs() {
        delayMillis = 2;
        TextClient client = atNewProxy();
        String ofRival = Bank.transaction(TextClient.set(cluster.keyOf(0, 1), 0, "1"), TextClient.set(b, 0, "1"));
        repeat(atNewProxy(), ofRival, new ArrayList<>());
        for (int i = 0; i < 20; i++) {
            cluster.client(1).ask("backup hold 1 60");
            assertThat(cluster.millisOf(() -> assertThat(client.ask(setsBoth)).isEqualTo("STORED")))
                    .isLessThan(700);
        }
    }

    @Test
    void aClientWithoutRivalsNeverYields() {
        TextClient client = atNewProxy();
        for (int i = 0; i < 30; i++) {
            assertThat(cluster.millisOf(() -> client.ask(setsBoth))).isLessThan(50);
        }
    }

    @Test
    void aCommitThatHasWaitedLearnsOfItsConflict() {
        TextClient loser = atNewProxy();
        TextClient winner = atNewProxy();
        winner.ask(setsBoth);
        cluster.askAll(loser, List.of("begin", "incr " + a + " 1", "incr " + b + " 1"));
        winner.send(setsBoth, answer -> {});
        cluster.runMillis(5);
        assertThat(loser.ask("commit")).startsWith("CONFLICT ");
        cluster.runMillis(200); // node 1 may be a follower
        assertThat(cluster.stats(1, "stats transactions")).containsEntry("parts_waited", "2");
    }

    /** Returns the longest wait of a plain command for the key, while twelve clients queue for key a. Only one wants key b. */
    private long longestWaitBesideQueue(String command) {
        TextClient client = atNewProxy();
        writeWithoutBreak(atNewProxy(), new ArrayList<>());
        for (int i = 1; i < 12; i++) {
            String setsOwn = Bank.transaction(TextClient.set(a, 0, "1"), TextClient.set(cluster.keyOf(1, i), 0, "1"));
            repeat(cluster.client(1), setsOwn, new ArrayList<>());
        }
        long longest = 0;
        for (int i = 0; i < 10; i++) {
            cluster.runMillis(170);
            longest = Math.max(
                    longest,
                    cluster.millisOf(() -> assertThat(client.ask(command)).doesNotContain("ERROR")));
        }
        return longest;
    }

    @Test
    void aPlainWriteDoesNotWaitForTheQueueOfAnotherKey() {
        assertThat(longestWaitBesideQueue(TextClient.set(b, 0, "2"))).isLessThan(300);
    }

    @Test
    void aKeyThatPassesFromLockToLockIsRead() {
        assertThat(longestWaitBesideQueue("get " + a)).isLessThan(300);
    }

    @Test
    void aGatewayWhoseClockIsBehindIsNotFirstForGood() {
        List<String> ofFirst = new ArrayList<>();
        List<String> ofSecond = new ArrayList<>();
        cluster.skew(1, -3_600_000);
        writeWithoutBreak(atNewProxy(), ofSecond);
        for (int i = 0; i < 3; i++) {
            writeWithoutBreak(cluster.client(1), ofFirst);
        }
        cluster.runMillis(3_000);
        assertThat(ofSecond).hasSizeGreaterThan(ofFirst.size() / 5).containsOnly("STORED");
    }

    /** The proxy has one link. Its node has no replica of the partition, and does not reach the leader. */
    @Test
    void aNoticePassesTwoRelays() {
        OneThreadCluster large = OneThreadCluster.forProxies(1, options -> {
            options.nodes = 5;
            options.partitions = 2;
        });
        int leader = large.leaderOf(0);
        int node = large.nodes().stream()
                .filter(id -> !large.probe(id).hasReplica(0))
                .findFirst()
                .orElseThrow();
        SimProxy proxy = new SimProxy(
                        large, 1, List.of(large.member(node).client()), Map.of(), ProxyOptions::withOnlyServers)
                .awaitReady();
        large.world().cutBetween(OneThreadCluster.host(node), OneThreadCluster.host(leader));
        large.runMillis(3_000);
        for (int i = 0; i < 3; i++) {
            repeat(large.client(leader), setsBoth, new ArrayList<>());
        }
        TextClient client = proxy.client();
        client.ask(setsBoth);
        for (int i = 0; i < 5; i++) {
            assertThat(large.millisOf(() -> assertThat(client.ask(setsBoth)).isEqualTo("STORED")))
                    .isLessThan(200);
        }
        assertThat(large.leaderOf(0)).isEqualTo(leader);
    }

    @Test
    void aLeaderEndsTheWaitOfADeadProxy() {
        SimProxy proxy = new SimProxy(cluster, 9).awaitReady();
        TextClient holder = atNewProxy();
        cluster.nodes().forEach(each -> cluster.world().delayLink(OneThreadCluster.host(each), hosts.get(3), 400));
        holder.send(setsBoth, answer -> {});
        cluster.runMillis(50);
        proxy.client().send(Bank.transaction(TextClient.set(a, 0, "late")), answer -> {});
        cluster.runMillis(30);
        proxy.process.kill();
        cluster.runMillis(1_000);
        assertThat(cluster.client(1).ask("get " + a)).doesNotContain("late");
    }

    @Test
    void aTransactionThatFailsBecauseOfPausesSaysSo() {
        TextClient client = atNewProxy();
        assertThat(cluster.client(1).ask("backup hold 1 4000")).isEqualTo("OK");
        assertThat(client.ask(setsBoth))
                .startsWith("SERVER_ERROR not applied: busy")
                .endsWith("have paused transactions");
    }
}
