package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.store.execute.StoreCounters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Plays situations with read leases that random runs seldom reach. The cluster itself checks the logs of holders. */
class LocalReadsTest {
    /** The longest delay of a write by a holder that has failed. */
    private static final long DELAY_MAX_MILLIS = 300;

    private OneThreadCluster cluster;
    private int leader;
    private int holder;
    private TextClient writer;
    private TextClient reader;

    private void start(Consumer<ClusterOptions> change) {
        cluster = OneThreadCluster.running(901, options -> {
            options.partitions = 1;
            options.electionTimeoutMillis = 500;
            options.heartbeatMillis = 50;
            options.commandTimeoutMillis = 5_000;
            options.reads = new ReadPolicy(ReadPolicy.Mode.LOCAL, 10);
            change.accept(options);
        });
        leader = cluster.config().buildRing().replicas(0).get(0);
        holder = cluster.config().buildRing().replicas(0).get(2);
        cluster.runUntil(() -> cluster.leaderOf(0) == leader, 20_000, "the preferred node leads");
        writer = cluster.client(leader);
        reader = cluster.client(holder);
        writeMillis();
    }

    private void startWithLease(Consumer<ClusterOptions> change) {
        start(change);
        keepAsking(cluster.client(holder), "get other");
        cluster.runMillis(500);
        assertThat(holds(holder)).isTrue();
    }

    private boolean holds(int node) {
        return cluster.probe(node).holdsReadLease(0);
    }

    /** Sends the command again and again, with a short pause. */
    private void keepAsking(TextClient client, String command) {
        client.send(command, answer -> {
            if (!client.isClosed()) {
                cluster.world().after(2, () -> keepAsking(client, command));
            }
        });
    }

    private long writeMillis() {
        return cluster.millisOfSet(writer, "key", "value");
    }

    /** The new leader would wait for the dead voter, which may hold a lease. */
    @Test
    void thePreferredLeaderGetsItsPartitionBackOnlyWhenAllVotersWork() {
        start(options -> {});
        int other = cluster.otherThan(leader, holder);
        cluster.kill(holder);
        cluster.probe(leader).transferLeadership(0, other);
        cluster.runMillis(30_000);
        assertThat(cluster.leaderOf(0)).isEqualTo(other);

        cluster.start(holder);
        cluster.runUntil(() -> cluster.leaderOf(0) == leader, 5_000, "the preferred node leads");
    }

    @Test
    void aNodeWithoutReadersHoldsNoLease() {
        start(options -> {});
        reader.ask("get key");
        cluster.runMillis(3_000);
        assertThat(cluster.nodes()).noneMatch(this::holds);
    }

    @Test
    void aHolderThatIsCutOffReadsUntilWritesContinueWithoutIt() {
        startWithLease(options -> {});
        cluster.isolate(holder);
        assertThat(reader.value("key")).isEqualTo("value");
        assertThat(writeMillis()).isBetween(100L, DELAY_MAX_MILLIS);
        assertThat(holds(holder)).isFalse();
        assertThat(writeMillis()).isLessThan(20);
    }

    @Test
    void aHolderAnswersWithoutMessagesAndCountsTheseReads() {
        startWithLease(options -> {});
        cluster.withLatency();
        assertThat(localReadsOf(holder, () -> reader.ask("get key"))).isPositive();
        assertThat(cluster.facts(holder).localReads())
                .isBetween(1L, Long.parseLong(cluster.stats(holder, "stats").get("reads_answered")));
    }

    @Test
    void aLeaderWithAFastClockWaitsForAHolderWithASlowClock() {
        startWithLease(options -> options.reads = new ReadPolicy(ReadPolicy.Mode.LOCAL, 100));
        cluster.clock(holder).setRate(0.51);
        cluster.runMillis(1_000);
        cluster.isolate(holder);
        assertThat(writeMillis()).isGreaterThan(100);
    }

    @Test
    void aLateGrantDoesNotLengthenTheLease() {
        start(options -> {});
        keepAsking(writer, TextClient.set("key", 0, "v"));
        reader.send("get other", answer -> {});
        cluster.world().clogLink(SimCluster.host(leader), SimCluster.host(holder), 60);
        long askedMillis = cluster.nowMillis();
        cluster.runUntil(() -> holds(holder), 1_000, "the grant arrives");
        cluster.isolate(holder);
        cluster.runUntil(() -> !holds(holder), 1_000, "the lease ends");
        assertThat(cluster.nowMillis() - askedMillis).as("a lease lasts 200 ms").isLessThan(220);
    }

    @Test
    void aGrantForAnEarlierRequestIsIgnored() {
        start(options -> {});
        cluster.world().clogLink(SimCluster.host(leader), SimCluster.host(holder), 170);
        reader.send("get other", answer -> {});
        cluster.runMillis(5);
        cluster.world().cutLink(SimCluster.host(holder), SimCluster.host(leader));
        cluster.runMillis(175);
        assertThat(holds(holder)).isFalse();
    }

    @Test
    void aNewLeaderWaitsForTheHoldersOfTheOldLeader() {
        startWithLease(options -> {});
        cluster.isolate(holder);
        cluster.probe(leader).transferLeadership(0, cluster.otherThan(leader, holder));
        cluster.runMillis(1);
        assertThat(writeMillis()).isBetween(100L, DELAY_MAX_MILLIS);
    }

    @Test
    void aDeposedLeaderGrantsNoLease() {
        startWithLease(options -> {});
        keepAsking(cluster.client(leader), "get other");
        int successor = cluster.otherThan(leader, holder);
        cluster.probe(leader).transferLeadership(0, successor);
        cluster.runUntil(
                () -> cluster.raft(successor).term() > cluster.raft(leader).term(), 100, "an election");
        cluster.isolate(leader);
        keepAsking(cluster.client(successor), TextClient.set("key", 0, "v"));
        cluster.runMillis(1_000);
        assertThat(holds(leader)).isFalse();
    }

    @Test
    void aHolderWhoseDiskHangsLosesItsLease() {
        startWithLease(options -> {});
        cluster.stallDisk(holder, 60_000);
        assertThat(writeMillis()).isLessThan(100 + DELAY_MAX_MILLIS);
        assertThat(writeMillis()).isLessThan(20);
    }

    @Test
    void aSlowDiskOfAHolderDoesNotDelayWrites() {
        startWithLease(options -> {});
        cluster.syncDelay(holder, 1_500);
        for (int i = 0; i < 3; i++) {
            writeMillis();
            cluster.runMillis(1_800);
        }
        assertThat(writeMillis()).isLessThan(20);
    }

    /** All disks stall, because the leader itself would refuse a lease to a single slow node. */
    @Test
    void aNodeAsksForNoLeaseAfterAllDisksHaveStalled() {
        startWithLease(options -> {});
        cluster.nodes().forEach(node -> cluster.stallDisk(node, 1_000));
        writeMillis();
        cluster.runMillis(1_000);
        assertThat(holds(holder)).isFalse();
    }

    @Test
    void aFollowerThatLacksCommittedEntriesIgnoresAGrant() {
        start(options -> options.maxInflightMessages = 1);
        cluster.syncDelay(holder, 15);
        keepAsking(writer, TextClient.set("key", 0, "v"));
        cluster.runMillis(500);
        keepAsking(reader, "get other");
        cluster.runUntil(() -> holds(holder), 2_000, "a later grant is accepted");
    }

    @Test
    void aHolderThatIsRemovedStopsUsingItsLease() {
        startWithLease(options -> options.nodes = 4);
        keepAsking(writer, TextClient.set("key", 0, "v"));
        cluster.apply(3, cluster.nodes().stream().filter(node -> node != holder).toArray(Integer[]::new));
        cluster.runUntil(() -> cluster.rafts(holder).isEmpty(), 30_000, "the holder has no replica");
    }

    @Test
    void aTransferAndAStopDoNotWaitForLeases() {
        startWithLease(options -> options.stopMillis = 3_000);
        cluster.probe(leader).transferLeadership(0, holder);
        cluster.runMillis(1);
        assertThat(writeMillis()).isLessThan(100);
        cluster.stop(holder);
        for (int i = 0; i < 100; i++) {
            assertThat(writeMillis()).isLessThan(100);
            cluster.runMillis(10);
        }
        assertThat(cluster.isUp(holder)).isFalse();
    }

    // ---- entries that the holder has not applied

    /** Runs the commands at the leader, and at once reads the key at the holder, which knows of no commit yet. */
    private String valueAfter(String... commands) {
        cluster.askAll(writer, List.of(commands));
        return reader.value("key");
    }

    @Test
    void aHolderReturnsWhatWasJustWritten() {
        startWithLease(options -> {});
        assertThat(valueAfter(TextClient.set("key", 0, "new"))).isEqualTo("new");
    }

    @Test
    void aHolderReturnsNothingThatWasJustFlushed() {
        startWithLease(options -> {});
        assertThat(valueAfter("flush_all")).isNull();
    }

    @Test
    void aHolderReturnsWhatATransactionHasJustWritten() {
        startWithLease(options -> {});
        assertThat(valueAfter("begin", TextClient.set("key", 0, "new"), TextClient.set("b", 0, "v"), "commit"))
                .isEqualTo("new");
    }

    @Test
    void aHolderReturnsWhatAPipelineHasJustWritten() {
        startWithLease(options -> {});
        String append = "append key 0 0 1\r\n+";
        cluster.askRaw(leader, (append + "\r\nget other\r\n").repeat(4) + "mn\r\n", "MN\r\n");
        assertThat(cluster.probe(leader).counters().get(Counter.RUNS)).isPositive();
        assertThat(reader.value("key")).isEqualTo("value++++");
    }

    @Test
    void aHolderThatBecomesTheLeaderReturnsWhatWasJustWritten() {
        startWithLease(options -> {});
        cluster.millisOfSet(writer, "key", "new");
        cluster.syncDelay(leader, 20);
        cluster.syncDelay(cluster.otherThan(leader, holder), 20);
        cluster.probe(leader).transferLeadership(0, holder);
        cluster.runUntil(() -> cluster.raft(holder).isLeader(), 1_000, "the holder leads");
        assertThat(holds(holder)).isTrue();
        assertThat(reader.value("key")).isEqualTo("new");
    }

    @Test
    void aHolderWithASlowClockHidesAnItemThatHasExpiredAtTheLeader() {
        startWithLease(options -> {});
        cluster.clock(holder).setRate(0.92);
        writer.ask(TextClient.set("brief", 3, "v"));
        while (writer.ask("get brief").startsWith("VALUE")) {
            cluster.runMillis(1);
        }
        assertThat(reader.value("brief")).isNull();
    }

    @Test
    void aListOfKeysAtAHolderHasTheLastWrite() {
        startWithLease(options -> {});
        writer.ask(TextClient.set("newest", 0, "v"));
        assertThat(cluster.askRaw(holder, "lru_crawler metadump all\r\n", "END\r\n"))
                .contains("key=newest ");
    }

    @Test
    void aPipelineSendsOnlyReadsOfItsOwnKeysToTheLeader() {
        start(options -> options.partitions = 2);
        List<String> keys = List.of(cluster.keyOf(0, 1), cluster.keyOf(1, 1), cluster.keyOf(0, 2), cluster.keyOf(1, 2));
        keys.forEach(key -> cluster.set(leader, key, "1"));
        String other = cluster.keyOf(0, 3);
        reader.ask("get " + other);
        cluster.runMillis(300);
        cluster.askAll(writer, keys.stream().map(key -> "incr " + key + " 1").toList());
        assertThat(localReadsOf(holder, () -> reader.ask("get " + other))).isEqualTo(1);
        assertThat(reader.value(keys.get(0))).isEqualTo("2");
        cluster.runMillis(200);
        assertThat(cluster.probe(leader).counters().get(Counter.RUNS)).isPositive();
    }

    @Test
    void aTransactionSendsOnlyReadsOfItsOwnKeysToTheLeader() {
        start(options -> {});
        reader.ask("get key");
        cluster.runMillis(300);
        cluster.askAll(writer, List.of("begin", TextClient.set("a", 0, "v"), TextClient.set("b", 0, "v"), "commit"));
        assertThat(localReadsOf(holder, () -> reader.ask("get key"))).isEqualTo(1);
        assertThat(localReadsOf(holder, () -> reader.ask("get a"))).isZero();
    }

    private long localReadsOf(int node, Runnable work) {
        long before = cluster.probe(node).store().reads.local();
        work.run();
        return cluster.probe(node).store().reads.local() - before;
    }

    // ---- in every mode

    @ParameterizedTest
    @EnumSource(ReadPolicy.Mode.class)
    void anItemThatIsDueDelaysNoReadsOfOtherItems(ReadPolicy.Mode mode) {
        start(options -> options.reads = new ReadPolicy(mode, 10));
        writer.ask(TextClient.set("brief", 1, "v"));
        cluster.runMillis(500);
        reader.ask("get key");
        cluster.runMillis(505);
        long lastIndex = cluster.raft(leader).lastIndex();
        assertThat(reader.value("key")).isEqualTo("value");
        assertThat(writer.value("key")).isEqualTo("value");
        assertThat(cluster.raft(leader).lastIndex()).isEqualTo(lastIndex);
        assertThat(reader.value("brief")).isNull();
        assertThat(cluster.raft(leader).lastIndex()).isGreaterThan(lastIndex);
    }

    @ParameterizedTest
    @EnumSource(ReadPolicy.Mode.class)
    void aReadThatWaitsForAnExpiryDelaysNoOtherClient(ReadPolicy.Mode mode) {
        start(options -> options.reads = new ReadPolicy(mode, 10));
        writer.ask(TextClient.set("brief", 1, "v"));
        reader.ask("get key");
        cluster.nodes().forEach(node -> cluster.syncDelay(node, 40));
        cluster.runMillis(1_005);
        List<String> answers = new ArrayList<>();
        cluster.client(holder).send("get brief", answers::add);
        cluster.runMillis(10);
        assertThat(reader.value("key")).isEqualTo("value");
        assertThat(answers).isEmpty();
        cluster.runMillis(200);
        assertThat(answers).containsExactly("END");
    }

    @Test
    void aKeyThatWasJustWrittenSendsNoOtherKeyOfItsBatchToTheLeader() {
        start(options -> {});
        reader.ask("get key");
        cluster.runMillis(300);
        writer.ask(TextClient.set("new", 0, "v"));
        assertThat(localReadsOf(
                        holder, () -> assertThat(reader.ask("get a new key")).contains("VALUE new ", "VALUE key ")))
                .isEqualTo(2);
    }

    @Test
    void aReadDoesNotPassADeferredReadOfItsClient() {
        start(options -> {});
        reader.ask("get key");
        cluster.runMillis(300);
        writer.ask(TextClient.set("new", 0, "v"));
        cluster.world().clogLink(SimCluster.host(leader), SimCluster.host(holder), 40);
        reader.send("get new", answer -> {});
        cluster.runMillis(5);
        reader.send("get key", answer -> {});
        assertThat(localReadsOf(holder, () -> cluster.runMillis(20))).isZero();
    }

    @Test
    void afterAnItemHasExpiredTheHolderContinuesToAnswer() {
        start(options -> {});
        writer.ask(TextClient.set("brief", 1, "v"));
        reader.ask("get key");
        cluster.runMillis(1_005);
        assertThat(reader.value("brief")).isNull();
        assertThat(localReadsOf(holder, () -> reader.ask("get key"))).isEqualTo(1);
    }

    // ---- nodes without a replica

    private int startWithStranger() {
        start(options -> {
            options.nodes = 6;
            options.zones = 3;
        });
        cluster.runMillis(3_000); // until all nodes are connected and know the leader
        return cluster.otherThan(cluster.nodes().stream()
                .filter(node -> node == holder || node % 3 != holder % 3)
                .toArray(Integer[]::new));
    }

    private void requireAnswerWithinZone(int stranger, TextClient client) {
        for (int node : cluster.nodes()) {
            if (node != holder && node != stranger) {
                cluster.world().clogLink(SimCluster.host(node), SimCluster.host(holder), 50);
                cluster.world().clogLink(SimCluster.host(node), SimCluster.host(stranger), 50);
            }
        }
        assertThat(cluster.millisOf(() -> assertThat(client.value("key")).isEqualTo("value")))
                .isLessThan(5);
    }

    @Test
    void aNodeWithoutAReplicaReadsFromAHolderInItsZone() {
        int stranger = startWithStranger();
        TextClient client = cluster.client(stranger);
        client.ask("get key");
        cluster.runMillis(300);
        requireAnswerWithinZone(stranger, client);
    }

    @Test
    void aNodeWithoutAReplicaStaysInItsZoneAfterAnItemWasDue() {
        int stranger = startWithStranger();
        TextClient client = cluster.client(stranger);
        writer.ask(TextClient.set("brief", 1, "v"));
        client.ask("get key");
        cluster.runMillis(1_005);
        assertThat(client.value("brief")).isNull();
        requireAnswerWithinZone(stranger, client);
    }

    @Test
    void aNodeWithoutAReplicaAsksTheLeaderIfTheHolderInItsZoneIsDead() {
        int stranger = startWithStranger();
        TextClient client = cluster.client(stranger);
        client.ask("get key");
        cluster.kill(holder);
        assertThat(cluster.millisOf(() -> assertThat(client.value("key")).isEqualTo("value")))
                .isLessThan(100);
    }
}
