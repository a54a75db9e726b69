package io.ringleader.node;

import static io.ringleader.node.OneThreadCluster.onePartition;
import static io.ringleader.node.OneThreadCluster.setKeys;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the promises to clients in a simulated cluster without faults. */
class ClusterTest {
    private static final String OK = "STORED";

    private static String keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "key" + i).collect(Collectors.joining(" "));
    }

    @Test
    void aSetAtOneNodeIsReadAtEveryOther() {
        OneThreadCluster cluster = OneThreadCluster.running(1);
        for (int writer : cluster.nodes()) {
            for (int i = 0; i < 10; i++) {
                String key = "from" + writer + "." + i;
                cluster.set(writer, key, "value" + i);
                for (int reader : cluster.nodes()) {
                    assertThat(cluster.client(reader).value(key)).isEqualTo("value" + i);
                }
            }
        }
        cluster.awaitEqualReplicas();
        cluster.requireNothingLeftBehind();
    }

    @Test
    void aReadIsServedByTheNodeWhoseClientAsksWhoeverLeads() {
        OneThreadCluster cluster = onePartition(1);
        cluster.set(1, "k", "v");
        for (int node : cluster.nodes()) {
            TextClient client = cluster.client(node);
            String served = cluster.leaderOf(0) == node ? "0:read_batches_leading" : "0:read_batches_following";
            long before = Long.parseLong(cluster.stats(node, "stats raft").get(served));
            for (int i = 0; i < 5; i++) {
                assertThat(client.value("k")).isEqualTo("v");
            }
            assertThat(cluster.stats(node, "stats raft")).containsEntry(served, "" + (before + 5));
        }
    }

    @Test
    void casIdsStayUniqueAfterARestart() {
        OneThreadCluster cluster = OneThreadCluster.running(4, options -> options.snapshotLogBytes = 2 << 10);
        List<String> keys =
                IntStream.range(0, 4).mapToObj(i -> cluster.keyOf(i, 0)).toList();
        Set<Long> ids = new HashSet<>();
        for (int round = 0; round < 40; round++) {
            if (round == 30) {
                cluster.nodes().forEach(cluster::crash);
                cluster.start().awaitLeaders();
            }
            TextClient client = cluster.client(1 + round % 3);
            for (String key : keys) {
                assertThat(client.ask(TextClient.set(key, 0, "v".repeat(200)))).isEqualTo(OK);
                assertThat(ids.add(casOf(client, key))).as("a new id").isTrue();
            }
            String other = keys.get(1) + " 0 0 1 " + casOf(client, keys.get(0)) + "\r\n1";
            assertThat(client.ask("cas " + other)).isEqualTo("EXISTS");
        }
        assertThat(cluster.client(1).ask("stats raft")).doesNotContain("0:snapshot_index 0\r\n");
    }

    private static long casOf(TextClient client, String key) {
        return Long.parseLong(
                client.ask("gets " + key).lines().findFirst().orElseThrow().split(" ")[4]);
    }

    @Test
    void aDelayedFlushHidesOnlyOlderItems() {
        OneThreadCluster cluster = OneThreadCluster.running(8);
        TextClient client = cluster.client(1);
        setKeys(client, 20, i -> "old");
        assertThat(client.ask("flush_all 3")).isEqualTo("OK");
        cluster.runMillis(2_000);
        assertThat(cluster.client(2).value("key3")).isEqualTo("old");
        cluster.runMillis(1_500);
        for (int i = 0; i < 20; i++) {
            assertThat(cluster.client(3).value("key" + i)).isNull();
        }
        assertThat(client.ask(TextClient.set("key1", 0, "new"))).isEqualTo(OK);
        cluster.runMillis(5_000);
        assertThat(client.value("key1")).isEqualTo("new");
        cluster.awaitEqualReplicas();
    }

    @Test
    void manyLargeValuesAreAnsweredCompletelyInParts() {
        // 80 values of 15 KiB. An answer of a leader has room for 32 KiB, and a connection for 256 KiB.
        OneThreadCluster cluster = OneThreadCluster.running(9);
        TextClient client = cluster.client(1);
        StringBuilder expected = new StringBuilder();
        for (int i = 0; i < 80; i++) {
            String value = Character.toString('a' + i % 26).repeat(15 << 10);
            assertThat(client.ask(TextClient.set("key" + i, 0, value))).isEqualTo(OK);
            expected.append("VALUE key" + i + " 0 " + value.length() + "\r\n" + value + "\r\n");
        }
        for (int node : cluster.nodes()) {
            String answer = cluster.client(node).ask("get " + keys(80));
            assertThat(answer.equals(expected + "END")).as("node " + node).isTrue();
        }
        cluster.requireNothingLeftBehind();
    }

    @Test
    void largeValuesAreAnsweredInFramesWithinTheLimit() {
        OneThreadCluster cluster = OneThreadCluster.running(10, options -> {
            options.partitions = 1;
            options.itemMaxBytes = 256 << 10;
            options.batchMaxBytes = 512 << 10;
            options.frameMaxBytes = 1 << 20;
            options.connectionOutputMaxBytes = 1 << 20;
        });
        TextClient client = cluster.client(1);
        String value = "v".repeat(256 << 10);
        setKeys(client, 16, i -> value);
        for (int node : cluster.nodes()) {
            String answer = cluster.client(node).ask("gat 0 " + keys(16));
            assertThat(answer.split("VALUE ", -1)).as("node " + node).hasSize(17);
        }
    }

    @Tag("check")
    @Test
    void aBurstIsSplitIntoFramesOfLimitedLength() {
        OneThreadCluster cluster = OneThreadCluster.running(11, options -> {
            options.partitions = 16;
            options.batchMaxBytes = 17 << 10;
            options.frameMaxBytes = 68 << 10;
        });
        List<String> answers = new ArrayList<>();
        for (int node : cluster.nodes()) {
            TextClient client = cluster.client(node);
            for (int i = 0; i < 200; i++) {
                int bytes = i % 3 == 0 ? 100 : 16 << 10;
                client.send(TextClient.set("key" + i, 0, "x".repeat(bytes)), answers::add);
            }
        }
        cluster.runUntil(() -> answers.size() == 600, 10_000, "all is answered");
        assertThat(answers).containsOnly(OK);
    }

    @Test
    void aHalfClosedClientReceivesItsAnswers() {
        OneThreadCluster cluster = OneThreadCluster.running(13);
        TextClient client = cluster.client(1);
        for (int i = 0; i < 1_500; i++) {
            client.sendOnly("set key" + i + " 0 0 1\r\n1\r\nget key" + i + "\r\n");
        }
        cluster.runMillis(2);
        client.endOutput();
        cluster.runUntil(client::isClosed, 20_000, "the connection is closed");
        assertThat(client.unasked()).hasSize(3_000);
        cluster.requireNothingLeftBehind();
    }
}
