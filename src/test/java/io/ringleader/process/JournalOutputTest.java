package io.ringleader.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JournalOutputTest {
    private static final String TIME = "2026-12-31T10:00:00.000Z ";

    @ParameterizedTest
    @ValueSource(strings = {TIME + "WARN  main Disk: Åland is full\n", "{\"timestamp\":1,\"level\":\"WARN\"}\n"})
    void aWarningGetsItsPriorityInBothFormats(String event) throws IOException {
        assertThat(written(event)).isEqualTo("<4>" + event);
    }

    @Test
    void aStackTraceHasThePriorityOfItsError() throws IOException {
        assertThat(written(TIME + "ERROR broken\n\tat here\n"))
                .isEqualTo("<3>" + TIME + "ERROR broken\n<3>\tat here\n");
    }

    @Test
    void aLevelInAMessageDoesNotCount() throws IOException {
        String event = TIME + "INFO  main Client: 1 ERROR {\"level\":\"WARN\"}\n";
        assertThat(written(event)).isEqualTo(event);
    }

    @Test
    void aRedirectedLogIsNotTheJournal(@TempDir Path directory) throws IOException {
        Path journal = Files.createFile(directory.resolve("journal"));
        String stream = Files.getAttribute(journal, "unix:dev") + ":" + Files.getAttribute(journal, "unix:ino");
        assertThat(JournalOutput.isJournal(journal, stream)).isTrue();
        assertThat(JournalOutput.isJournal(Files.createFile(directory.resolve("log")), stream))
                .isFalse();
    }

    private static String written(String event) throws IOException {
        ByteArrayOutputStream journal = new ByteArrayOutputStream();
        new JournalOutput(journal).write(event.getBytes(UTF_8));
        return journal.toString(UTF_8);
    }
}
