package io.ringleader.lab.ringlet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client sends, and what it hears. The test of a new command belongs here. */
class CommandsTest {
    private LocalNode node;

    @BeforeEach
    void start() throws IOException {
        node = new LocalNode(new LocalPartitions());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void addStoresOnlyANewKey() throws IOException {
        assertThat(node.talk("add k 7 0 3\nold\nadd k 0 0 3\nnew\nget k\n"))
                .isEqualTo("STORED\nNOT_STORED\nVALUE k 7 3\nold\nEND\n");
    }

    @Test
    void aGetOfSeveralKeysKeepsTheirOrderAndOmitsMissingKeys() throws IOException {
        node.talk("set a 0 0 1\nA\nset b 4294967295 0 0\n\n");

        assertThat(node.talk("get b missing a\n")).isEqualTo("VALUE b 4294967295 0\n\nVALUE a 0 1\nA\nEND\n");
    }

    @Test
    void aVersionServesForOneCas() throws IOException {
        String version = node.talk("set k 0 0 1\na\ngets k\n").split("\\s")[5];
        String cas = "cas k 0 0 1 " + version + "\nb\n";

        assertThat(node.talk(cas + cas + "delete k\n" + cas)).isEqualTo("STORED\nEXISTS\nDELETED\nNOT_FOUND\n");
    }

    @Test
    void incrWrapsAround() throws IOException {
        assertThat(node.talk("set n 0 0 1\n0\nincr n 18446744073709551615\nincr n 3\n"))
                .isEqualTo("STORED\n18446744073709551615\n2\n");
    }

    @Test
    void noreplySilencesAWrite() throws IOException {
        assertThat(node.talk("set n 0 0 1 noreply\n1\nincr n 1 noreply\ndelete x noreply\nget n\n"))
                .isEqualTo("VALUE n 0 1\n2\nEND\n");
    }

    @Test
    void aKeyMayBeCalledNoreply() throws IOException {
        assertThat(node.talk("set noreply 0 0 1\nx\nget noreply\ndelete noreply\n"))
                .isEqualTo("STORED\nVALUE noreply 0 1\nx\nEND\nDELETED\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"set k 0 60 1 noreply\nx\n", "incr text 1 noreply\n", "flush_all noreply\n"})
    void noreplySuppressesAnErrorAndTheConnectionGoesOn(String command) throws IOException {
        node.talk("set text 0 0 1\nx\n");

        assertThat(node.talk(command + "get text\n")).isEqualTo("VALUE text 0 1\nx\nEND\n");
    }

    @Test
    void aGetHasAtMost256Keys() throws IOException {
        assertThat(node.talk("get" + " k".repeat(256) + "\nget" + " k".repeat(257) + "\n"))
                .isEqualTo("END\nCLIENT_ERROR a get has at most 256 keys\n");
    }

    @ParameterizedTest
    @CsvSource({
        "'', ERROR Ringlet knows only",
        "touch k 1, ERROR Ringlet knows only",
        "get, CLIENT_ERROR usage: get KEY",
        "set k 0 0, CLIENT_ERROR usage: set KEY",
        "set k 0 0 -1, CLIENT_ERROR usage: set KEY",
        "where, CLIENT_ERROR usage: where KEY",
        "delete k k, CLIENT_ERROR usage: delete KEY",
        "incr k -1, CLIENT_ERROR word 3 must be",
        "incr k 18446744073709551616, CLIENT_ERROR word 3 must be"
    })
    void aBadLineGetsOneErrorAndTheConnectionGoesOn(String line, String error) throws IOException {
        assertThat(node.talk(line + "\nget k\n")).matches(error + ".*\nEND\n");
    }

    @ParameterizedTest
    @CsvSource({
        "set k 0 60 8, CLIENT_ERROR Ringlet has no expiry",
        "set k 4294967296 0 8, CLIENT_ERROR word 3 must be",
        "cas k 0 0 8, CLIENT_ERROR usage: cas KEY",
        "prepend k 0 0 8, ERROR Ringlet knows only",
        "ms k 8, ERROR Ringlet knows only"
    })
    void theValueOfARefusedCommandIsNotExecuted(String line, String error) throws IOException {
        node.talk("set k 0 0 1\nx\n");

        assertThat(node.talk(line + "\ndelete k\nget k\n")).matches(error + ".*\nVALUE k 0 1\nx\nEND\n");
    }

    @Test
    void aValueOfAnotherLengthIsNotStored() throws IOException {
        assertThat(node.talk("set k 0 0 3\nhello\n")).startsWith("CLIENT_ERROR bad data chunk");
        assertThat(node.talk("get k\n")).isEqualTo("END\n");
    }

    @Test
    void aKeyHasAtMost250Bytes() throws IOException {
        String key = "k".repeat(250);

        assertThat(node.talk("get " + key + "\nget k" + key + "\n"))
                .isEqualTo("END\nCLIENT_ERROR a key has at most 250 bytes\n");
    }

    @Test
    void aValueThatIsTooLargeLeavesTheOldValue() throws IOException {
        String largest = "x".repeat(65_536);
        node.talk("set k 0 0 65536\n" + largest + "\n");

        assertThat(node.talk("set k 0 0 65537\ny" + largest + "\nget k\n"))
                .isEqualTo("CLIENT_ERROR a value has at most 65536 bytes\nVALUE k 0 65536\n" + largest + "\nEND\n");
    }

    @Test
    void aLineThatIsTooLongClosesTheConnection() throws IOException {
        assertThat(node.talk("get" + " k".repeat(5_000) + "\nget k\n"))
                .isEqualTo("CLIENT_ERROR a line has at most 8192 bytes\n");
    }
}
