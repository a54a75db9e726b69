package io.ringleader.memcached;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionTextTest {
    private static final long NOW_MILLIS = 1_700_000_000_500L;

    private final TransactionText text = new TransactionText(ProtocolLimits.ofItemMaxBytes(100));
    /** The keys that were read, in their order. An exclamation mark follows the name of the transaction. */
    private final List<String> keys = new ArrayList<>();

    private final ByteWriter parts = new ByteWriter();

    private static final String WRONG_LENGTH = "transaction line 1: bad data chunk, the value does not have 1 bytes";

    private String read(String value) {
        keys.clear();
        parts.clear();
        byte[] bytes = ("before" + value + "behind").getBytes(ISO_8859_1);
        return text.read(bytes, 6, value.length(), NOW_MILLIS, (buffer, keyOffset, keyLength, part, isName) -> {
                    keys.add(new String(buffer, keyOffset, keyLength, ISO_8859_1) + (isName ? "!" : ""));
                    part.writeTo(parts);
                })
                .orElse("");
    }

    private static Part part(String key) {
        return new Part().begin(key.getBytes(ISO_8859_1), 0, key.length());
    }

    private static byte[] written(Part... parts) {
        ByteWriter out = new ByteWriter();
        for (Part part : parts) {
            part.writeTo(out);
        }
        return out.toByteArray();
    }

    @Test
    void aWaitMayStandInAnyLineAndBelongsToOneTransaction() {
        assertThat(read("delete a\r\nwait 60000")).isEmpty();
        assertThat(text.waiting().orElseThrow().millis()).isEqualTo(60_000);
        assertThat(read("delete a")).isEmpty();
        assertThat(text.waiting()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "wait 60001;delete a | 1: send wait <milliseconds>, from 0 to 60000",
                "wait -1;delete a | 1: send wait <milliseconds>, from 0 to 60000",
                "wait 18446744073709551615;delete a | 1: send wait <milliseconds>, from 0 to 60000",
                "wait 5s;delete a | 1: send wait <milliseconds>, from 0 to 60000",
                "wait;delete a | 1: send wait <milliseconds>, from 0 to 60000",
                "wait 1;wait 1 | 2: it has a wait already",
                "wait 1 | 1: wait needs another command, such as add or changed",
                "changed a | 1: send changed <key> <cas id>, with 0 for a missing key",
                "changed a 0;changed b 0 | 2: changed allows no other command but wait",
                "changed a 0;delete b | 2: changed allows no other command but wait",
                "once n 9;changed a 0 | 2: changed allows no other command but wait"
            })
    void aWrongWaitIsExplained(String lines, String error) {
        assertThat(read(lines.replace(";", "\r\n"))).isEqualTo("transaction line " + error);
    }

    @Test
    void aByteOrderMarkAtTheBeginningIsLeftOut() {
        assertThat(read("\u00ef\u00bb\u00bfdelete a\r\n")).isEmpty();
        assertThat(keys).containsExactly("a");
    }

    /** The transaction begins with as many byte order marks as fit into 1 MiB. */
    @Test
    void manyByteOrderMarksDoNotOverflowTheStack() {
        assertThat(read("\u00ef\u00bb\u00bf".repeat(349_000) + "delete a\r\n")).isEmpty();
        assertThat(keys).containsExactly("a");
    }

    @Test
    void blankLinesAtTheEndAreLeftOut() {
        assertThat(read("delete a\r\n\r\n  \r\n")).isEmpty();
        assertThat(read("delete a\r\n\r\ndelete b\r\n")).startsWith("transaction line 2: ");
    }

    @Test
    void aCharacterThatCannotBeSeenIsNamed() {
        assertThat(read("set a 0 0 1\rx\r\n")).endsWith("(byte 12 of the line is no printable ASCII character)");
        assertThat(read("delete a\r\nset b\u00c2\u00a00 0 1\r\nx\r\n"))
                .isEqualTo(
                        "transaction line 2: bad command line format (byte 6 of the line is no printable ASCII character)");
        assertThat(read("\u00ff\u00fed\0e\0l\0")).endsWith("(byte 1 of the line is no printable ASCII character)");
    }

    @Test
    void aNameThatWouldExpireAtOnceIsRefusedWithTheReason() {
        assertThat(read("delete a\r\nonce n -1"))
                .isEqualTo("transaction line 2: the name would expire at once, because -1 is negative; send seconds"
                        + " below 1000000000 or a later Unix time; this request changed nothing, but an earlier request"
                        + " with this name may have taken effect");
        assertThat(keys).isEmpty();
        for (long date : List.of(1_000_000_000L, 1_700_000_000L)) {
            assertThat(read("once n " + date)).contains("the Unix time " + date + " has passed (now is 1700000000)");
        }
    }

    @Test
    void aNameThatLastsIsAccepted() {
        for (long exptime : List.of(0L, 1L, 2_592_001L, 999_999_999L, 1_700_000_001L, 2_147_483_647L)) {
            assertThat(read("once n " + exptime)).isEmpty();
        }
    }

    @Test
    void eachCommandBecomesAPart() {
        assertThat(read("once t:1 60\r\nset a 7 100 2\r\nxy\r\nadd b 0 0 0\r\n\r\nreplace c 0 -1 1\r\nz\r\n"
                        + "cas d 0 0 1 99\r\n1\r\ndelete e\r\ncheck f 12\r\ncheck g 0\r\n"))
                .isEmpty();
        assertThat(keys).containsExactly("t:1!", "a", "b", "c", "d", "e", "f", "g");
        byte[] value = {'x', 'y', 'z', '1'};
        assertThat(parts.toByteArray())
                .isEqualTo(written(
                        part("t:1").once(60),
                        part("a").store(7, 100, value, 0, 2),
                        part("b").store(0, 0, value, 0, 0).absent(),
                        part("c").store(0, -1, value, 2, 1).present(),
                        part("d").store(0, 0, value, 3, 1).cas(99),
                        part("e").remove(),
                        part("f").cas(12),
                        part("g").absent()));
    }

    @Test
    void aValueMayContainLineEnds() {
        assertThat(read("set a 0 0 8\r\nx\r\ny\r\nz\n\r\nset b 0 0 1\r\n1\r\n")).isEmpty();
        assertThat(keys).containsExactly("a", "b");
    }

    @Test
    void linesMayEndInLineFeedsAlone() {
        assertThat(read("set a 0 0 3\nx\ny\nadd b 0 0 0\n\ncheck c 0\nset d 0 0 1\n1"))
                .isEmpty();
        assertThat(keys).containsExactly("a", "b", "c", "d");
        byte[] value = {'x', '\n', 'y', '1'};
        assertThat(parts.toByteArray())
                .isEqualTo(written(
                        part("a").store(0, 0, value, 0, 3),
                        part("b").store(0, 0, value, 0, 0).absent(),
                        part("c").absent(),
                        part("d").store(0, 0, value, 3, 1)));
    }

    /** The client counts the carriage return as a part of the value. */
    @Test
    void aLengthThatIncludesACarriageReturnIsRefused() {
        assertThat(read("set a 0 0 1\r\n\r\n")).isEqualTo(WRONG_LENGTH);
        assertThat(read("set a 0 0 1\n\r\n")).isEqualTo(WRONG_LENGTH);
    }

    @Test
    void theLastLineEndMayBeMissing() {
        assertThat(read("delete a\r\nset b 0 0 1\r\nx")).isEmpty();
        assertThat(keys).containsExactly("a", "b");
        assertThat(read("delete a")).isEmpty();
    }

    @Test
    void aMistakeIsNamedWithItsLine() {
        assertThat(read("")).isEqualTo("transaction line 1: bad command line format");
        assertThat(read("set a 0 0 1\r\nx\r\nget a\r\n")).isEqualTo("transaction line 2: cannot be in a transaction");
        for (String command : List.of("gat 1 a", "ma a", "flush_all", "mg a v", "md a", "begin", "nonsense")) {
            assertThat(read(command + "\r\n")).as(command).isEqualTo("transaction line 1: cannot be in a transaction");
        }
        assertThat(read("incr a -1\r\n")).isEqualTo("transaction line 1: invalid numeric delta argument");
        assertThat(read("ms a 1\r\nx\r\n")).isEqualTo("transaction line 1: cannot be in a transaction");
        assertThat(read("set a 0 0 x\r\n")).isEqualTo("transaction line 1: bad command line format");
        assertThat(read("set a 0 0 1\r\n")).isEqualTo(WRONG_LENGTH);
        assertThat(read("set a 0 0 1\r\nxy\r\n")).isEqualTo(WRONG_LENGTH);
        assertThat(read("check a\r\n")).isEqualTo("transaction line 1: bad command line format");
        assertThat(read("once a x\r\n")).isEqualTo("transaction line 1: bad command line format");
        assertThat(read("check " + "k".repeat(251) + " 1\r\n"))
                .isEqualTo("transaction line 1: bad command line format");
        for (String twice : List.of(
                "delete a\nincr a 1",
                "check a 1\ncheck a 1",
                "once a 1\ncheck a 0",
                "check a 0\nonce a 1",
                "once a 1\ndelete a",
                "delete a\nonce a 1")) {
            assertThat(read(twice)).as(twice).isEqualTo("transaction line 2: the key was there before");
        }
        assertThat(read("once a 1\r\nonce b 1\r\n")).isEqualTo("transaction line 2: it has a name already");
    }

    @Test
    void thereIsALimitForKeys() {
        StringBuilder value = new StringBuilder();
        for (int i = 0; i < TransactionText.KEYS_MAX; i++) {
            value.append("delete k").append(i).append("\r\n");
        }
        assertThat(read(value.toString())).isEmpty();
        assertThat(read(value + "delete more\r\n")).isEqualTo("transaction line 1025: more than 1024 keys");
    }

    @Test
    void anyTextIsReadOrRefused() {
        Random random = new Random(7);
        String alphabet = "set check once delete cas add incr touch append 0 1 2 \r\n\r\n  \n\n a b";
        for (int i = 0; i < 20_000; i++) {
            StringBuilder value = new StringBuilder();
            for (int length = random.nextInt(40); length > 0; length--) {
                int from = random.nextInt(alphabet.length());
                value.append(alphabet, from, Math.min(alphabet.length(), from + random.nextInt(8)));
            }
            String error = read(value.toString());
            assertThat(error.isEmpty() || error.startsWith("transaction line ")).isTrue();
        }
    }
}
