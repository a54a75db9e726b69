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
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** A client reads thousands of keys in one request. Only the first and the last key exist, and other clients change them. */
@Tag("check")
@ParameterizedClass
@CsvSource({"1, true", "16, true", "1, false", "16, false"})
class LongGetIsolationTest {
    private static final Pattern VALUE = Pattern.compile("<\\d+>");
    private static final String CHANGED = "a key has changed after a part of the answer was sent";
    private static final int KEYS_OF_ONE_PART = 2_000;
    private static final int KEYS_OF_THREE_PARTS = 10_000;

    private enum Library {
        TEXT(key -> " " + key, "get", "\r\n", "END\r\n"),
        META(key -> "mg " + key + " v q\r\n", "", "mn\r\n", "MN\r\n"),
        BINARY(key -> text(request(0x0d, key)), "", text(request(0x0a)), text(response(0x0a, 0)));

        final Function<List<String>, String> request;
        final String lastAnswer;

        Library(Function<String, String> ofKey, String begin, String end, String lastAnswer) {
            request = keys -> keys.stream().map(ofKey).collect(Collectors.joining("", begin, end));
            this.lastAnswer = lastAnswer;
        }
    }

    private final OneThreadCluster cluster;
    private final Map<Library, RawClient> readers = new EnumMap<>(Library.class);
    private final TextClient writer;
    private final String first;
    private final String last;
    private int version;

    LongGetIsolationTest(int partitions, boolean usesProxy) {
        cluster = OneThreadCluster.forProxies(7, options -> {
                    options.partitions = partitions;
                    options.useDefaults(512 << 20);
                })
                .withLatency();
        SimProxy proxy = usesProxy ? new SimProxy(cluster, 1).awaitReady() : null;
        for (Library library : Library.values()) {
            readers.put(library, usesProxy ? new RawClient(proxy, "") : new RawClient(cluster, 2, ""));
        }
        writer = cluster.client(1);
        first = cluster.keyOf(0, 0);
        last = cluster.keyOf(partitions - 1, 1);
        assertThat(writer.ask(nextTransaction())).isEqualTo("STORED");
        cluster.runMillis(100);
    }

    @AfterEach
    void noBudgetWasExceeded() {
        assertThat(cluster.probe(2).ledger().exceeded()).isEmpty();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    private String nextTransaction() {
        String value = "<" + ++version + ">";
        return Bank.transaction(TextClient.set(first, 0, value), TextClient.set(last, 0, value));
    }

    private void keepSendingTransactions() {
        writer.send(nextTransaction(), answer -> keepSendingTransactions());
    }

    /** A gateway executes such a pipeline as a run, if the keys are in two partitions. */
    private void keepSendingPipelines() {
        for (String key : List.of(first, last, first, last, first)) {
            writer.send(TextClient.set(key, 0, "<" + ++version + ">"), answer -> {});
        }
        writer.send("get " + last, answer -> keepSendingPipelines());
    }

    private List<String> keys(int count, String prefix) {
        Stream<String> absent = IntStream.range(2, count).mapToObj(number -> prefix + number);
        return Stream.of(Stream.of(first), absent, Stream.of(last))
                .flatMap(keys -> keys)
                .toList();
    }

    /** An error ends the answer, except in the binary protocol. */
    private String read(Library library, List<String> keys) {
        RawClient reader = readers.get(library);
        int from = reader.text().length();
        Supplier<String> answer = () -> reader.text().substring(from);
        reader.says(library.request.apply(keys));
        cluster.runUntil(
                () -> answer.get().endsWith(library.lastAnswer)
                        || (answer.get().contains("SERVER_ERROR")
                                && answer.get().endsWith("\r\n")),
                10_000,
                "all is answered");
        return answer.get();
    }

    private static List<String> values(String answer) {
        return VALUE.matcher(answer).results().map(MatchResult::group).toList();
    }

    @Test
    void aRequestOfTwoThousandKeysStartsOverUntilItShowsWholeTransactions() {
        keepSendingTransactions();
        for (Library library : Library.values()) {
            for (int i = 0; i < 3; i++) {
                List<String> values = values(read(library, keys(KEYS_OF_ONE_PART, "absent")));
                assertThat(values).as("%s", library).hasSize(2).containsOnly(values.getFirst());
            }
        }
        assertThat(version).isGreaterThan(5);
    }

    @Test
    void aLongerRequestShowsWholeTransactionsOrFails() {
        keepSendingTransactions();
        for (Library library : Library.values()) {
            String answer = read(library, keys(KEYS_OF_THREE_PARTS, "absent"));
            List<String> values = values(answer);
            assertThat(values)
                    .as("%s", library)
                    .hasSize(answer.contains(CHANGED) ? 1 : 2)
                    .containsOnly(values.getFirst());
        }
    }

    @Test
    void plainWritesAndPipelinesNeverMakeARequestFail() {
        keepSendingPipelines();
        for (Library library : Library.values()) {
            assertThat(values(read(library, keys(KEYS_OF_THREE_PARTS, "absent"))))
                    .as("%s", library)
                    .hasSize(2)
                    .doesNotHaveDuplicates();
        }
        assertThat(readers.values()).noneMatch(reader -> reader.text().contains(CHANGED));
    }

    /** All keys in between have one partition, so the first part neither starts over nor asks the partition of the last key. */
    @Test
    void aTransactionThatHasJustEndedAtAnotherGatewayDoesNotMakeARequestFail() {
        for (Library library : Library.values()) {
            String value = "<" + ++version + ">";
            assertThat(writer.ask(Bank.transaction(TextClient.set(last, 0, value))))
                    .isEqualTo("STORED");
            assertThat(values(read(library, keys(KEYS_OF_THREE_PARTS, "{absent}"))))
                    .as("%s", library)
                    .containsExactly("<1>", value);
        }
    }

    @Test
    void theNextRequestDoesNotContinueALongRequest() {
        read(Library.META, keys(KEYS_OF_THREE_PARTS, "absent"));
        assertThat(writer.ask(nextTransaction())).isEqualTo("STORED");

        assertThat(values(read(Library.META, List.of(first, last)))).containsExactly("<2>", "<2>");
    }
}
