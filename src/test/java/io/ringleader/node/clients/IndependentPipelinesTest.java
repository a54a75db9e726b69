package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Schema;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.DrawnSizes;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.mark.Marks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pipelines of a proxy share their runs. Shows that a client with keys of its own suffers little from its neighbours. */
class IndependentPipelinesTest {
    private static final int PARTITIONS = 8;
    private static final int NEIGHBOURS = 6;
    /** Well below the shortest usual timeout of client libraries, which is 500 ms. */
    private static final long WAIT_MAX_MILLIS = 200;

    private final Random random = new Random(1);
    private SimCluster cluster;
    private SimProxy proxy;

    private void start(int replicas) {
        ClusterOptions options = new ClusterOptions();
        options.partitions = PARTITIONS;
        options.replicas = replicas;
        options.settings = options.settings.with(Schema.ALLOW_PROXIES, true);
        options.useDefaults(1L << 30);
        options.diskDelayNanos = options.storeDelayNanos = 10_000;
        cluster = new SimCluster(1, options).start().awaitLeaders();
        cluster.runMillis(3_000);
        proxy = new SimProxy(cluster, 1).awaitReady();
        cluster.world().latency(480_000, 520_000);
        cluster.nodes().forEach(id -> cluster.syncDelay(id, 1));
    }

    /** A client that sends one pipeline after the other. */
    private final class Sender {
        final List<String> errors = new ArrayList<>();
        private final TextClient client;
        private final Supplier<List<String>> pipelines;
        private long sentMillis;
        private long longestMillis;

        Sender(SimProxy at, Supplier<List<String>> pipelines) {
            this.pipelines = pipelines;
            client = at.client();
            client.inform(TextClient.Listener.NONE);
            send();
        }

        private void send() {
            sentMillis = cluster.nowMillis();
            List<String> commands = pipelines.get();
            commands.forEach(command -> client.expect(this::onAnswer));
            client.sendOnly(String.join("\r\n", commands) + "\r\n");
        }

        private void onAnswer(String answer) {
            if (answer.contains("ERROR") || answer.equals(TextClient.LOST)) {
                errors.add(answer);
            } else if (client.waiting() == 0) {
                longestMillis = longestMillis();
                send();
            }
        }

        long longestMillis() {
            return Math.max(longestMillis, cluster.nowMillis() - sentMillis);
        }

        void requireServedWithin(long millis) {
            assertThat(errors).isEmpty();
            assertThat(longestMillis()).isLessThan(millis);
        }
    }

    private static List<String> sets(IntFunction<String> keys) {
        return IntStream.range(0, 12)
                .mapToObj(i -> TextClient.set(keys.apply(i), 0, "1"))
                .toList();
    }

    private Sender sender(List<String> pipeline) {
        return new Sender(proxy, () -> pipeline);
    }

    /** Starts neighbours that send this command in the middle of their pipelines, and then the client to be watched. */
    private Sender beside(String command) {
        for (int neighbour = 0; neighbour < NEIGHBOURS; neighbour++) {
            String prefix = "neighbour" + neighbour + ".";
            List<String> pipeline = new ArrayList<>(sets(i -> prefix + i));
            pipeline.add(pipeline.size() / 2, command);
            sender(pipeline);
        }
        return sender(sets(i -> "own" + i));
    }

    @Tag("check")
    @Test
    void aPartitionThatGoesSilentDelaysOtherPipelinesOnlyBriefly() {
        start(1);
        int victim = cluster.leaderOf(0);
        int[] healthy = IntStream.range(0, PARTITIONS)
                .filter(partition -> cluster.leaderOf(partition) != victim)
                .toArray();
        beside("get absent");
        List<Sender> bystanders = IntStream.range(0, 4)
                .mapToObj(number -> sender(sets(i -> cluster.keyOf(healthy[i % healthy.length], 20 * number + i))))
                .toList();
        cluster.runMillis(50);
        cluster.pause(victim, 20_000);
        cluster.runMillis(1_500);
        bystanders.forEach(each -> each.requireServedWithin(WAIT_MAX_MILLIS));
    }

    @Test
    void aPartitionWithASlowDiskDelaysOtherPipelinesOnlyBriefly() {
        start(1);
        int victim = cluster.leaderOf(0);
        int[] healthy = IntStream.range(0, PARTITIONS)
                .filter(partition -> cluster.leaderOf(partition) != victim)
                .toArray();
        cluster.syncDelay(victim, 320);
        for (int neighbour = 0; neighbour < NEIGHBOURS; neighbour++) {
            int first = 100 + 20 * neighbour;
            sender(sets(i -> cluster.keyOf(i % PARTITIONS, first + i)));
        }
        cluster.runMillis(3_000);
        Sender bystander = sender(sets(i -> cluster.keyOf(healthy[i % healthy.length], i)));
        cluster.runMillis(500);
        bystander.requireServedWithin(WAIT_MAX_MILLIS);
    }

    @Test
    void aValueThatIsTooLargeForARunDelaysOtherPipelinesOnlyBriefly() {
        start(3);
        proxy.client().ask(TextClient.set("large", 0, "v".repeat(70_000)));
        Sender bystander = beside("get large");
        cluster.runMillis(400);
        bystander.requireServedWithin(WAIT_MAX_MILLIS);
    }

    @Test
    void aKeyThatAFrozenProxyHasLockedDelaysOtherPipelinesOnlyBriefly() {
        start(3);
        SimProxy frozen = new SimProxy(cluster, 2).awaitReady();
        new Sender(frozen, () -> sets(i -> "locked" + i));
        int partition = cluster.partitionOf("locked0");
        int leader = cluster.leaderOf(partition);
        cluster.runUntil(
                () -> cluster.probe(leader).store().stores().get(partition).lockedKeys() > 0, 1_000, "a lock");
        frozen.process.standStill(20_000_000_000L);
        Sender bystander = beside(TextClient.set("locked0", 0, "2"));
        cluster.runMillis(500);
        bystander.requireServedWithin(WAIT_MAX_MILLIS);
    }

    private List<String> popularSets() {
        return sets(_ -> "k" + (int) Math.pow(1_000, random.nextDouble()));
    }

    /** Starts new proxies whose clients set popular keys, and lets them work for a second. */
    private List<Sender> setPopularKeys(int proxyCount, int clientsOfEach) {
        List<SimProxy> proxies = IntStream.range(2, 2 + proxyCount)
                .mapToObj(number -> new SimProxy(cluster, number).awaitReady())
                .toList();
        List<Sender> senders = new ArrayList<>();
        for (int i = 0; i < clientsOfEach * proxyCount; i++) {
            senders.add(new Sender(proxies.get(i / clientsOfEach), this::popularSets));
        }
        cluster.runMillis(1_000);
        return senders;
    }

    @Tag("check")
    @Test
    void noPipelineStarvesIfTwentyProxiesChangePopularKeys() {
        start(3);
        setPopularKeys(20, 2).forEach(each -> each.requireServedWithin(500));
    }

    @Tag("check")
    @Test
    void threeBusyProxiesTakeTurnsAtPopularKeys() {
        Coverage coverage = new Coverage();
        Marks.simulate(new DrawnSizes(1, 0, Map.of(), coverage), () -> {
            start(3);
            setPopularKeys(3, 16).forEach(each -> each.requireServedWithin(500));
        });
        assertThat(coverage.count(Coverage.MARK + "a merged run waits for its turn"))
                .isPositive();
    }

    /** Partitions refuse a run for large values as they do for locked keys, but waiting for a turn would not help. */
    @Tag("check")
    @Test
    void largeValuesInManyPartitionsAreNotTakenForPopularKeys() {
        start(3);
        List<String> pipeline = new ArrayList<>();
        IntStream.range(0, 300).forEach(i -> pipeline.add(TextClient.set("n" + i, 0, "1")));
        for (int partition = 0; partition < 6; partition++) {
            String key = cluster.keyOf(partition, 900);
            proxy.client().ask(TextClient.set(key, 0, "v".repeat(70_000)));
            pipeline.add(150, "get " + key);
        }
        sender(pipeline);
        Sender bystander = sender(sets(i -> "own" + i));
        cluster.runMillis(700);
        bystander.requireServedWithin(WAIT_MAX_MILLIS / 2);
    }

    /** The popular key makes its partition the gate of most runs. */
    @Tag("check")
    @Test
    void aGateThatGoesSilentDelaysOtherPipelinesOnlyBriefly() {
        start(1);
        int victim = cluster.leaderOf(cluster.partitionOf("k1"));
        int[] healthy = IntStream.range(0, PARTITIONS)
                .filter(partition -> cluster.leaderOf(partition) != victim)
                .toArray();
        for (int i = 0; i < 16; i++) {
            new Sender(proxy, this::popularSets);
        }
        setPopularKeys(1, 16);
        cluster.pause(victim, 20_000);
        Sender bystander = sender(sets(i -> cluster.keyOf(healthy[i % healthy.length], 200 + i)));
        cluster.runMillis(1_000);
        bystander.requireServedWithin(WAIT_MAX_MILLIS);
    }
}
