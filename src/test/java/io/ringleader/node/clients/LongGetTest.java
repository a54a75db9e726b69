package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gets whose lines have more than 1 MiB, at a node with the limits of a real heap. */
class LongGetTest {
    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
        options.nodes = 1;
        options.replicas = 1;
        options.useDefaults(512 << 20);
    });

    private static String key(int number) {
        return "k".repeat(65) + (1_000_000 + number);
    }

    private static String get(int keys) {
        return IntStream.range(0, keys).mapToObj(LongGetTest::key).collect(Collectors.joining(" ", "gets ", ""));
    }

    @AfterEach
    void allMemoryIsFreeAgain() {
        cluster.runMillis(100);
        assertThat(cluster.probe(1).ledger().exceeded()).isEmpty();
        assertThat(cluster.probe(1).ledger().held()).isEmpty();
    }

    @Tag("check")
    @Test
    void aGetOfAHundredThousandKeysFindsItsValuesInOrder() {
        IntStream.of(0, 50_000, 99_999).forEach(number -> cluster.set(1, key(number), "v" + number));

        assertThat(TextClient.items(cluster.client(1).ask(get(100_000))))
                .extracting(TextClient.Item::value)
                .containsExactly("v0", "v50000", "v99999");
    }

    @Tag("check")
    @Test
    void aLineAboveTheLimitGetsAnErrorWithTheLimitAndTheConnectionGoesOn() {
        TextClient client = cluster.client(1);

        assertThat(client.ask(get(300_000))).matches("CLIENT_ERROR the line of a get may have up to \\d{7,8} bytes.*");
        assertThat(client.ask("get a")).isEqualTo("END");
    }

    @Test
    void aClientThatFreezesInItsLineLosesItsMemoryToTheNextGet() {
        TextClient frozen = cluster.client(1);
        frozen.sendOnly(get(20_000));
        cluster.runMillis(10_000);
        assertThat(frozen.isClosed()).isFalse();

        assertThat(cluster.client(1).ask(get(20_000))).isEqualTo("END");
        assertThat(frozen.isClosed()).isTrue();
    }
}
