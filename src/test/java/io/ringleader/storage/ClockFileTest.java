package io.ringleader.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.loop.Clock;
import io.ringleader.storage.ClockFile.Note;
import io.ringleader.storage.ClockFile.Position;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClockFileTest {
    /** Never change this file, because nodes have written this format. */
    private static final Path FORMAT_1 = Path.of("src/test/resources/formats/clock-1");

    private static final String ORIGIN = "0f6c1d52-7d0e-4b5a-9c33-5a1e8e2b7f10 monotonic 0 0 boottime 0 0";
    private static final long NANOS = 86_400_000_000_000L;
    private static final long CLUSTER = 0xfedc_ba98_7654_3210L;
    private static final List<Note> NOTES = List.of(
            new Note(0, new Position(12, 3, 1_577_836_860_000L), 1_577_750_461_000L),
            new Note(7, new Position(0, 0, 0), 1_577_750_400_000L));

    private record Machine(Optional<String> monotonicOrigin, long monotonicNanos, long wallMillis) implements Clock {}

    @TempDir
    Path directory;

    private Path file;
    private Disk disk;

    @BeforeEach
    void copyFile() throws IOException {
        file = Files.copy(FORMAT_1, directory.resolve(ClockFile.NAME));
        disk = new FileDisk(directory);
    }

    private List<Note> notes(long cluster, String origin, long nanos) {
        Clock clock = new Machine(Optional.ofNullable(origin), nanos, 0);
        return ClockFile.read(disk).map(read -> read.notesFor(cluster, clock)).orElse(List.of());
    }

    @Test
    void format1IsRead() {
        assertThat(notes(CLUSTER, ORIGIN, NANOS)).isEqualTo(NOTES);
    }

    @Test
    void format1IsWritten() throws IOException {
        Files.delete(file);
        new ClockFile(ORIGIN, NANOS, CLUSTER, NOTES).write(disk);
        assertThat(file).hasSameBinaryContentAs(FORMAT_1);
    }

    @Test
    void notesOfAnotherClusterAreIgnored() {
        assertThat(notes(CLUSTER + 1, ORIGIN, NANOS)).isEmpty();
    }

    @Test
    void notesOfAnotherClockAreIgnored() {
        assertThat(notes(CLUSTER, ORIGIN.replace("monotonic 0", "monotonic 9"), NANOS))
                .isEmpty();
        assertThat(notes(CLUSTER, null, NANOS)).isEmpty();
        assertThat(notes(CLUSTER, ORIGIN, NANOS - 1))
                .as("if the clock has gone back")
                .isEmpty();
    }

    @Test
    void aDamagedFileIsIgnored() throws IOException {
        Files.writeString(file, Files.readString(file).replace("ahead 1", "ahead 2"));
        assertThat(notes(CLUSTER, ORIGIN, NANOS)).isEmpty();
    }

    @Test
    void anUnknownFormatIsIgnored() throws IOException {
        String text = CheckedText.read(disk, ClockFile.NAME).orElseThrow();
        CheckedText.replace(disk, ClockFile.NAME, text.replace("format 1", "format 2"));
        assertThat(notes(CLUSTER, ORIGIN, NANOS)).isEmpty();
    }
}
