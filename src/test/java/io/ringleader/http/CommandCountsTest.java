package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.Schema;
import io.ringleader.gateway.DurationHistogram.Histogram;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.status.NodeFacts;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status page and the metrics count the commands of clients as {@code stats} does, however the commands travel. */
class CommandCountsTest {
    private static final String COUNT = "ringleader_command_duration_seconds_count{kind=\"%s\"}";

    private static final List<String> PIPELINE = IntStream.range(0, 20)
            .mapToObj(i -> i % 5 == 4 ? TextClient.set("k" + i, 0, "v") : "get k" + i)
            .toList();

    private static final List<List<String>> REQUESTS = List.of(
            List.of(TextClient.set("n", 0, "1")),
            List.of("get n"),
            PIPELINE,
            List.of("get a b c d e f n"),
            List.of("mg n v", "ms m 1\r\nv"),
            List.of("mg new N30", "mg new N30"),
            List.of("begin", TextClient.set("a", 0, "v"), "rollback"),
            List.of("incr n 1", "decr n 1", "touch n 0", "delete m"),
            List.of("gat 0 a b n"),
            List.of(TextClient.transaction("incr n 1\r\ndelete k4")),
            List.of(TextClient.transaction("wait 500\r\nchanged flag 0")),
            List.of("begin", "get n", TextClient.set("a", 0, "v"), TextClient.set("b", 0, "v"), "commit"),
            List.of("flush_all"));

    private static HttpCluster cluster(int partitions) {
        return new HttpCluster(1, options -> {
            options.partitions = partitions;
            options.settings = options.settings.with(Schema.ALLOW_PROXIES, true);
        });
    }

    @ParameterizedTest
    @CsvSource({"1, true", "16, true", "1, false", "16, false"})
    void eachKindOfRequestCountsAsInStats(int partitions, boolean usesProxy) throws InterruptedException {
        HttpCluster cluster = cluster(partitions);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        TextClient client = usesProxy ? proxy.client() : cluster.client(1);
        long gats = 0; // stats counts each key of a gat as a get and as a touch. It is one write
        for (List<String> request : REQUESTS) {
            cluster.askAll(client, request);
            cluster.runMillis(200);
            gats += request.getFirst().startsWith("gat") ? 3 : 0;

            String stats = client.ask("stats");
            long reads = sum(stats, "cmd_get") - gats;
            long writes = sum(stats, "cmd_(set|touch|flush)|(incr|decr|delete)_(hits|misses)");
            assertThat(List.of(
                            total(cluster, NodeFacts::reads)
                                    + total(cluster, facts -> facts.links().reads()),
                            total(cluster, NodeFacts::writes)
                                    + total(cluster, facts -> facts.links().writes())))
                    .as("the page after " + request)
                    .containsExactly(reads, writes);
            assertThat(usesProxy ? ProxySiteTest.metrics(cluster, proxy) : cluster.get(1, "/metrics", 200))
                    .as("the metrics after " + request)
                    .containsPattern(count("read", reads))
                    .containsPattern(count("write", writes));
        }
    }

    @Test
    void eachCommandOfAPipelineHasADuration() {
        HttpCluster cluster = cluster(16);
        cluster.askAll(cluster.client(1), PIPELINE);
        assertThat(cluster.facts(1).writes().counts().getFirst())
                .as("writes that took at most 0.1 ms")
                .isZero();
    }

    @Test
    void aWaitThatTheClientWantsIsNoLatency() {
        HttpCluster cluster = cluster(1);
        cluster.askAll(cluster.client(1), List.of(TextClient.transaction("wait 2000\r\nchanged flag 0"), "get a"));
        NodeFacts facts = cluster.facts(1);
        assertThat(List.of(facts.reads(), facts.writes()))
                .allMatch(durations -> durations.total() == 1 && durations.sumSeconds() < 0.1);
    }

    @ParameterizedTest
    @CsvSource({"1", "16"})
    void theWritesOfATransactionTakeAsLongAsItsCommit(int partitions) {
        HttpCluster cluster = cluster(partitions);
        TextClient client = cluster.client(1);
        cluster.askAll(client, List.of("begin", TextClient.set("a", 0, "v"), TextClient.set("b", 0, "v")));
        cluster.runMillis(500);
        cluster.nodes().forEach(node -> cluster.stallLoop(node, "log", 200));
        long commitMillis = cluster.millisOf(() -> client.ask("commit"));

        Histogram writes = cluster.facts(1).writes();
        assertThat(writes.total()).isEqualTo(2);
        assertThat(writes.sumSeconds() / 2).isBetween(0.15, (commitMillis + 1) / 1e3);
    }

    @Test
    void theWritesOfAnAbandonedTransactionAreCounted() {
        HttpCluster cluster = cluster(1);
        TextClient client = cluster.client(1);
        cluster.askAll(client, List.of("begin", TextClient.set("a", 0, "v")));
        client.close();
        cluster.runMillis(100);
        assertThat(cluster.facts(1).writes().total()).isEqualTo(1);
    }

    @Test
    void aClientThatReadsSlowlyCausesNoLatency() {
        HttpCluster cluster = cluster(1);
        cluster.set(1, "a", "v".repeat(16_000));
        TextClient client = cluster.client(1);
        client.ask("version");
        client.setReading(false);
        IntStream.range(0, 100).forEach(_ -> client.send("get a", _ -> {}));
        cluster.runMillis(1_000);
        assertThat(cluster.facts(1).reads().total()).as("written replies").isLessThan(100);
        client.setReading(true);
        cluster.runUntil(() -> client.waiting() == 0, 1_000, "all gets are answered");

        Histogram reads = cluster.facts(1).reads();
        assertThat(reads.total()).isEqualTo(100);
        assertThat(reads.counts().subList(12, 17)).as("reads over 500 ms").containsOnly(0L);
    }

    private static String count(String kind, long count) {
        return Pattern.quote(COUNT.formatted(kind)) + " " + count + "\\n";
    }

    private static long total(HttpCluster cluster, Function<NodeFacts, Histogram> durations) {
        return cluster.nodes().stream()
                .mapToLong(node -> durations.apply(cluster.facts(node)).total())
                .sum();
    }

    private static long sum(String stats, String names) {
        Matcher lines = Pattern.compile("STAT (?:" + names + ") (?<count>\\d+)").matcher(stats);
        return lines.results()
                .mapToLong(line -> Long.parseLong(line.group("count")))
                .sum();
    }
}
