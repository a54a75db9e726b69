package io.ringleader.node.proxies;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.FileSettings;
import io.ringleader.config.ReadPolicy;
import io.ringleader.config.RingOrder;
import io.ringleader.config.Schema;
import io.ringleader.config.SettingsOrder;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.loop.Clock;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.proxy.ProxyOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the clients of a proxy see. */
class ProxyTest {
    static OneThreadCluster allowing(long seed, Consumer<ClusterOptions> choices) {
        return OneThreadCluster.forProxies(seed, choices);
    }

    static OneThreadCluster allowing(long seed) {
        return allowing(seed, options -> {});
    }

    @Test
    void aSetThatArrivesBeforeTheProxyIsReadyWaitsAndIsReadAtANode() {
        OneThreadCluster cluster = allowing(1);
        assertThat(new SimProxy(cluster, 1).client().ask(TextClient.set("k", 0, "v")))
                .isEqualTo("STORED");
        assertThat(cluster.client(2).value("k")).isEqualTo("v");
    }

    @Tag("check")
    @ParameterizedTest
    @CsvSource({
        "INDEX, kill, 250",
        "INDEX, stop, 250",
        "LOCAL, kill, 500",
        "LOCAL, stop, 500",
        "LEASE, kill, 2500",
        "INDEX, pause, 2500",
        "INDEX, power, 2500",
        "INDEX, cut from the proxy, 1000"
    })
    void eachIncrCountsOnceAndWaitsBrieflyWhileTheLeaderFails(ReadPolicy.Mode reads, String fault, long maxMillis) {
        OneThreadCluster cluster = allowing(2, options -> {
            options.useDefaults(128 << 20);
            options.reads = new ReadPolicy(reads, 25);
        });
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        TextClient client = proxy.client();
        client.ask(TextClient.set("n", 0, "0"));
        int leader = cluster.leaderOf(cluster.partitionOf("n"));
        cluster.world().after(52, () -> {
            switch (fault) {
                case "kill" -> cluster.kill(leader);
                case "stop" -> cluster.stop(leader);
                case "pause" -> cluster.pause(leader, 3_000);
                case "power" -> cluster.crashSilently(leader);
                default -> cluster.world().cutBetween(proxy.host, SimCluster.host(leader));
            }
        });
        for (int i = 1; i <= 100; i++) {
            long beganMillis = cluster.nowMillis();
            assertThat(client.ask("incr n 1")).isEqualTo(Integer.toString(i));
            assertThat(client.value("n")).isEqualTo(Integer.toString(i));
            assertThat(cluster.nowMillis() - beganMillis).isLessThan(maxMillis);
        }
    }

    @Tag("check")
    @ParameterizedTest
    @CsvSource({"1, 1", "1, 2", "1, 3", "16, 1"})
    void whileTwoOfThreeNodesHangEachErrorSaysThatThereIsNoMajority(int partitions, int living) {
        OneThreadCluster cluster = allowing(1, options -> options.partitions = partitions);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        cluster.nodes().stream().filter(node -> node != living).forEach(node -> cluster.pause(node, 60_000));
        List<String> errors = new ArrayList<>();
        for (int i = 0; i < 48; i++) {
            proxy.client().send(i % 2 == 0 ? "get key" + i : TextClient.set("key" + i, 0, "v"), errors::add);
            cluster.runMillis(100);
        }
        cluster.runUntil(() -> errors.size() == 48, 10_000, "all commands fail");

        assertThat(errors)
                .filteredOn(error -> error.contains("cannot be served"))
                .hasSizeGreaterThan(10)
                .allMatch(error -> error.endsWith("no majority of its replicas answers this proxy"));
    }

    @Test
    void aConnectionSurvivesTheRestartOfASingleNode() {
        OneThreadCluster cluster = allowing(3, options -> options.nodes = 1);
        TextClient client = new SimProxy(cluster, 1).client();
        client.ask(TextClient.set("n", 0, "0"));
        cluster.kill(1);
        cluster.world().after(500, () -> cluster.start(1));
        assertThat(client.ask("incr n 1")).isEqualTo("1");
    }

    @Test
    void transactionsAndFlushesSpanPartitions() {
        OneThreadCluster cluster = allowing(4);
        TextClient client = new SimProxy(cluster, 1).client();
        String a = cluster.keyOf(0, 0);
        String b = cluster.keyOf(1, 0);
        assertThat(cluster.askAll(
                        client, List.of("begin", TextClient.set(a, 0, "1"), TextClient.set(b, 60, "2"), "commit")))
                .noneMatch(answer -> answer.contains("ERROR"));
        assertThat(TextClient.items(cluster.client(1).ask("get " + a + " " + b)))
                .hasSize(2);
        assertThat(client.ask("flush_all")).isEqualTo("OK");
        assertThat(cluster.client(1).ask("get " + a + " " + b)).isEqualTo("END");
    }

    @Test
    void theLargestValueOfTheNodesIsTheLargestValueOfTheProxy() {
        OneThreadCluster cluster = allowing(5);
        TextClient client = new SimProxy(cluster, 1).client();
        String value = "v".repeat((int) cluster.options().itemMaxBytes);
        assertThat(client.ask(TextClient.set("k", 0, value))).isEqualTo("STORED");
        assertThat(TextClient.valueOf(client.ask("gat 60 k"))).isEqualTo(value);
        assertThat(client.ask(TextClient.set("k", 0, value + "v"))).contains("too large");
    }

    @ParameterizedTest
    @ValueSource(ints = {8 << 20, 10 << 20})
    void anOldValueThatIsTooLargeForALinkDoesNotCloseIt(int bytes) {
        OneThreadCluster cluster = allowing(25, options -> {
            options.nodes = 1;
            options.settings = options.settings.with(Schema.ITEM_MAX, 10L << 20);
            options.useDefaults(1L << 30);
        });
        cluster.set(1, "large", "v".repeat(bytes));
        cluster.kill(1);
        cluster.configure(1, cluster.options().changed(options -> {
            options.settings = options.settings.with(Schema.ITEM_MAX, 1L << 20);
            options.useDefaults(1L << 30);
        }));
        cluster.start(1);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        assertThat(proxy.client().ask("get large")).contains("SERVER_ERROR", "too large");
        assertThat(proxy.proxy.facts().nodes()).containsEntry(1, true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lru_crawler metadump all",
                "stats cachedump 1 0",
                "stats raft",
                "watch raft",
                "shutdown",
                "backup hold 1 1",
                "backup flush",
                "recover prepare",
                "append ringleader:ring 0 0 1\r\nx"
            })
    void aCommandForOneNodeIsToldWhereToGo(String command) {
        assertThat(new SimProxy(allowing(6), 1).client().ask(command))
                .contains("ERROR", "Send this command directly to a node");
    }

    @Test
    void statsNameTheNodesAndAutoDiscoveryNamesTheProxy() {
        OneThreadCluster cluster = allowing(7);
        SimProxy proxy = new SimProxy(cluster, 1);
        assertThat(proxy.client().ask("stats"))
                .contains("STAT servers " + cluster.member(1).client() + ",");
        assertThat(proxy.client().ask("get AmazonElastiCache:cluster")).contains("|" + proxy.address.port());
    }

    // ---- refusals

    @Test
    void aRefusedProxyNamesTheSettingAfterTheCommandTimeout() {
        OneThreadCluster cluster = OneThreadCluster.running(8);
        TextClient client = new SimProxy(cluster, 1).client();
        long millis = cluster.millisOf(() -> assertThat(client.ask("get a b"))
                .startsWith("SERVER_ERROR not read")
                .contains("allow_proxies"));
        assertThat(millis).isBetween(5_000L, 5_200L);
        assertThat(client.unasked()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"apple, STORED", "pear, the login is wrong", ", requires a login"})
    void aProxyNeedsTheLoginOfAClient(String password, String answer) {
        OneThreadCluster cluster = allowing(9, options -> options.passwords = Map.of("ann", "apple"));
        SimProxy proxy = new SimProxy(
                cluster, 1, List.of(cluster.member(1).client()), password == null ? Map.of() : Map.of("ann", password));
        assertThat(proxy.client().ask(TextClient.set("login", 0, "ann " + password)))
                .contains(answer);
        assertThat(proxy.client().ask("get some-key")).contains("ERROR");
    }

    @Test
    void aClientOnAnotherMachineMustLogInEvenIfLocalClientsAreTrusted() {
        OneThreadCluster cluster = allowing(9, options -> options.passwords = Map.of("ann", "apple"));
        TextClient client = new SimProxy(cluster, 1, ProxyOptions::withTrustedLocalClients).client();
        assertThat(client.ask("delete some-key")).isEqualTo("CLIENT_ERROR unauthenticated");
        assertThat(client.ask(TextClient.set("login", 0, "ann apple"))).isEqualTo("STORED");
        assertThat(client.ask("delete some-key")).isEqualTo("NOT_FOUND");
    }

    @Test
    void nodesWithoutLoginsDoNotStoreThePasswordOfAProxy() {
        OneThreadCluster cluster = allowing(10);
        new SimProxy(cluster, 1, List.of(cluster.member(1).client()), Map.of("ann", "apple")).awaitReady();
        assertThat(cluster.stats(1, "stats")).containsEntry("curr_items", "0");
    }

    @Test
    void aProxyRefusesAProxyAsItsServer() {
        OneThreadCluster cluster = allowing(11);
        SimProxy first = new SimProxy(cluster, 1).awaitReady();
        assertThat(new SimProxy(cluster, 2, List.of(first.address), Map.of())
                        .client()
                        .ask("version"))
                .contains("SERVER_ERROR", "this is a proxy, too");
    }

    // ---- starts and stops

    @Test
    void aConnectionThatWasRefusedIsServedOnceTheClusterIsBack() {
        OneThreadCluster cluster = allowing(12);
        cluster.nodes().forEach(cluster::kill);
        TextClient client = new SimProxy(cluster, 1).client();
        assertThat(client.ask(TextClient.set("k", 0, "v"))).startsWith("SERVER_ERROR not applied");
        cluster.start();
        assertThat(client.value("k")).isNull();
    }

    /** The client ends its output after the wait, while the proxy cannot serve yet. */
    private static String valueAfterEarly(String commands, int waitMillis) {
        OneThreadCluster cluster = allowing(13);
        cluster.set(1, "k", "kept");
        cluster.nodes().forEach(cluster::kill);
        SimProxy proxy = new SimProxy(cluster, 1);
        TextClient client = proxy.client();
        client.sendOnly(commands + "\r\n");
        cluster.runMillis(waitMillis);
        client.endOutput();
        cluster.start();
        proxy.awaitReady();
        cluster.runMillis(1_000);
        assertThat(client.isClosed()).isTrue();
        return cluster.client(1).value("k");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete k",
                "flush_all",
                "set k 0 0 4\r\nquit",
                "delete k\r\ndelete lock:quit",
                "begin\r\ndelete k noreply\r\ncommit"
            })
    void anEarlyWriteIsDroppedIfItsClientHasGivenUp(String commands) {
        assertThat(valueAfterEarly(commands, 500)).isEqualTo("kept");
    }

    @ParameterizedTest
    @CsvSource({"delete k, 10", "delete k|quit, 500", "delete k noreply, 500"})
    void anEarlyWriteIsExecutedIfItsClientHasNotGivenUp(String commands, int waitMillis) {
        assertThat(valueAfterEarly(commands.replace("|", "\r\n"), waitMillis)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"delete k, 10", "delete k|quit|, 500"})
    void anEarlyScriptMayBeLongerThanTheQueueOfASession(String end, int waitMillis) {
        String script = "delete other|" + "verbosity 1|".repeat(3_000) + end;
        assertThat(valueAfterEarly(script.replace("|", "\r\n"), waitMillis)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"mn, kept", "md k q,"})
    void anEarlyQuietPipelineIsDroppedOnlyIfItsClientWaitedForItsEnd(String end, String value) {
        assertThat(valueAfterEarly("md k q\r\n".repeat(1_500) + end, 500)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({"get a|set k 0 0 2|v, w|", "set k 0 0 2|vw|gat 0 LONG, |quit|"})
    void anEarlyScriptMayArriveInPieces(String first, String second) {
        OneThreadCluster cluster = allowing(26);
        cluster.nodes().forEach(cluster::kill);
        SimProxy proxy = new SimProxy(cluster, 1);
        TextClient client = proxy.client();
        client.sendOnly(first.replace("|", "\r\n").replace("LONG", "some-long-key ".repeat(200)));
        cluster.runMillis(500);
        client.sendOnly(second.replace("|", "\r\n"));
        client.endOutput();
        cluster.start().runMillis(4_000);
        assertThat(cluster.client(1).value("k")).isEqualTo("vw");
    }

    @Test
    void theWaitForAStartingProxyCountsWhenAClientGivesUp() {
        OneThreadCluster cluster = allowing(15, options -> options.replicas = 1);
        int partition = IntStream.range(0, 4)
                .filter(each -> cluster.leaderOf(each) != cluster.leaderOf(0))
                .findFirst()
                .orElseThrow();
        int leader = cluster.leaderOf(partition);
        cluster.runMillis(2_000);
        cluster.kill(leader);
        SimProxy proxy = new SimProxy(cluster, 1);
        TextClient client = proxy.client();
        client.sendOnly(TextClient.set(cluster.keyOf(partition, 0), 0, "old") + "\r\n");
        cluster.runMillis(450);
        assertThat(proxy.proxy.facts().trouble()).isEmpty();
        client.close();
        cluster.runMillis(10);
        cluster.start(leader);
        cluster.runMillis(5_000);
        assertThat(cluster.client(leader).value(cluster.keyOf(partition, 0))).isNull();
    }

    @Tag("check")
    @ParameterizedTest
    @CsvSource({"1000, v", "60000,"})
    void aStartingProxyDropsTheWritesThatArrivedDuringALongFreeze(long freezeMillis, String value) {
        OneThreadCluster cluster = allowing(24);
        SimProxy proxy = new SimProxy(cluster, 1);
        TextClient client = proxy.client();
        cluster.runMillis(10);
        proxy.process.standStill(freezeMillis * Clock.NANOS_PER_MILLI);
        client.sendOnly(TextClient.set("k", 0, "v") + "\r\n");
        client.endOutput();
        cluster.runMillis(freezeMillis + 5_000);
        assertThat(proxy.client().value("k")).isEqualTo(value);
    }

    @Test
    void aStoppingProxyFinishesItsCommands() {
        OneThreadCluster cluster = allowing(14);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        cluster.nodes().forEach(node -> cluster.stallDisk(node, 500));
        cluster.world().after(100, () -> proxy.proxy.leave(proxy.process::kill));
        assertThat(proxy.client().ask(TextClient.set("k", 0, "v"))).isEqualTo("STORED");
        cluster.runUntil(() -> !proxy.process.isAlive(), 1_000, "the proxy ends");
    }

    @Test
    void withoutPartitionZeroARunningProxyServesAndANewProxyWaits() {
        OneThreadCluster cluster = allowing(15, options -> options.replicas = 1);
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();
        int leader = cluster.leaderOf(0);
        int other = IntStream.range(0, 4)
                .filter(each -> cluster.leaderOf(each) != leader)
                .findFirst()
                .orElseThrow();
        cluster.kill(leader);
        assertThat(new SimProxy(cluster, 2).client().ask("get k")).contains("waits for an id");
        assertThat(client.ask(TextClient.set(cluster.keyOf(other, 0), 0, "v"))).isEqualTo("STORED");
    }

    // ---- changes of the cluster

    @Test
    void aProxyFollowsTheRingToNewMachines() {
        OneThreadCluster cluster = allowing(16, options -> options.spares = 3);
        TextClient client = new SimProxy(cluster, 1).client();
        OneThreadCluster.setKeys(client, 20, i -> "old");
        cluster.apply(3, 1, 4, 5, 6);
        cluster.runMillis(100);
        cluster.apply(3, 4, 5, 6);
        OneThreadCluster.setKeys(client, 20, i -> "moving");
        cluster.awaitPlacement();
        List.of(1, 2, 3).forEach(cluster::putAway);
        OneThreadCluster.setKeys(client, 20, i -> "new");
    }

    @Test
    void aProxyKeepsItsIdWhileTheSecretChanges() {
        OneThreadCluster cluster = allowing(17, options -> options.peerSecret = Optional.of("old"));
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();
        for (Optional<String> previous : List.of(Optional.of("old"), Optional.<String>empty())) {
            for (int node : cluster.nodes()) {
                cluster.kill(node);
                cluster.configure(node, cluster.options().changed(options -> {
                    options.peerSecret = Optional.of("new");
                    options.previousPeerSecret = previous;
                }));
                cluster.start(node);
                cluster.runMillis(2_000);
            }
        }
        OneThreadCluster.setKeys(client, 10, i -> "v");
    }

    @Test
    void aProxyEndsWhenAnotherClusterHasItsAddresses() {
        OneThreadCluster cluster = allowing(18, options -> options.nodes = 1);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        cluster.restartEmpty(1);
        assertThat(proxy.client().ask("get k")).startsWith("SERVER_ERROR");
        cluster.runMillis(5_000);
        assertThat(proxy.exitReason().orElseThrow()).contains("other data");
    }

    @Test
    void aProxyWaitsOutAFormerSingleNodeWithAnOldRing() {
        OneThreadCluster cluster = allowing(23, options -> {
            options.nodes = 1;
            options.spares = 2;
        });
        TextClient client = new SimProxy(cluster, 1).client();
        client.ask(TextClient.set("k", 0, "old"));
        MemoryDisk old = cluster.disk(1).copy(1);
        cluster.apply(3, 1, 2, 3);
        cluster.awaitPlacement();
        client.ask(TextClient.set("k", 0, "new"));
        cluster.nodes().forEach(cluster::kill);
        cluster.replaceDisk(1, old);
        cluster.start(1);
        cluster.runMillis(7_000);
        assertThat(client.ask("get k")).startsWith("SERVER_ERROR");
        cluster.start().runMillis(3_000);
        assertThat(client.value("k")).isEqualTo("new");
    }

    @Tag("check")
    @Test
    void theIdOfAFrozenProxyIsReusedAfterAMinuteAndTheProxyEnds() {
        OneThreadCluster cluster = allowing(19, options -> options.partitions = 1);
        SimProxy frozen = new SimProxy(cluster, 1).awaitReady();
        frozen.process.standStill(70_000 * Clock.NANOS_PER_MILLI);
        cluster.runMillis(5_000);
        assertThat(new SimProxy(cluster, 2).awaitReady().proxy.facts().id())
                .isNotEqualTo(frozen.proxy.facts().id());
        cluster.runMillis(62_000);
        SimProxy heir = new SimProxy(cluster, 3).awaitReady();
        assertThat(heir.proxy.facts().id()).isEqualTo(frozen.proxy.facts().id());
        cluster.runUntil(() -> frozen.exitReason().isPresent(), 5_000, "the old holder ends");
        OneThreadCluster.setKeys(heir.client(), 3, i -> "v");
    }

    @Test
    void leadersFreeTheResultsOfAnIdleProxyWhichThenGoesOn() {
        OneThreadCluster cluster = allowing(20, options -> options.partitions = 1);
        TextClient client = new SimProxy(cluster, 1).client();
        client.ask(TextClient.set("k", 0, "v".repeat(900)));
        client.ask("gat 600 k");
        long index = cluster.raft(cluster.leaderOf(0)).lastIndex();
        long before = rememberedBytes(cluster);
        cluster.runMillis(2 * cluster.options().commandTimeoutMillis + 100);
        assertThat(cluster.raft(1).lastIndex()).isGreaterThan(index);
        assertThat(rememberedBytes(cluster)).isLessThan(before - 900);
        assertThat(client.ask(TextClient.store("append", "k", 0, "!"))).isEqualTo("STORED");
        assertThat(client.value("k")).hasSize(901);
    }

    @Test
    void aFlushObeysSettingsThatWereAppliedWhileTheProxyWasCutOff() {
        OneThreadCluster cluster = allowing(21);
        SimProxy proxy = new SimProxy(cluster, 1);
        TextClient client = proxy.client();
        client.ask(TextClient.set("session", 0, "v"));
        client.ask(TextClient.set("page", 0, "v"));
        cluster.nodes().forEach(node -> cluster.world().cutBetween(proxy.host, SimCluster.host(node)));
        ClusterConfig file =
                cluster.config().with(Schema.CACHE_PREFIXES, List.of("page")).with(Schema.FLUSH_ONLY_CACHES, true);
        applySettings(cluster, 1, file);
        cluster.world().after(5, cluster::heal);

        assertThat(client.ask("flush_all")).isEqualTo("OK");
        assertThat(TextClient.items(client.ask("get session page")))
                .map(TextClient.Item::key)
                .containsExactly("session");
    }

    private static void applySettings(OneThreadCluster cluster, int node, ClusterConfig file) {
        byte[] order = new SettingsOrder(
                        cluster.node(node).settings().version(), FileSettings.wantedBy(file.settings()))
                .encode(file.name(), file.peerSecret());
        assertThat(cluster.client(node)
                        .ask(TextClient.store("append", RingOrder.KEY, 0, new String(order, ISO_8859_1))))
                .isEqualTo("STORED");
    }

    /** Of three nodes, the node from which the proxy has the later settings stays down. */
    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "3, true"})
    void aFlushObeysTheSettingsThatARevertHasBroughtBack(int nodes, boolean refusesAtFirst) {
        OneThreadCluster cluster = allowing(27, options -> {
            options.nodes = nodes;
            options.settings = options.settings.with(Schema.REFUSE_FLUSH_ALL, refusesAtFirst);
        });
        TextClient client = new SimProxy(cluster, 1).awaitReady().client();
        String atFirst = client.ask("flush_all");
        assertThat(atFirst).isEqualTo(refusesAtFirst ? "CLIENT_ERROR flush_all not allowed" : "OK");
        List<MemoryDisk> snapshots = cluster.nodes().stream()
                .map(node -> cluster.disk(node).copy(node))
                .toList();
        applySettings(cluster, 1, cluster.config().with(Schema.REFUSE_FLUSH_ALL, !refusesAtFirst));
        cluster.runMillis(500);
        assertThat(client.ask("flush_all")).isNotEqualTo(atFirst);

        int leader = cluster.leaderOf(0);
        cluster.nodes().forEach(cluster::kill);
        cluster.nodes().forEach(node -> cluster.replaceDisk(node, snapshots.get(node - 1)));
        cluster.nodes().stream().filter(node -> nodes == 1 || node != leader).forEach(cluster::start);
        cluster.runMillis(500);
        assertThat(client.ask("flush_all")).isEqualTo(atFirst);
    }

    /** Three proxies run at a time, and each is killed with an {@code incr} in flight. */
    @Test
    @Tag("long")
    void threeHundredProxiesComeAndGoWithRightCountsAndABoundedHeap() {
        OneThreadCluster cluster = allowing(22, options -> options.partitions = 2);
        TextClient steady = new SimProxy(cluster, 4).client();
        steady.ask(TextClient.set("n", 0, "0"));
        Set<Long> counts = new HashSet<>();
        Set<Integer> ids = new HashSet<>();
        List<Long> heaps = new ArrayList<>();
        for (int round = 1; round <= 100; round++) {
            long before = Long.parseLong(steady.value("n"));
            int acknowledgedBefore = counts.size();
            List<SimProxy> proxies = Stream.of(1, 2, 3)
                    .map(number -> new SimProxy(cluster, number))
                    .toList();
            proxies.forEach(proxy -> ids.add(proxy.awaitReady().proxy.facts().id()));
            proxies.forEach(proxy -> countUntilLost(proxy.client(), counts));
            cluster.runMillis(30 + round % 7);
            proxies.forEach(proxy -> proxy.process.kill());
            cluster.runMillis(2_000);
            long acknowledged = counts.size() - acknowledgedBefore;
            assertThat(acknowledged).isPositive();
            assertThat(Long.parseLong(steady.value("n")) - before).isBetween(acknowledged, acknowledged + 3);
            if (round % 50 == 0) {
                heaps.add(cluster.heap(2).bytes());
            }
        }
        assertThat(ids).hasSizeLessThan(100);
        assertThat(heaps.get(1)).isLessThan(heaps.get(0) + (100 << 10));
        cluster.requireNothingLeftBehind();
    }

    private static void countUntilLost(TextClient client, Set<Long> counts) {
        client.send("incr n 1", answer -> {
            if (!answer.equals(TextClient.LOST)) {
                assertThat(counts.add(Long.parseLong(answer)))
                        .as("%s is a new count", answer)
                        .isTrue();
                countUntilLost(client, counts);
            }
        });
    }

    private static long rememberedBytes(OneThreadCluster cluster) {
        return Long.parseLong(cluster.stats(cluster.leaderOf(0), "stats memory").get("results_bytes"));
    }
}
