package io.ringleader.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.loop.Clock;
import io.ringleader.storage.ClockFile.Floor;
import io.ringleader.storage.ClockFile.Moment;
import io.ringleader.storage.ClockFile.Note;
import io.ringleader.storage.ClockFile.Position;
import io.ringleader.storage.ClockFile.Times;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClockFileTest {
    // Never change these files, because nodes have written these formats.
    private static final Path FORMAT_1 = Path.of("src/test/resources/formats/clock-1");
    private static final Path FORMAT_2 = Path.of("src/test/resources/formats/clock-2");

    private static final String ORIGIN = "0f6c1d52-7d0e-4b5a-9c33-5a1e8e2b7f10 monotonic 0 0 boottime 0 0";
    private static final long NANOS = 86_400_000_000_000L;
    private static final long CLUSTER = 0xfedc_ba98_7654_3210L;
    private static final List<Note> NOTES = List.of(
            new Note(0, new Position(12, 3, 1_577_836_860_000L), 1_577_750_461_000L),
            new Note(7, new Position(0, 0, 0), 1_577_750_400_000L));
    private static final long WALL_MILLIS = 1_800_000_000_000L;
    private static final int PARTITIONS = 8;
    private static final Times TIMES = new Times(NOTES, List.of(new Floor(0, 3, 1_577_750_460_500L)));

    private record Machine(Optional<String> monotonicOrigin, long monotonicNanos, long wallMillis) implements Clock {}

    @TempDir
    Path directory;

    private Path file;
    private Disk disk;

    @BeforeEach
    void copyFile() throws IOException {
        file = Files.copy(FORMAT_2, directory.resolve(ClockFile.NAME));
        disk = new FileDisk(directory);
    }

    private Times times(long cluster, int partitions, Clock clock, IntPredicate isOnlyReplica) {
        return ClockFile.read(disk)
                .map(read -> read.timesFor(cluster, partitions, clock, isOnlyReplica))
                .orElse(Times.NONE);
    }

    private List<Note> notes(long cluster, String origin, long nanos) {
        Clock clock = new Machine(Optional.ofNullable(origin), nanos, WALL_MILLIS);
        return times(cluster, PARTITIONS, clock, _ -> false).notes();
    }

    /** Only partition 0 has one replica. The monotonic clock has begun again at 0, a day below the noted reading. */
    private Times afterReboot(long stopMillis) {
        Clock clock = new Machine(Optional.of("another boot"), 0, WALL_MILLIS + stopMillis);
        return times(CLUSTER, PARTITIONS, clock, partition -> partition == 0);
    }

    @Test
    void format1IsRead() throws IOException {
        Files.copy(FORMAT_1, file, StandardCopyOption.REPLACE_EXISTING);
        assertThat(notes(CLUSTER, ORIGIN, NANOS)).isEqualTo(NOTES);
    }

    @Test
    void format1CountsNothingAfterAReboot() throws IOException {
        Files.copy(FORMAT_1, file, StandardCopyOption.REPLACE_EXISTING);
        assertThat(afterReboot(60_000)).isEqualTo(Times.NONE);
    }

    @Test
    void format2IsRead() {
        assertThat(ClockFile.read(disk))
                .contains(new ClockFile(new Moment(ORIGIN, NANOS, WALL_MILLIS), CLUSTER, PARTITIONS, TIMES));
    }

    @Test
    void format2IsWritten() throws IOException {
        Files.delete(file);
        new ClockFile(new Moment(ORIGIN, NANOS, WALL_MILLIS), CLUSTER, PARTITIONS, TIMES).write(disk, false);
        assertThat(file).hasSameBinaryContentAs(FORMAT_2);
    }

    @Test
    void afterARebootTheWallClockCountsOnlyForAPartitionWithOneReplica() {
        long shiftMillis = 86_400_000 + 60_000;
        Note note = new Note(0, NOTES.getFirst().position(), 1_577_750_461_000L + shiftMillis);
        Floor floor = new Floor(0, 3, 1_577_750_460_500L + shiftMillis);
        assertThat(afterReboot(60_000)).isEqualTo(new Times(List.of(note), List.of(floor)));
    }

    @Test
    void aMachineThatCannotNameItsClockCountsEachStopByTheWallClock() throws IOException {
        new ClockFile(new Moment(Optional.empty(), NANOS, WALL_MILLIS), CLUSTER, PARTITIONS, TIMES).write(disk, false);
        Clock clock = new Machine(Optional.empty(), NANOS, WALL_MILLIS + 60_000);
        assertThat(times(CLUSTER, PARTITIONS, clock, _ -> false)).isEqualTo(Times.NONE);
        assertThat(times(CLUSTER, PARTITIONS, clock, _ -> true).floors())
                .containsExactly(new Floor(0, 3, 1_577_750_520_500L));
    }

    @Test
    void notesFromBeforeARepartitionAreIgnored() {
        Clock clock = new Machine(Optional.of(ORIGIN), NANOS, WALL_MILLIS);
        assertThat(times(CLUSTER, 2 * PARTITIONS, clock, _ -> true)).isEqualTo(Times.NONE);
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
        CheckedText.replace(disk, ClockFile.NAME, text.replace("format 2", "format 3"));
        assertThat(notes(CLUSTER, ORIGIN, NANOS)).isEmpty();
    }
}
