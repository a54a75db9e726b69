package io.ringleader.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MergedLogTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

    @Test
    void everyLineNamesItsNode() {
        MergedLog log = new MergedLog(out, false);
        log.copy(1, in("one\n\ntwo"));
        log.copy(12, in("drei: \u00fc\n"));
        log.say("three");
        assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo("""
                n1 | one
                n1 |\s
                n1 | two
                n12 | drei: \u00fc
                ** | three
                """);
    }

    @Test
    void coloursAreOnlyForTerminals() {
        new MergedLog(out, true).copy(1, in("x\n"));
        assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo("\u001B[33mn1 | \u001B[0mx\n");
    }

    @Test
    void aLineWithoutEndIsBroken() {
        String endless = "x".repeat(MergedLog.LINE_MAX_BYTES);
        new MergedLog(out, false).copy(1, in(endless + "yy\n" + endless + "\n"));
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .isEqualTo("n1 | " + endless + "\nn1 | yy\nn1 | " + endless + "\n");
    }

    @Test
    void linesOfSeveralProcessesAreNotMixed() {
        MergedLog log = new MergedLog(out, false);
        String line = "abcdefghij".repeat(20);
        String text = (line + "\n").repeat(500);
        Stream.of(1, 2, 3, 4).parallel().forEach(node -> log.copy(node, in(text)));
        List<String> lines = bytes.toString(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).hasSize(2_000).allMatch(found -> found.matches("n[1-4] \\| " + line));
    }

    private static InputStream in(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }
}
