package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringleader.raft.Created;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the log does after a power loss, which killing a process cannot show. */
class LogFileTest {
    private static final Created CREATED = Created.voter(1, List.of(1L, 2L));

    @TempDir
    Path directory;

    @RegisterExtension
    final Warnings warnings = new Warnings(LogFile.class);

    private Path file;
    private LogFile log;
    private int lastBlock;
    private byte[] whole;

    @BeforeEach
    void writeThreeBlocks() throws IOException {
        file = directory.resolve("log");
        log = new LogFile(directory, new Random(1));
        log.replace(List.of(CREATED));
        log.append(List.of(new HardState(1, 1)));
        lastBlock = (int) Files.size(file);
        log.append(List.of(new HardState(2, 2)));
        whole = Files.readAllBytes(file);
    }

    @Test
    void theLogContinuesBeforeAnIncompleteLastBlock() throws IOException {
        for (int length = lastBlock; length < whole.length; length += 3) {
            Files.write(file, Arrays.copyOf(whole, length));
            log.replace(log.read());
            log.append(List.of(new HardState(3, 1)));
            assertThat(log.read()).containsExactly(CREATED, new HardState(1, 1), new HardState(3, 1));
        }
    }

    @Test
    void theWarningAboutAnIncompleteBlockNamesTheReplica() throws IOException {
        Files.write(file, Arrays.copyOf(whole, whole.length - 1));
        log.read();

        assertThat(warnings.lines).singleElement().asString().contains("Replica " + CREATED.server() + " discards");
    }

    @Tag("check")
    @Test
    void aLargeBlockIsSyncedOnce() throws IOException {
        Path events = directory.resolve("syncs.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            log.append(List.of(new Entry(1, 2, EntryType.COMMANDS, new byte[200_000])));
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(event -> event.hasField("path"))
                .extracting(event -> event.getString("path"))
                .containsOnlyOnce(file.toString());
        assertThat(log.read()).hasSize(4);
    }

    @Test
    void damageBeforeTheLastBlockIsAnError() throws IOException {
        for (int at = 0; at < lastBlock; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            Files.write(file, damaged);
            assertThatIOException().isThrownBy(log::read).withMessageContaining("is damaged");
        }
    }

    @Test
    void anIncompleteCommandMayContainACopyOfTheLog() throws IOException {
        log.append(List.of(new Entry(1, 2, EntryType.COMMANDS, whole)));
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 1));
        assertThat(log.read()).hasSize(3);
    }

    @Test
    void aFailedWriteNamesItsFile() throws IOException {
        OutputStream closed = DurableFiles.output(file, true);
        closed.close();
        assertThatIOException()
                .isThrownBy(() -> closed.write(new byte[1]))
                .withMessageStartingWith(file + " cannot be written: ");
    }
}
