package io.ringleader.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Clients at different proxies want the same two keys. */
class ContendedTransactionsTest {
    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> options.partitions = 2);
    private final List<String> hosts =
            new ArrayList<>(cluster.nodes().stream().map(OneThreadCluster::host).toList());
    private final String a = cluster.keyOf(0, 0);
    private final String b = cluster.keyOf(1, 0);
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
    void aCommitThatHasLostLearnsOfItsConflictFromARead() {
        TextClient loser = atNewProxy();
        TextClient winner = atNewProxy();
        winner.ask(setsBoth);
        cluster.askAll(loser, List.of("begin", "incr " + a + " 1", "incr " + b + " 1"));
        winner.send(setsBoth, answer -> {});
        cluster.runMillis(5);
        assertThat(loser.ask("commit")).startsWith("CONFLICT ");
        cluster.runMillis(200); // node 1 may be a follower
        assertThat(cluster.stats(1, "stats transactions")).containsEntry("parts_refused", "0");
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
