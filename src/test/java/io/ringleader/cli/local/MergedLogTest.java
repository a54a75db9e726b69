package io.ringleader.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedLogTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

    @TempDir
    Path logs;

    @Test
    void everyLineNamesItsNode() {
        MergedLog log = new MergedLog(out, false, Optional.empty());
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
        new MergedLog(out, true, Optional.empty()).copy(1, in("x\n"));
        assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo("\u001B[33mn1 | \u001B[0mx\n");
    }

    @Test
    void aLineWithoutEndIsBroken() {
        String endless = "x".repeat(MergedLog.LINE_MAX_BYTES);
        new MergedLog(out, false, Optional.empty()).copy(1, in(endless + "yy\n" + endless + "\n"));
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .isEqualTo("n1 | " + endless + "\nn1 | yy\nn1 | " + endless + "\n");
    }

    @Test
    void linesOfSeveralProcessesAreNotMixed() {
        MergedLog log = new MergedLog(out, false, Optional.empty());
        String line = "abcdefghij".repeat(20);
        String text = (line + "\n").repeat(500);
        Stream.of(1, 2, 3, 4).parallel().forEach(node -> log.copy(node, in(text)));
        List<String> lines = bytes.toString(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).hasSize(2_000).allMatch(found -> found.matches("n[1-4] \\| " + line));
    }

    @Test
    void theUsualLogPrintsDetailsAndNothingThatIsMeantForAQuietLog() {
        MergedLog log = new MergedLog(out, false, Optional.empty());
        log.copy(1, in("failed\n"));
        log.showWarnings(1);
        log.sayIfQuiet("back");
        log.sayDetail("half done");
        assertThat(printed()).containsExactly("n1 | failed", "** | half done");
    }

    @Test
    void aQuietLogPrintsOnlyMessagesAndKeepsAllLinesInFiles() {
        MergedLog log = quiet(1_000);
        log.copy(1, in("one\n"));
        log.copy(MergedLog.PROXY, in("two\n"));
        log.sayDetail("half done");
        log.say("done");
        assertThat(printed()).containsExactly("** | done");
        assertThat(logs.resolve("node1.log")).hasContent("one");
        assertThat(logs.resolve("proxy.log")).hasContent("two");
        assertThat(logs.resolve("local.log")).hasContent("** | half done\n** | done");
    }

    @Test
    void routineLinesDoNotHideTheCauseOfAFailure() {
        MergedLog log = quiet(100_000);
        String routine = "12:00 INFO  main Node: fine\n{\"level\":\"INFO\"}\n\tat a.B.c(B.java:1)\n";
        log.copy(1, in("12:00 ERROR main Node: no disk\n" + routine.repeat(MergedLog.WARNINGS_MAX)));
        log.showWarnings(1);
        assertThat(printed()).containsExactly("n1 | 12:00 ERROR main Node: no disk");
    }

    @Test
    void onlyTheLastWarningsAreShown() {
        MergedLog log = quiet(1_000);
        log.copy(1, in("old\n" + "new\n".repeat(MergedLog.WARNINGS_MAX)));
        log.showWarnings(1);
        assertThat(printed()).hasSize(MergedLog.WARNINGS_MAX).containsOnly("n1 | new");
    }

    @Test
    void theWarningsOfAnEarlierProcessAreNotShown() {
        MergedLog log = quiet(1_000);
        log.copy(1, in("old\n"));
        log.copy(1, in("new\n"));
        log.showWarnings(1);
        assertThat(printed()).containsExactly("n1 | new");
    }

    @Test
    void aFullFileReplacesTheOlderFileEvenAcrossRuns() {
        quiet(8).copy(1, in("aaa\nbbb\nccc\n"));
        quiet(8).copy(1, in("ddd\neee\n"));
        assertThat(logs.resolve("node1.log.1")).hasContent("ccc\nddd\n");
        assertThat(logs.resolve("node1.log")).hasContent("eee\n");
    }

    @Test
    void aFileThatCannotBeWrittenIsReportedOnce() throws IOException {
        Path file = Files.createDirectory(logs.resolve("node1.log"));
        quiet(1 << 20).copy(1, in("one\ntwo\n"));
        assertThat(printed()).singleElement().asString().startsWith("** | Cannot write " + file);
    }

    private MergedLog quiet(long maxBytes) {
        return new MergedLog(out, false, Optional.of(new LogFiles(logs, maxBytes)));
    }

    private List<String> printed() {
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static InputStream in(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }
}
