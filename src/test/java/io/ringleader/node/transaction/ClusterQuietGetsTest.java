package io.ringleader.node.transaction;

import static io.ringleader.memcached.BinaryPackets.request;
import static io.ringleader.memcached.BinaryPackets.response;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client of a proxy reads several keys with quiet gets, while transactions give all these keys the same new value. */
class ClusterQuietGetsTest {
    private static final Pattern VALUE = Pattern.compile("<\\d+>");
    private static final int KEYS = 6;

    enum Library {
        BINARY(key -> text(request(0x0d, key)), text(request(0x0a)), text(response(0x0a, 0))),
        META(key -> "mg " + key + " v k q\r\n", "mn\r\n", "MN\r\n");

        final UnaryOperator<String> get;
        final String end;
        final String lastAnswer;

        Library(UnaryOperator<String> get, String end, String lastAnswer) {
            this.get = get;
            this.end = end;
            this.lastAnswer = lastAnswer;
        }
    }

    private final OneThreadCluster cluster =
            OneThreadCluster.forProxies(7, options -> options.partitions = 3).withLatency();
    private final SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
    private final RawClient reader = new RawClient(proxy, "");
    private final TextClient writer = cluster.client(1);
    private final List<String> keys =
            IntStream.range(0, KEYS).mapToObj(i -> cluster.keyOf(i % 3, i / 3)).toList();
    private int version;

    ClusterQuietGetsTest() {
        assertThat(writer.ask(nextTransaction())).isEqualTo("STORED");
        cluster.runMillis(100);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    private String nextTransaction() {
        String value = "<" + ++version + ">";
        return Bank.transaction(
                keys.stream().map(key -> TextClient.set(key, 0, value)).toArray(String[]::new));
    }

    private void keepWriting() {
        writer.send(nextTransaction(), answer -> cluster.world().after(version % 10, this::keepWriting));
    }

    /** Returns the values of all keys. The client pauses behind each get. */
    private List<String> read(Library library, int pauseMillis) {
        int from = reader.text().length();
        for (String key : keys) {
            reader.says(library.get.apply(key));
            if (pauseMillis > 0) {
                cluster.runMillis(pauseMillis);
            }
        }
        reader.says(library.end);
        cluster.runUntil(() -> reader.text().substring(from).endsWith(library.lastAnswer), 5_000, "all is answered");
        return VALUE.matcher(reader.text().substring(from))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private void requireWholeTransactions(Library library, int pauseMillis, int requests) {
        keepWriting();
        for (int i = 0; i < requests; i++) {
            List<String> values = read(library, pauseMillis);
            assertThat(values).hasSize(KEYS).containsOnly(values.get(0));
        }
        assertThat(version).isGreaterThan(20);
    }

    @Tag("check")
    @ParameterizedTest
    @EnumSource
    void aRequestShowsWholeTransactions(Library library) {
        requireWholeTransactions(library, 0, 150);
    }

    @ParameterizedTest
    @EnumSource
    void aRequestInPiecesShowsWholeTransactions(Library library) {
        requireWholeTransactions(library, 40, 3);
    }

    @ParameterizedTest
    @EnumSource
    void aRequestNeedsOneRoundOfReadsWithoutContention(Library library) {
        cluster.world().latency(1_000_000, 1_000_000);
        TextClient client = proxy.client();
        client.ask("version");
        long ofTextGet = cluster.millisOf(() -> client.ask("get " + String.join(" ", keys)));
        assertThat(cluster.millisOf(() -> read(library, 0))).isLessThanOrEqualTo(ofTextGet + 1);
    }

    @Test
    void aStaleItemInARequestHasOneWinner() {
        assertThat(writer.ask("md " + keys.get(2) + " I")).isEqualTo("HD");
        assertThat(read(Library.META, 0)).hasSize(KEYS);
        assertThat(read(Library.META, 0)).hasSize(KEYS);
        assertThat(reader.text()).containsOnlyOnce(" W").containsOnlyOnce(" Z");
    }
}
