package io.ringleader.memcached;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Checks that random bytes never make the reader throw, exceed its limits or hang. ({@link Wire} and
 * {@link RecordingHandler} check each step.)
 */
class TextProtocolFuzzTest {
    private static final ProtocolLimits LIMITS = new ProtocolLimits(5, 20, 60, 120, 2);

    @Property(tries = 3000)
    void arbitraryBytesAreSurvived(@ForAll byte[] input, @ForAll long seed) {
        survive(input, seed);
    }

    @Property(tries = 5000)
    void bytesThatLookLikeTheProtocolAreSurvived(@ForAll("soups") String input, @ForAll long seed) {
        survive(Wire.bytes(input), seed);
    }

    @Property(tries = 5000)
    void mutatedSessionsAreSurvived(@ForAll("sessions") String session, @ForAll long seed) {
        survive(mutated(Wire.bytes(session), new Random(seed)), seed);
    }

    /**
     * After any line, the reader must read the next line as a command. The only exceptions are a line that closes the
     * connection, and a line that is followed by a value.
     */
    @Property(tries = 3000)
    void theNextLineIsReadAfterAnyLine(@ForAll("soups") String soup) {
        String line = soup.replace("\n", "");
        RecordingHandler handler = new RecordingHandler();
        Wire wire = new Wire(TextProtocolTest.LIMITS, handler, false);
        wire.feed(line + "\nversion\r\n" + "v".repeat(2000) + "\r\n\r\nversion\r\n");
        boolean over = handler.calls.contains("close") || handler.calls.contains("quit");
        boolean swallowing = wire.needed() > 0 || handler.calls.contains("SERVER_ERROR object too large for cache");
        // A value of this length is longer than the rest of the input. So the reader believes that the rest of the
        // input belongs to this value.
        swallowing |= line.matches("(?s).*[0-9]{4}.*");
        boolean silent = line.contains("noreply");
        assertThat(over || swallowing || silent || handler.calls.getLast().equals("version"))
                .as("after '%s' came %s", line, handler.calls)
                .isTrue();
    }

    @Property(tries = 500)
    void aGetThatIsTooLongForTheInputIsReadLikeAnyOtherGet(@ForAll long seed) {
        Random random = new Random(seed);
        StringBuilder line = new StringBuilder(random.nextBoolean() ? "get" : "gets");
        while (line.length() <= LIMITS.getLineMaxBytes()) {
            line.append(' ').append("ab\rde\r", 0, random.nextInt(random.nextInt(20) == 0 ? 7 : 6));
        }
        String input = line + (random.nextBoolean() ? "\r" : "") + "\nversion\r\n";
        RecordingHandler usual = new RecordingHandler();
        new Wire(new ProtocolLimits(5, 20, 60, 1_000, 2), usual, false).feed(input);
        RecordingHandler roomy = new RecordingHandler() {
            @Override
            public long beginLongGet() {
                return 1_000;
            }
        };
        new Wire(LIMITS, roomy, random.nextBoolean()).feedInPieces(Wire.bytes(input), () -> 1 + random.nextInt(30));

        assertThat(roomy.calls).isEqualTo(usual.calls);
        assertThat(roomy.begins).isEqualTo(usual.begins);
    }

    private static void survive(byte[] input, long seed) {
        Random random = new Random(seed);
        RecordingHandler handler = new RecordingHandler(() -> random.nextInt(4) > 0);
        Wire wire = new Wire(LIMITS, handler, random.nextBoolean());
        wire.feedInPieces(input, () -> 1 + random.nextInt(30));
    }

    private static byte[] mutated(byte[] session, Random random) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte b : session) {
            switch (random.nextInt(60)) {
                case 0 -> {}
                case 1 -> out.write(random.nextInt(256));
                case 2 -> {
                    out.write(b);
                    out.write(b);
                }
                case 3 -> out.write(b ^ 1 << random.nextInt(8));
                default -> out.write(b);
            }
        }
        return out.toByteArray();
    }

    @Provide
    Arbitrary<String> sessions() {
        return Arbitraries.of(TextProtocolTest.inputs())
                .filter(input -> input.length() < 400)
                .list()
                .ofMinSize(1)
                .ofMaxSize(10)
                .map(parts -> String.join("", parts));
    }

    @Provide
    Arbitrary<String> soups() {
        return Arbitraries.of(List.of(
                        "mg",
                        "ms",
                        "md",
                        "ma",
                        "me",
                        "mn",
                        "b",
                        "v",
                        "q",
                        "O1",
                        "T",
                        "MA",
                        "YQ==",
                        "get",
                        "gets",
                        "gat",
                        "set",
                        "cas",
                        "append",
                        "incr",
                        "touch",
                        "delete",
                        "flush_all",
                        "verbosity",
                        "stats",
                        "quit",
                        "version",
                        "noreply",
                        "HTTP/1",
                        "a",
                        "key",
                        "toolongkey",
                        "0",
                        "1",
                        "2",
                        "-1",
                        "+3",
                        "20",
                        "21",
                        "4294967296",
                        "99999999999999999999",
                        " ",
                        " ",
                        " ",
                        " ",
                        "  ",
                        "\t",
                        "\0",
                        "\r",
                        "\n",
                        "\r\n",
                        "\r\n",
                        "\r\n",
                        "\u00ff"))
                .list()
                .ofMaxSize(60)
                .map(parts -> String.join("", parts));
    }
}
