package io.ringleader.node.repartition;

import static io.ringleader.node.repartition.StockedCluster.CLOSE;
import static io.ringleader.node.repartition.StockedCluster.CUT;
import static io.ringleader.node.repartition.StockedCluster.PAUSE;
import static io.ringleader.node.repartition.StockedCluster.SWITCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.config.CommandOrder;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.store.command.Closure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the clients of a proxy see of a repartition. The cluster has the default timeouts. */
class PausedProxyTest {
    private static final List<String> KEYS =
            IntStream.range(0, 12).mapToObj(i -> "new" + i).toList();

    private final StockedCluster cluster = new StockedCluster(3, 3, options -> options.useDefaults(128 << 20));
    private final SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
    private final TextClient client = proxy.client();
    private final List<String> answers = new ArrayList<>();

    private static String setAll(List<String> keys, String value) {
        return keys.stream().map(key -> TextClient.set(key, 0, value) + "\r\n").collect(Collectors.joining());
    }

    private void awaitAnswers(int count) {
        cluster.runUntil(() -> answers.size() == count, 10_000, "the proxy answers");
    }

    private void requireAtNode(List<String> keys, String value) {
        TextClient direct = cluster.client(1);
        assertThat(keys).allMatch(key -> value.equals(direct.value(key)));
    }

    private void countAgainAndAgain(TextClient counter) {
        counter.send("incr n 1", answer -> {
            answers.add(answer);
            cluster.world().after(1, () -> countAgainAndAgain(counter));
        });
    }

    @Tag("check")
    @Test
    void eachIncrCountsOnceAndWaitsLessThanASecondInTwoRepartitions() throws InterruptedException {
        client.ask(TextClient.set("n", 0, "0"));
        client.forgetGaps();
        countAgainAndAgain(client);

        cluster.repartition();
        awaitAnswers(answers.size() + 10);
        cluster.awaitPlacement();
        cluster.repartition(new Closure(24, false));
        awaitAnswers(answers.size() + 10);

        assertThat(answers)
                .isEqualTo(IntStream.rangeClosed(1, answers.size())
                        .mapToObj(Integer::toString)
                        .toList());
        assertThat(client.longestGapNanos()).isLessThan(1_000_000_000L);
        cluster.requireService(proxy.client());
    }

    @ParameterizedTest
    @EnumSource(CommandOrder.class)
    void aPipelineThatArrivesInThePauseGoesToTheNewPartitions(CommandOrder order) throws InterruptedException {
        TextClient pipeline = new SimProxy(cluster, 2, options -> options.withOrder(order))
                .awaitReady()
                .client();
        cluster.before(CLOSE, () -> {
            KEYS.forEach(key -> pipeline.send(TextClient.set(key, 0, "x"), answers::add));
            pipeline.send("get " + String.join(" ", KEYS), answers::add);
        });

        cluster.repartition();
        awaitAnswers(KEYS.size() + 1);

        assertThat(answers.subList(0, KEYS.size())).containsOnly("STORED");
        assertThat(TextClient.items(answers.get(KEYS.size()))).hasSameSizeAs(KEYS);
        requireAtNode(KEYS, "x");
    }

    @Test
    void aGetDoesNotOvertakeAnEarlierNoreplyWriteInALongPause() throws InterruptedException {
        TextClient writer = proxy.client(); // its session continues after the reader's session
        writer.ask("version");
        cluster.before(CLOSE, () -> {
            writer.sendOnly(TextClient.noreply("delete key1") + "\r\n");
            cluster.world().after(20, () -> client.send("get key1", answers::add));
        });
        cluster.before(CUT, () -> delayLinksToNodes(300));

        cluster.repartition();
        awaitAnswers(1);

        assertThat(answers).containsExactly("END");
    }

    @Test
    void aNoreplyFlushInALongPauseDoesNotRemoveALaterItem() throws InterruptedException {
        client.ask("version");
        cluster.before(CLOSE, () -> {
            proxy.client().sendOnly("flush_all noreply\r\n");
            cluster.world().after(500, () -> client.send(TextClient.set("later", 0, "x"), answers::add));
        });
        cluster.before(CUT, () -> {
            delayLinksToNodes(300);
            cluster.world().after(700, () -> delayLinksToNodes(0));
        });

        cluster.repartition();
        awaitAnswers(1);
        cluster.runMillis(1_000);

        assertThat(client.value("key1")).isNull();
        assertThat(client.value("later")).isEqualTo("x");
    }

    @Test
    void anOpenTransactionCommitsUnlessItsKeysHaveChanged() throws InterruptedException {
        TextClient loser = proxy.client();
        for (TextClient each : List.of(client, loser)) {
            each.ask("begin");
            assertThat(each.value("key1")).isEqualTo("value1");
            each.ask(TextClient.set("key1", 0, "x"));
            KEYS.forEach(key -> each.ask(TextClient.set(key, 0, "x")));
        }

        cluster.repartition();

        assertThat(client.ask("commit")).isEqualTo("COMMITTED");
        assertThat(loser.ask("commit")).startsWith("CONFLICT");
        requireAtNode(KEYS, "x");
    }

    @Test
    void aNameFromBeforeTheRepartitionPreventsASecondCommit() throws InterruptedException {
        String once = TextClient.transaction("once order 600\r\nincr n 1\r\n");
        client.ask(TextClient.set("n", 0, "0"));
        client.ask(once);
        cluster.before(CLOSE, () -> client.send(once, answers::add));

        cluster.repartition();
        awaitAnswers(1);

        assertThat(answers).containsExactly("STORED");
        assertThat(client.value("n")).isEqualTo("1");
    }

    @Test
    void aWaiterGetsItsNoticeFromTheNewPartitionAndCommitsThere() throws InterruptedException {
        client.send(
                TextClient.transaction("wait 60000\r\nonce name 600\r\n" + TextClient.store("add", "key1", 0, "x")
                        + "\r\n" + setAll(KEYS, "x")),
                answers::add);
        cluster.runMillis(100);

        cluster.repartition();
        cluster.awaitPlacement();
        cluster.runMillis(1_000);
        assertThat(answers).isEmpty();
        cluster.client(2).ask("delete key1");
        cluster.runMillis(50);

        assertThat(answers).containsExactly("STORED");
        requireAtNode(KEYS, "x");
    }

    @Test
    void aLockThatIsReleasedInThePauseIsTakenAfterwards() throws InterruptedException {
        String add = TextClient.store("add", "key1", 0, "x");
        client.send(TextClient.transaction("wait 60000\r\n" + add + "\r\n"), answers::add);
        cluster.runMillis(100);
        cluster.before(CLOSE, () -> {
            cluster.nodes().forEach(node -> cluster.world().delayLink(SimCluster.host(node), proxy.host, 100));
            cluster.client(2).ask("delete key1");
        });

        cluster.repartition();
        awaitAnswers(1);

        assertThat(answers).containsExactly("STORED");
        requireAtNode(List.of("key1"), "x");
    }

    @Test
    void aWaitThatEndsInThePauseMakesItsAttemptAfterwards() throws InterruptedException {
        client.ask("version");
        cluster.nodes().forEach(node -> cluster.world().delayLink(SimCluster.host(node), proxy.host, 100));
        // The first read is in flight when the pause begins, so the second waiter has had no read at its deadline.
        TextClient first = proxy.client();
        String check = "wait 60000\r\ncheck free 1\r\n";
        String add = TextClient.transaction("wait 200\r\n" + TextClient.store("add", "free", 0, "x") + "\r\n");
        cluster.before(PAUSE, () -> {
            cluster.world().after(50, () -> first.send(TextClient.transaction(check), _ -> {}));
            cluster.world().after(70, () -> client.send(add, answers::add));
        });

        cluster.repartition();
        awaitAnswers(1);

        assertThat(answers).containsExactly("STORED");
        requireAtNode(List.of("free"), "x");
    }

    @Test
    void commandsThatWaitFollowThePartitionKeysThatAreSwitchedOn() throws InterruptedException {
        List<String> keys = KEYS.stream().map(key -> "{cart}" + key).toList();
        TextClient waiter = proxy.client();
        waiter.send(
                TextClient.transaction("wait 60000\r\n" + TextClient.store("add", "key1", 0, "x") + "\r\n"
                        + setAll(keys.subList(0, 6), "x")),
                answers::add);
        cluster.before(CLOSE, () -> {
            keys.subList(6, 12).forEach(key -> client.send(TextClient.set(key, 0, "x"), answers::add));
            client.send("delete key1", _ -> {});
        });

        assertThat(cluster.repartition(new Closure(4, true)).ring().hasPartitionKeys())
                .isTrue();
        awaitAnswers(7);

        assertThat(answers).containsOnly("STORED");
        requireAtNode(keys, "x");
    }

    @Test
    void theProxyStaysReady() throws InterruptedException {
        for (int millis = 0; millis < 3_000; millis++) {
            cluster.world().after(millis, () -> proxy.proxy.facts().trouble().ifPresent(answers::add));
        }

        cluster.repartition();
        cluster.runMillis(3_000);

        assertThat(answers).isEmpty();
    }

    @Test
    void aProxyWithASingleLinkKeepsItsClients() throws InterruptedException {
        TextClient remote = new SimProxy(
                        cluster,
                        2,
                        List.of(cluster.member(3).client()),
                        cluster.options().passwords,
                        options -> options.withOnlyServers())
                .awaitReady()
                .client();
        cluster.requireService(remote);

        cluster.repartition();

        cluster.requireService(remote);
    }

    @Test
    void theCommandGoesOnWithoutAFrozenProxyAndTheOtherProxyKeepsItsClients() throws InterruptedException {
        SimProxy frozen = new SimProxy(cluster, 2).awaitReady();
        cluster.before(PAUSE, () -> frozen.sleep(60_000));
        client.ask(TextClient.set("n", 0, "0"));
        client.forgetGaps();
        countAgainAndAgain(client);

        cluster.repartition();
        awaitAnswers(answers.size() + 10);

        assertThat(cluster.lines).anyMatch(line -> line.contains("is busy or frozen"));
        assertThat(answers).noneMatch(answer -> answer.contains("ERROR"));
        assertThat(client.longestGapNanos()).isLessThan(2_000_000_000L);
    }

    /** The proxy cannot know whether the write has taken effect, and the next cluster would not recognize a copy. */
    @Test
    void aPausedProxyWithAWriteInFlightEnds() throws InterruptedException {
        cluster.before(PAUSE, () -> cluster.before(PAUSE, () -> cluster.before(PAUSE, this::sendWriteThatHangs)));
        delayLinksToNodes(600);
        cluster.nodes().forEach(node -> cluster.world().delayLink(SimCluster.host(node), proxy.host, 450));

        cluster.repartition();
        delayLinksToNodes(0);
        cluster.nodes().forEach(node -> cluster.world().delayLink(SimCluster.host(node), proxy.host, 0));
        cluster.runMillis(3_000);

        assertThat(proxy.exitReason().orElseThrow()).contains("the cluster was repartitioned, as node");
        assertThat(answers).containsExactly(TextClient.LOST);
    }

    private void sendWriteThatHangs() {
        delayLinksToNodes(60_000);
        client.send("incr n 1", answers::add);
        cluster.before(SWITCH, () -> delayLinksToNodes(0));
    }

    private void delayLinksToNodes(long millis) {
        cluster.nodes().forEach(node -> cluster.world().delayLink(proxy.host, SimCluster.host(node), millis));
    }

    @Test
    void aBusyProxyDelaysTheCommandOnlyForThreePauses() throws InterruptedException {
        delayLinksToNodes(600);
        cluster.nodes().forEach(node -> cluster.world().delayLink(SimCluster.host(node), proxy.host, 600));

        assertThat(cluster.repartition().ring().partitions()).isEqualTo(8);

        assertThat(cluster.lines).filteredOn(line -> line.startsWith(PAUSE)).hasSize(3);
        assertThat(cluster.lines).anyMatch(line -> line.contains("Going on without it"));
    }

    @Test
    void theProxyContinuesAtOnceIfANodeFailsBeforeThePartitionsClose() {
        cluster.before(CLOSE, () -> cluster.kill(1));
        assertThatThrownBy(cluster::repartition).hasMessageContaining("node 1");
        long failedMillis = cluster.nowMillis();

        cluster.requireService(client);

        assertThat(cluster.nowMillis() - failedMillis).isLessThan(1_000);
    }

    @Test
    void theProxyContinuesAfterTheCommandTimeoutIfTheCommandIsKilledInThePause() {
        cluster.repartitionUntil(CLOSE);
        cluster.runMillis(100);

        cluster.requireService(client);
    }

    @Test
    void clientsGetErrorsIfThePartitionsStayClosedBeyondTheCommandTimeout() {
        cluster.repartitionUntil(CUT);
        cluster.runMillis(100);

        assertThat(client.ask("get key0")).isEqualTo("SERVER_ERROR not read: the cluster is being repartitioned");
    }
}
