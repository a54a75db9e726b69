package io.ringleader.memcached;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/**
 * Checks that the calls of the reader depend only on the bytes. It must not matter how the bytes are split, or when the
 * handler is ready.
 */
class TextProtocolFragmentationTest {
    private static final ProtocolLimits LIMITS = TextProtocolTest.LIMITS;

    @Property(tries = 2000)
    void randomPiecesGiveTheSameCalls(@ForAll("sessions") String session, @ForAll long seed, @ForAll boolean patient) {
        byte[] input = Wire.bytes(session);
        Random random = new Random(seed);
        int pieceBytesMax = 1 + random.nextInt(40);
        int refusalPercent = random.nextInt(90);
        RecordingHandler handler = new RecordingHandler(() -> random.nextInt(100) >= refusalPercent);
        new Wire(LIMITS, handler, patient).feedInPieces(input, () -> random.nextInt(pieceBytesMax + 1));

        RecordingHandler whole = new RecordingHandler();
        new Wire(LIMITS, whole, false).feed(input, 0, input.length);
        assertThat(handler.calls).isEqualTo(whole.calls);
        assertThat(handler.begins).isEqualTo(whole.begins);
    }

    @Provide
    Arbitrary<String> sessions() {
        return Arbitraries.frequencyOf(
                        Tuple.of(3, Arbitraries.of(fromTheTable())),
                        Tuple.of(2, storage()),
                        Tuple.of(2, meta()),
                        Tuple.of(1, longGets()))
                .list()
                .ofMinSize(1)
                .ofMaxSize(12)
                .map(parts -> String.join("", parts));
    }

    /**
     * Leaves out lines that close the connection or consume everything after them. Otherwise most sessions would be
     * short.
     */
    private static List<String> fromTheTable() {
        return TextProtocolTest.inputs().stream()
                .filter(input ->
                        !input.startsWith("quit") && !input.contains(" HTTP/") && !input.contains(" 2147483645"))
                .filter(input -> input.length() < 600)
                .toList();
    }

    private static Arbitrary<String> storage() {
        Arbitrary<String> verb = Arbitraries.of("set", "add", "append", "cas");
        Arbitrary<String> value = Arbitraries.strings().withChars("\r\n ab\0").ofMaxLength(60);
        Arbitrary<Integer> error = Arbitraries.frequency(Tuple.of(8, 0), Tuple.of(1, -1), Tuple.of(1, 2));
        Arbitrary<String> tail = Arbitraries.of("", " noreply", " 1", " 1 noreply", "  ");
        return net.jqwik.api.Combinators.combine(verb, value, error, tail)
                .as((word, data, off, end) ->
                        word + " key 1 2 " + Math.max(0, data.length() + off) + end + "\r\n" + data + "\r\n");
    }

    /** Valid and invalid meta commands, with and without a value. */
    private static Arbitrary<String> meta() {
        Arbitrary<String> flags =
                Arbitraries.of(MetaTest.FLAGS).list().ofMaxSize(6).map(all -> String.join(" ", all));
        Arbitrary<String> key = Arbitraries.of("a", "YQ==", "k".repeat(250), "k".repeat(251));
        Arbitrary<String> value = Arbitraries.strings().withChars("\r\n ab\0").ofMaxLength(30);
        return net.jqwik.api.Combinators.combine(
                        Arbitraries.of("mg", "ms", "md", "ma", "me", "mn"), key, flags, value, Arbitraries.of("", "1"))
                .as((word, name, words, data, surplus) -> word.equals("ms")
                        ? "ms " + name + " " + data.length() + " " + words + "\r\n" + data + surplus + "\r\n"
                        : word + " " + name + " " + words + "\r\n");
    }

    private static Arbitrary<String> longGets() {
        Arbitrary<String> key =
                Arbitraries.strings().withCharRange('a', 'z').ofMinLength(1).ofMaxLength(250);
        return net.jqwik.api.Combinators.combine(
                        Arbitraries.of("get ", "gets ", "gat 1 "),
                        key.list().ofMinSize(1).ofMaxSize(7),
                        Arbitraries.of(" ", "  "))
                .as((word, keys, gap) -> word + String.join(gap, keys) + "\n");
    }
}
