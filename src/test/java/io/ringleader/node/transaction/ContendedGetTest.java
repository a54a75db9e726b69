package io.ringleader.node.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One client keeps changing two keys by transactions, and another client keeps reading both keys. */
class ContendedGetTest {
    private static final int TRANSACTIONS = 150;

    private List<String> keys;
    private int transactions;

    @Tag("check")
    @ParameterizedTest
    @CsvSource({"3, 1, 0", "3, 2, 0", "3, 3, 2", "1, 2, 2"})
    void aGetTakesAboutTwoTransactionsAtMost(int replicas, int nodeOfReader, long syncMillis) {
        OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.replicas = replicas)
                .withLatency();
        cluster.runUntil(() -> !cluster.ledBy(2).isEmpty() && !cluster.ledBy(3).isEmpty(), 20_000, "leaders spread");
        cluster.nodes().forEach(node -> cluster.syncDelay(node, syncMillis));
        keys = Stream.of(2, 3)
                .map(node -> cluster.keyOf(cluster.ledBy(node).get(0), 0))
                .toList();
        keepWriting(cluster.client(1));
        cluster.runUntil(() -> transactions > 0, 5_000, "the keys exist");
        TextClient reader = cluster.client(nodeOfReader);
        int gets = 0;
        for (; transactions < TRANSACTIONS; gets++) {
            List<TextClient.Item> items = TextClient.items(reader.ask("get " + String.join(" ", keys)));
            assertThat(items.get(0).value()).isEqualTo(items.get(1).value());
        }
        assertThat(gets).isGreaterThan(TRANSACTIONS / 2);
    }

    /** The get also has a key that never changes, so it ends only during a pause of transactions. */
    @Tag("check")
    @Test
    void thePausesOfAGetDoNotLengthenEachOther() {
        OneThreadCluster cluster = OneThreadCluster.running(1).withLatency();
        keys = List.of(cluster.keyOf(0, 0), cluster.keyOf(1, 0));
        keepWriting(cluster.client(1));
        keepReading(cluster.client(2), "get " + String.join(" ", keys) + " unchanged");
        for (int i = 0; i < 60; i++) {
            int before = transactions;
            cluster.runMillis(120);
            assertThat(transactions).isGreaterThan(before);
        }
    }

    private static void keepReading(TextClient client, String get) {
        client.send(get, answer -> {
            assertThat(answer).endsWith("END");
            keepReading(client, get);
        });
    }

    private void keepWriting(TextClient client) {
        String sets = keys.stream()
                .map(key -> TextClient.set(key, 0, "v" + transactions) + "\r\n")
                .collect(Collectors.joining());
        client.send(TextClient.transaction(sets), answer -> {
            assertThat(answer).isEqualTo("STORED");
            transactions++;
            keepWriting(client);
        });
    }
}
