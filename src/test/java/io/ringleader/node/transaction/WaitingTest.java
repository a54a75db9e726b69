package io.ringleader.node.transaction;

import static io.ringleader.lab.sim.TextClient.noreply;
import static io.ringleader.lab.sim.TextClient.set;
import static io.ringleader.lab.sim.TextClient.store;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.loop.Clock;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions with {@code wait} and {@code changed}, through a proxy. In each test, the key {@code lock} exists at first. */
class WaitingTest {
    private static final String TAKE = "add lock 0 0 2\r\nme";

    /** A few round trips, and far less than the second after which a gateway reads by itself. */
    private static final long SOON_MILLIS = 40;

    private static String request(long millis, String commands) {
        return TextClient.transaction("wait " + millis + "\r\n" + commands);
    }

    OneThreadCluster cluster;

    /** A client of another gateway. */
    TextClient other;

    private SimProxy proxy;

    void openGateway() {
        proxy = new SimProxy(cluster, 1).awaitReady();
    }

    TextClient client() {
        return proxy.client();
    }

    String host() {
        return proxy.host;
    }

    void stopGateway() {
        proxy.stop();
    }

    void freezeGateway(long millis) {
        proxy.process.standStill(millis * Clock.NANOS_PER_MILLI);
    }

    /** A request on a connection of its own. */
    final class Wait {
        final TextClient connection = client();
        String answer;

        Wait(long millis, String commands) {
            connection.send(request(millis, commands), text -> answer = text);
        }

        /** Returns null if there is no answer yet. */
        String answerWithin(long millis) {
            cluster.world().runUntil(() -> answer != null, millis);
            return answer;
        }
    }

    @BeforeEach
    void start() {
        start(options -> {});
    }

    private void start(Consumer<ClusterOptions> choices) {
        cluster = OneThreadCluster.forProxies(1, choices);
        cluster.runMillis(3_000); // the leaders settle, and the nodes agree on the version
        openGateway();
        other = cluster.client(leader());
        other.ask(set("lock", 0, "you"));
    }

    int leader() {
        return cluster.leaderOf(cluster.partitionOf("lock"));
    }

    /** Returns a wait that has no answer after a while. */
    Wait idle(String commands) {
        Wait wait = new Wait(20_000, commands);
        assertThat(wait.answerWithin(SOON_MILLIS)).isNull();
        return wait;
    }

    private String casOf(String key) {
        return TextClient.items(other.ask("gets " + key)).get(0).casId();
    }

    private long entries() {
        return cluster.rafts(leader()).values().stream()
                .mapToLong(Raft::lastIndex)
                .sum();
    }

    /** Returns a key in another partition than {@code lock}. */
    private String elsewhere() {
        return cluster.keyOf((cluster.partitionOf("lock") + 1) % 4, 0);
    }

    private void assertThatNobodyTakesTheLock() {
        other.ask("delete lock");
        cluster.runMillis(2_000);
        assertThat(other.value("lock")).isNull();
    }

    // ---- once, or not at all

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 60_000})
    void aTransactionWhoseConditionsHoldTakesEffectAtOnce(int millis) {
        cluster.withLatency();

        assertThat(new Wait(millis, "add free 0 0 2\r\nme").answerWithin(SOON_MILLIS))
                .isEqualTo("STORED");
        assertThat(other.value("free")).isEqualTo("me");
    }

    @Test
    void aTransactionWithoutConditionsTakesEffectAtOnce() {
        assertThat(new Wait(5_000, set("lock", 0, "me")).answerWithin(SOON_MILLIS))
                .isEqualTo("STORED");
    }

    @Test
    void atTheDeadlineTheWaitEndsWithoutAnEffect() {
        Wait wait = new Wait(7_000, TAKE + "\r\n" + set(elsewhere(), 0, "x"));

        assertThat(wait.answerWithin(6_990)).isNull();
        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("NOT_STORED");
        assertThatNobodyTakesTheLock();
        assertThat(other.value(elsewhere())).isNull();
    }

    @Test
    void anAttemptInFlightAtTheDeadlineGivesItsOwnAnswer() {
        Wait wait = new Wait(200, TAKE);
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 120));
        cluster.runMillis(20);

        other.ask("delete lock");

        assertThat(wait.answerWithin(90)).as("after the deadline").isNull();
        assertThat(wait.answerWithin(1_000)).isEqualTo("STORED");
    }

    @Test
    void anAttemptThatIsRefusedAfterTheDeadlineIsTheLast() {
        other.ask(set(elsewhere(), 0, "1"));
        Wait wait = new Wait(200, TAKE + "\r\nincr " + elsewhere() + " 1");
        cluster.runMillis(20);
        other.ask("delete " + elsewhere());
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 120));

        other.ask("delete lock");

        assertThat(wait.answerWithin(90)).as("after the deadline").isNull();
        other.ask(set(elsewhere(), 0, "1"));
        assertThat(wait.answerWithin(1_000)).isEqualTo("NOT_STORED");
        assertThat(other.value("lock")).isNull();
    }

    @Test
    void aStopEndsTheWaitAtOnce() {
        Wait wait = idle(TAKE);

        stopGateway();

        assertThat(wait.answerWithin(5)).isEqualTo("NOT_STORED");
        assertThatNobodyTakesTheLock();
    }

    @Test
    void anAttemptHasTheWholeCommandTimeoutAfterALongWait() {
        Wait wait = idle(TAKE);
        cluster.runMillis(2 * cluster.options().commandTimeoutMillis);

        other.ask("delete lock");

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @Test
    void aRepeatedRequestDoesNotWaitForItsOwnLock() {
        other.ask("delete lock");
        assertThat(new Wait(5_000, "once a 60\r\n" + TAKE).answerWithin(SOON_MILLIS))
                .isEqualTo("STORED");

        assertThat(new Wait(5_000, "once a 60\r\n" + TAKE).answerWithin(SOON_MILLIS))
                .isEqualTo("STORED");
    }

    @Test
    void twoWaitingCopiesOfARequestBothSucceedAndTakeEffectOnce() {
        other.ask(set("jobs", 0, "0"));
        Wait first = idle("once a 60\r\ndecr jobs 1");
        Wait second = idle("once a 60\r\ndecr jobs 1");

        other.ask("incr jobs 1");

        assertThat(first.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
        assertThat(second.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
        assertThat(other.value("jobs")).isEqualTo("0");
    }

    @Test
    void aShortWaitInALongLineDoesNotMissAConditionThatAlwaysHolds() {
        other.ask(set("jobs", 0, "100"));
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 5));

        List<Wait> waits = IntStream.range(0, 20)
                .mapToObj(i -> new Wait(50, "decr jobs 1"))
                .toList();

        assertThat(waits).map(wait -> wait.answerWithin(1_000)).containsOnly("STORED");
    }

    @Test
    void aGatewayThatWasFrozenBeginsNoAttemptForAnOldWait() {
        TextClient client = client();
        client.ask("version");
        cluster.world().clogLink(SimCluster.host(leader()), host(), 100);
        other.ask("delete lock");
        client.send(request(20, TAKE), answer -> {});
        cluster.runMillis(10);

        freezeGateway(cluster.options().commandTimeoutMillis + 100);
        cluster.runMillis(2 * cluster.options().commandTimeoutMillis);

        assertThat(other.value("lock")).isNull();
    }

    @Test
    void aWaiterDelaysNoOtherConnection() {
        other.ask(set(elsewhere(), 0, "1"));
        Wait wait = idle(TAKE + "\r\nincr " + elsewhere() + " 1");
        wait.connection.sendOnly(noreply(set("later", 0, "x")) + "\r\n");
        cluster.runMillis(5);

        assertThat(cluster.millisOfSet(client(), elsewhere(), "5")).isLessThan(SOON_MILLIS);
        assertThat(cluster.millisOfSet(client(), "later", "y")).isLessThan(SOON_MILLIS);
        assertThat(cluster.facts(leader()).transactions().lockedKeys()).isZero();
    }

    @Test
    void commandsBehindAWaiterBeginAfterIt() {
        Wait wait = idle("changed flag 0");
        List<String> later = new ArrayList<>();
        wait.connection.send(TextClient.transaction(set("seen", 0, "1")), later::add);
        wait.connection.send("get flag", later::add);
        cluster.runMillis(SOON_MILLIS);
        assertThat(other.value("seen")).isNull();

        other.ask(set("flag", 0, "on"));
        cluster.runMillis(SOON_MILLIS);

        assertThat(later).containsExactly("STORED", "VALUE flag 0 2\r\non\r\nEND");
    }

    // ---- waking

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete lock",
                "flush_all",
                "touch lock -1",
                "append ringleader:transaction 0 0 31\r\ndelete lock\r\ndelete a\r\ndelete b"
            })
    void aWaiterGetsTheLockSoonAfterItIsRemoved(String removal) {
        Wait wait = idle(TAKE);

        other.ask(removal);

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
        assertThat(other.value("lock")).isEqualTo("me");
    }

    @ParameterizedTest
    @ValueSource(strings = {"touch lock 3", "flush_all 3"})
    void aWaiterGetsTheLockSoonAfterItsTimeIsUp(String command) {
        for (int shiftMillis : new int[] {100, 350}) {
            Wait wait = idle(TAKE);
            cluster.runMillis(shiftMillis);

            other.ask(command);

            assertThat(wait.answerWithin(2_900)).isNull();
            assertThat(wait.answerWithin(100 + SOON_MILLIS)).isEqualTo("STORED");
        }
    }

    @Test
    void aWatcherLearnsOfAnEviction() {
        start(options -> {
            options.memoryBytes = 1 << 20;
            options.cachePrefixes = List.of("c:");
        });
        String value = "x".repeat(8_000);
        other.ask(set("c:watched", 0, value + value));
        Wait wait = idle("changed c:watched " + other.ask("mg c:watched u c").substring("HD c".length()));

        for (int i = 0; !other.ask("mg c:watched u").equals("EN"); i++) {
            assertThat(i).isLessThan(2_000);
            other.ask(set("c:" + i, 0, value));
        }

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @ParameterizedTest
    @CsvSource({"check n 0, delete n", "decr n 7, incr n 2", "touch m 0, ma m N0", "incr m 1, ma m N0"})
    void eachKindOfConditionIsAwaited(String condition, String change) {
        other.ask(set("n", 0, "5"));
        Wait wait = idle(condition);

        other.ask(change);

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @Test
    void aWaiterFollowsTheConditionThatFails() {
        other.ask(set(elsewhere(), 0, "you"));
        Wait wait = idle(TAKE + "\r\n" + store("add", elsewhere(), 0, "me"));

        for (String key : List.of("lock", elsewhere(), "lock")) {
            other.ask("delete " + key);
            assertThat(wait.answerWithin(SOON_MILLIS)).isNull();
            other.ask(set(key, 0, "you"));
        }
        other.ask("delete lock");
        other.ask("delete " + elsewhere());

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @Test
    void changedHoldsForAnotherCasIdOnly() {
        Wait wait = idle("changed lock " + casOf("lock"));
        other.ask("touch lock 0");
        assertThat(wait.answerWithin(SOON_MILLIS)).isNull();

        other.ask(set("lock", 0, "you"));

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @Test
    void changedWithoutWaitAnswersAtOnce() {
        assertThat(client().ask(TextClient.transaction("changed lock 0"))).isEqualTo("STORED");
        assertThat(client().ask(TextClient.transaction("changed none 0"))).isEqualTo("NOT_STORED");
        assertThat(client().ask(TextClient.transaction("changed none 7"))).isEqualTo("STORED");
    }

    /** The result of the first waiter's read is delayed until the second waiter has arrived with a newer cas id. */
    @Test
    void aWaiterIsNotJudgedByAnOlderRead() {
        TextClient second = client();
        second.ask("version");
        cluster.world().clogLink(SimCluster.host(leader()), host(), 100);
        Wait first = new Wait(5_000, "changed lock " + casOf("lock"));
        cluster.runMillis(10);
        other.ask(set("lock", 0, "newer"));
        List<String> answers = new ArrayList<>();

        second.send(request(5_000, "changed lock " + casOf("lock")), answers::add);

        assertThat(first.answerWithin(500)).isEqualTo("STORED");
        cluster.runMillis(500);
        assertThat(answers).isEmpty();
    }

    /** The notice for the first waiter's read is delayed until the second waiter has arrived with a newer cas id. */
    @Test
    void aWaiterIsNotJudgedByTheNoticeOfAnOlderRead() {
        Wait first = idle("changed lock " + casOf("lock"));
        TextClient second = client();
        second.ask("version");
        cluster.world().clogLink(SimCluster.host(leader()), host(), 100);
        other.ask(set("lock", 0, "newer"));
        other.ask(set("lock", 0, "newest"));
        List<String> answers = new ArrayList<>();

        second.send(request(5_000, "changed lock " + casOf("lock")), answers::add);

        assertThat(first.answerWithin(500)).isEqualTo("STORED");
        cluster.runMillis(500);
        assertThat(answers).isEmpty();
    }

    @Test
    void aWatcherNeedsNoReadAfterItsNotice() {
        Wait wait = idle("changed lock " + casOf("lock"));
        cluster.world().clogLink(host(), SimCluster.host(leader()), 100);

        other.ask(set("lock", 0, "newer"));

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @Test
    void anItemWithTheCasIdZeroIsNotMissing() {
        Wait wait = idle("changed flag 0");

        other.ask("ms flag 2 E0\r\non");

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @Test
    void changedSeesAnEarlierNoreplyWriteOfAnotherConnection() {
        TextClient writer = client();
        TextClient watcher = client();
        writer.ask("version");
        watcher.ask("version");
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 50));

        writer.sendOnly(noreply(set("flag", 0, "on")) + "\r\n");
        cluster.runMillis(5);

        assertThat(watcher.ask(TextClient.transaction("changed flag 0"))).isEqualTo("STORED");
    }

    @Test
    void aWaiterOutlastsTheLeaderAndItsWatches() {
        Wait wait = idle(TAKE);
        cluster.kill(leader());
        cluster.awaitLeaders();

        client().ask("delete lock");

        assertThat(wait.answerWithin(1_000 + SOON_MILLIS)).isEqualTo("STORED");
    }

    @Test
    void waitersWriteNothingToTheLogWhileNothingChanges() {
        other.ask(set("jobs", 0, "1"));
        List<Wait> waits = List.of(
                idle("once a 60\r\n" + TAKE),
                idle("decr jobs 2"),
                idle("check jobs 999\r\n" + set("x", 0, "x")),
                idle("changed flag 0"),
                idle("add free 0 0 1\r\nx\r\nincr missing 1"),
                idle("once jobs 60\r\n" + set("x", 0, "x")));
        cluster.runMillis(2_000);
        long before = entries();

        cluster.runMillis(10_000);

        assertThat(entries()).isEqualTo(before);
        assertThat(waits).allMatch(wait -> wait.answer == null);
    }

    // ---- turns

    @Test
    void waitersGetTheLockOldestFirstWithOneEntryEach() {
        List<Wait> waits = IntStream.range(0, 10).mapToObj(i -> idle(TAKE)).toList();
        long before = entries();

        for (Wait wait : waits) {
            other.ask("delete lock");
            assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
            cluster.runMillis(SOON_MILLIS);
        }

        assertThat(entries() - before).isEqualTo(2L * waits.size());
    }

    @Test
    void aClientThatReleasesTheLockAndAsksAgainDoesNotPassAWaiter() {
        Wait older = idle(TAKE);
        TextClient holder = client();

        holder.send("delete lock", deleted -> {});
        holder.send(request(5_000, TAKE), answer -> {});

        assertThat(older.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @Test
    void aWaiterWhoseConditionFailsLetsYoungerWaitersPass() {
        other.ask(set("jobs", 0, "0"));
        Wait greedy = idle("decr jobs 100");
        Wait stuck = idle("decr jobs 1\r\n" + TAKE);
        List<Wait> modest = List.of(idle("decr jobs 1"), idle("decr jobs 1"));

        other.ask("incr jobs 2");

        assertThat(modest).allMatch(wait -> "STORED".equals(wait.answerWithin(SOON_MILLIS)));
        assertThat(List.of(greedy, stuck)).allMatch(wait -> wait.answer == null);
    }

    /** The refused waiters leave their gateway with many missed chances, which the greedy waiter cannot use. */
    @Test
    void aWaiterWhoseConditionFailsDelaysNoOtherGateway() {
        other.ask(set("jobs", 0, "0"));
        idle("decr jobs 100");
        IntStream.range(0, 20).forEach(_ -> idle("decr jobs 1\r\ncheck lock 0"));
        other.ask("incr jobs 1");
        cluster.runMillis(2_000);
        long sentMillis = cluster.nowMillis();

        assertThat(other.ask(request(5_000, "decr jobs 1"))).isEqualTo("STORED");

        assertThat(cluster.nowMillis() - sentMillis).isLessThan(SOON_MILLIS);
    }

    /** Returns waiters for plenty of tickets. The first waiter makes its attempt, and the other waiters stand in the line. */
    private List<Wait> lineBehindASlowAttempt() {
        other.ask(set("jobs", 0, "100"));
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 50));
        List<Wait> waits = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            waits.add(new Wait(20_000, "decr jobs 1"));
            cluster.runMillis(5); // otherwise the requests could arrive in any order
        }
        // A waiter that has seen no read yet makes one attempt when it ends. So let the gateway read the key again.
        assertThat(new Wait(0, "changed jobs 0").answerWithin(SOON_MILLIS)).isEqualTo("STORED");
        return waits;
    }

    @Test
    void aClientThatLeavesTheLineGetsNoTicket() {
        Wait last = lineBehindASlowAttempt().get(2);

        last.connection.endOutput();

        assertThat(last.answerWithin(SOON_MILLIS)).isEqualTo("NOT_STORED");
        cluster.runMillis(1_000);
        assertThat(other.value("jobs")).startsWith("98");
    }

    @Test
    void aStopBeginsNoAttemptForAWaiterInTheLine() {
        List<Wait> waits = lineBehindASlowAttempt();

        stopGateway();

        assertThat(waits)
                .map(wait -> wait.answerWithin(1_000))
                .containsExactlyInAnyOrder("STORED", "NOT_STORED", "NOT_STORED");
    }

    /** A frozen rival has missed many chances. The second waiter arrives just before the gateway learns that the chance is gone. */
    @Test
    void aWaiterThatArrivesDuringAHeadStartIsNotForgotten() {
        other.ask(set("jobs", 0, "5"));
        SimProxy rival = new SimProxy(cluster, 2).awaitReady();
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 5));
        IntStream.range(0, 50)
                .forEach(_ -> rival.client().send(request(20_000, "decr jobs 1\r\ncheck lock 0"), answer -> {}));
        cluster.runMillis(300);
        rival.process.standStill(10_000 * Clock.NANOS_PER_MILLI);
        idle("decr jobs 5");
        TextClient second = client();
        second.ask("version");
        cluster.world().clogLink(SimCluster.host(leader()), host(), 20);
        other.ask("decr jobs 1");
        long sentMillis = cluster.nowMillis();

        assertThat(second.ask(request(5_000, "decr jobs 1"))).isEqualTo("STORED");

        assertThat(cluster.nowMillis() - sentMillis).isLessThan(250 + 2 * SOON_MILLIS);
    }

    @Test
    void noticesPassARelay() {
        cluster.world().cutBetween(host(), SimCluster.host(leader()));
        cluster.runMillis(3_000);
        Wait wait = idle(TAKE);

        other.ask("delete lock");

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("STORED");
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void eachGatewayGetsItsTurnsEvenIfItIsFarFromTheLeader(int clientsPerProxy) {
        other.ask("delete lock");
        int[] turns = new int[3];
        for (int i = 0; i < turns.length; i++) {
            SimProxy rival = new SimProxy(cluster, 2 + i);
            for (int node : cluster.nodes()) {
                cluster.world().delayLink(rival.host, SimCluster.host(node), 4L * i);
                cluster.world().delayLink(SimCluster.host(node), rival.host, 4L * i);
            }
            rival.awaitReady();
            int number = i;
            IntStream.range(0, clientsPerProxy).forEach(_ -> takeTurns(rival.client(), () -> turns[number]++));
        }
        Arrays.fill(turns, 0);

        cluster.runMillis(10_000);

        int sum = Arrays.stream(turns).sum();
        assertThat(sum).isGreaterThan(200);
        assertThat(Arrays.stream(turns).min().orElseThrow())
                .as(Arrays.toString(turns))
                .isGreaterThan(sum / 10);
    }

    private void takeTurns(TextClient client, Runnable onTurn) {
        client.send(request(60_000, TAKE), answer -> {
            assertThat(answer).isEqualTo("STORED");
            onTurn.run();
            client.send("delete lock", deleted -> takeTurns(client, onTurn));
        });
    }

    @Test
    void anAttemptThatHangsInAnotherPartitionLetsTheNextWaiterGoOn() {
        start(options -> options.replicas = 1);
        int far = IntStream.range(0, 4)
                .filter(each -> cluster.leaderOf(each) != leader()
                        && !SimCluster.host(cluster.leaderOf(each)).equals(host()))
                .findFirst()
                .orElseThrow();
        idle("check lock 0\r\n" + set(cluster.keyOf(far, 0), 0, "x"));
        Wait next = idle("check lock 0");
        cluster.pause(cluster.leaderOf(far), 10_000);

        other.ask("delete lock");

        assertThat(next.answerWithin(250 + SOON_MILLIS)).isEqualTo("STORED");
    }

    // ---- clients that leave

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 1_000})
    void aClientThatHasClosedItsSideGetsNoLock(int afterMillis) {
        Wait wait = new Wait(20_000, TAKE);
        wait.connection.sendOnly("");
        cluster.runMillis(2 + afterMillis);

        wait.connection.endOutput();

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("NOT_STORED");
        assertThatNobodyTakesTheLock();
    }

    @Test
    void aClientWhoseConnectionIsGoneGetsNoLock() {
        idle(TAKE).connection.close();
        cluster.runMillis(5);

        assertThatNobodyTakesTheLock();
        assertThat(client().ask("stats")).contains("STAT curr_waiters 0\r\n");
    }

    @ParameterizedTest
    @CsvSource({"lock, NOT_STORED", "free, STORED"})
    void aRequestWithQuitBehindItMakesOneAttempt(String key, String answer) {
        Wait wait = new Wait(20_000, store("add", key, 0, "me"));
        wait.connection.sendOnly("quit\r\n");

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo(answer);
        assertThatNobodyTakesTheLock();
    }

    @Test
    void theWaitEndsWhenTheGatewayStopsReadingTheConnection() {
        Wait wait = idle(TAKE);

        wait.connection.sendOnly("version\r\n".repeat(2_000));

        assertThat(wait.answerWithin(SOON_MILLIS)).isEqualTo("NOT_STORED");
        assertThatNobodyTakesTheLock();
        assertThat(wait.connection.unasked()).hasSize(2_000);
    }

    @Test
    void noreplyGetsAnErrorAndEndsTheConnection() {
        TextClient client = client();

        assertThat(client.ask(noreply(request(5_000, "add free 0 0 1\r\nx"))))
                .startsWith("CLIENT_ERROR")
                .contains("noreply");
        assertThat(client.ask("version")).isEqualTo(TextClient.LOST);
        assertThat(other.value("free")).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {TAKE, "changed none 0"})
    void aPartitionWithoutAMajorityEndsTheWaitWithAnError(String commands) {
        Wait wait = idle(commands);

        cluster.nodes().forEach(cluster::isolate);

        assertThat(wait.answerWithin(1_500 + cluster.options().commandTimeoutMillis))
                .startsWith("SERVER_ERROR not applied");
    }

    /** The read for the second waiter can begin only when the read for the first waiter has timed out. */
    @ParameterizedTest
    @ValueSource(strings = {TAKE, "changed lock 1"})
    void aWaitBehindAnEarlierReadEndsWithinOneCommandTimeout(String commands) {
        long timeoutMillis = cluster.options().commandTimeoutMillis;
        cluster.nodes().forEach(cluster::isolate);
        idle("changed lock 1");

        Wait second = new Wait(100, commands);

        assertThat(second.answerWithin(timeoutMillis)).isNull();
        assertThat(second.answerWithin(300)).startsWith("SERVER_ERROR");
    }

    @Test
    void aWaitBehindAnEarlierReadThatFailsStillGetsItsOwnRead() {
        long timeoutMillis = cluster.options().commandTimeoutMillis;
        cluster.nodes().forEach(cluster::isolate);
        Wait first = idle("changed lock 0");
        assertThat(first.answerWithin(timeoutMillis - 300)).isNull();
        Wait second = new Wait(0, "changed lock 0");
        assertThat(first.answerWithin(500)).startsWith("SERVER_ERROR");

        cluster.heal();

        assertThat(second.answerWithin(timeoutMillis)).isEqualTo("STORED");
    }

    @Test
    void aRepeatedRequestWithoutAMajorityIsNotReportedAsNotApplied() {
        String named = "once a 600\r\nadd free 0 0 2\r\nme";
        assertThat(new Wait(20_000, named).answerWithin(SOON_MILLIS)).isEqualTo("STORED");
        cluster.nodes().forEach(cluster::isolate);

        Wait repeated = new Wait(20_000, named);

        assertThat(repeated.answerWithin(1_500 + cluster.options().commandTimeoutMillis))
                .startsWith("SERVER_ERROR outcome unknown");
    }

    @Test
    void aValueThatIsNoNumberEndsTheWaitWithItsError() {
        assertThat(new Wait(5_000, "decr lock 1").answerWithin(SOON_MILLIS))
                .isEqualTo("CLIENT_ERROR cannot increment or decrement non-numeric value of lock");
    }

    @Test
    void aWaitAfterBeginIsRefused() {
        TextClient client = client();
        client.ask("begin");

        assertThat(client.ask(request(5_000, TAKE))).startsWith("CLIENT_ERROR");
    }

    // ---- limits

    @Test
    void waitersBeyondTheBudgetGetAnErrorAndOtherCommandsGoOn() {
        String large = store("add", "lock", 0, "x".repeat(16_000));
        List<Wait> waits = new ArrayList<>();
        do {
            assertThat(waits).hasSizeLessThan(200);
            waits.add(new Wait(20_000, large));
        } while (waits.getLast().answerWithin(10) == null);

        assertThat(waits).hasSizeGreaterThan(10).last().matches(wait -> wait.answer.contains("all their memory"));
        assertThat(client().ask(TextClient.transaction(set("a", 0, "x".repeat(16_000)))))
                .isEqualTo("STORED");
        waits.forEach(wait -> wait.connection.close());
        cluster.runMillis(SOON_MILLIS);
        idle(large);
    }

    @Test
    void aRepeatedRequestBeyondTheBudgetIsNotReportedAsNotApplied() {
        String large = store("add", "lock", 0, "x".repeat(16_000));
        String named = "once a 600\r\n" + store("add", "free", 0, "x".repeat(16_000));
        assertThat(new Wait(20_000, named).answerWithin(SOON_MILLIS)).isEqualTo("STORED");
        for (int i = 0; new Wait(20_000, large).answerWithin(10) == null; i++) {
            assertThat(i).isLessThan(200);
        }

        assertThat(new Wait(20_000, named).answerWithin(SOON_MILLIS)).startsWith("SERVER_ERROR outcome unknown");
    }

    @Test
    void statsCountTheWaiters() {
        idle(TAKE);
        idle("changed flag 0");
        assertThat(client().ask("stats")).contains("STAT curr_waiters 2\r\n");

        other.ask("delete lock");
        cluster.runMillis(SOON_MILLIS);

        assertThat(client().ask("stats")).contains("STAT curr_waiters 1\r\n");
    }

    @Test
    void nothingIsLeftAfterTheWaits() {
        Wait wait = new Wait(100, "once a 1\r\n" + TAKE);
        wait.connection.send("get lock", answer -> {});
        idle("changed flag 0").connection.close();

        cluster.runMillis(5_000);

        cluster.requireNothingLeftBehind();
    }
}
