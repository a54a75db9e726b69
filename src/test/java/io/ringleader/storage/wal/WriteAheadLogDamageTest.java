package io.ringleader.storage.wal;

import static io.ringleader.Failures.assertFails;
import static io.ringleader.storage.Storage.newestSegment;
import static io.ringleader.storage.Storage.openLog;
import static io.ringleader.storage.Storage.persist;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.storage.disk.CheckedText;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.OtherReleaseException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the log reports all damage that a crash cannot cause, with the file and the offset, and never skips it.
 */
class WriteAheadLogDamageTest {
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(8 * 1024, 1 << 20);
    private static final int BATCHES = 9;
    private static final String NEWEST = "wal.newest";
    private static final String FIRST = "wal/0000000000000001.log";
    private static final String SECOND = "wal/0000000000000002.log";
    private static final String THIRD = "wal/0000000000000003.log";

    private static final Created REPLICA = new Created(7, new Configuration(1, List.of(7L, 8L, 9L)));

    private final MemoryDisk disk = new MemoryDisk(1);
    private Map<Integer, PersistentState> written;
    private int beforeLastBatch;

    /** Writes three segments, with three batches in each. */
    @BeforeEach
    void writeThreeSegments() throws IOException {
        WriteAheadLog log = open().log();
        log.append(1, REPLICA);
        log.append(2, REPLICA);
        for (int batch = 1; batch <= BATCHES; batch++) {
            log.append(1, new HardState(batch, 2));
            log.append(1, new Entry(batch, batch, EntryType.COMMANDS, filled(1000)));
            log.append(2, new Entry(batch, batch, EntryType.COMMANDS, filled(17)));
            if (batch == BATCHES) {
                beforeLastBatch = WriteAheadLogCrashTest.validEnd(disk.content(THIRD));
            }
            log.sync();
        }
        disk.killProcess();
        assertThat(disk.paths()).containsExactly(NEWEST, FIRST, SECOND, THIRD);
        written = open().groups();
        assertThat(written.get(1).entries()).hasSize(BATCHES);
    }

    @Tag("long")
    @Tag("check")
    @Test
    void everyBitFlipInAnAcknowledgedBatchThatIsNotTheLastIsReported() {
        for (String path : disk.paths()) {
            int end = path.equals(THIRD) ? beforeLastBatch : disk.content(path).length;
            for (int offset = 0; offset < end; offset++) {
                // one bit of each byte is enough where thousands of bytes have the same meaning
                boolean plain =
                        (offset > 64 && offset < SegmentHeader.BYTES) || disk.content(path, offset, 1)[0] == 'x';
                for (int bit = plain ? offset % 8 : 0; bit < 8; bit += plain ? 8 : 1) {
                    disk.flipBit(path, offset, bit);
                    Throwable thrown = catchThrowable(this::open);
                    assertThat(thrown)
                            .as("bit %d of offset %d in %s", bit, offset, path)
                            .isInstanceOf(DamagedFileException.class);
                    DamagedFileException corrupt = (DamagedFileException) thrown;
                    assertThat(corrupt.file()).isEqualTo(disk.describe(path));
                    assertThat(corrupt.offset()).isLessThanOrEqualTo(offset);
                    assertThat(corrupt).hasMessageContaining(path).hasMessageContaining("offset " + corrupt.offset());
                    disk.flipBit(path, offset, bit);
                }
            }
        }
    }

    @Test
    void aCleanEndMakesDamageToTheLastBatchVisibleToo() throws IOException {
        WriteAheadLog log = open().log();
        persist(log, 1, new HardState(BATCHES + 1, 0));
        log.close();
        String last = newestSegment(disk);
        int seal = WriteAheadLogCrashTest.validEnd(disk.content(last)) - RecordFormat.HEADER_BYTES;
        disk.flipBit(last, seal - RecordFormat.HEADER_BYTES + 30, 3);
        assertFails(this::open, DamagedFileException.class, "only written once all up to offset");
    }

    @Test
    void aLastBatchWithoutItsFirstSectorIsCutAsTorn() throws IOException {
        disk.overwrite(THIRD, beforeLastBatch, new byte[MemoryDisk.SECTOR_BYTES]);
        WriteAheadLog.Opened recovery = open();
        assertThat(recovery.groups().get(1).entries()).hasSize(BATCHES - 1);
        assertThat(recovery.summary())
                .contains("a torn tail was cut")
                .contains(THIRD)
                .contains("offset " + beforeLastBatch);
    }

    @Test
    void aBlockThatWasWrittenToTheWrongPlaceIsNotTakenForARecord() {
        int batch = secondBatchOf(THIRD);
        disk.overwrite(THIRD, batch, disk.content(SECOND, batch, MemoryDisk.SECTOR_BYTES));
        assertFails(this::open, DamagedFileException.class, THIRD);
    }

    static List<Arguments> missingFiles() {
        return List.of(
                Arguments.of(List.of(FIRST), List.of("segments are gone that are still needed")),
                Arguments.of(List.of(SECOND), List.of(THIRD, "a segment between them is missing")),
                Arguments.of(List.of(THIRD), List.of(THIRD + ", offset 0: This segment is missing", SECOND)),
                Arguments.of(List.of(FIRST, SECOND, THIRD), List.of(THIRD, "there is no segment at all")),
                Arguments.of(List.of(NEWEST), List.of(NEWEST, "is missing")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("missingFiles")
    void aMissingFileIsReported(List<String> missing, List<String> message) {
        missing.forEach(disk::remove);
        assertThatThrownBy(this::open)
                .isInstanceOf(DamagedFileException.class)
                .message()
                .contains(message);
    }

    @Test
    void aNewestSegmentThatIsShorterThanItWasMadeProvesALostEnd() throws IOException {
        int bytes = disk.content(THIRD).length;
        disk.resize(THIRD, beforeLastBatch);

        assertThat(open().lostEnd()).get().satisfies(lost -> {
            assertThat(lost.file()).isEqualTo(disk.describe(THIRD));
            assertThat(lost.offset()).isEqualTo(beforeLastBatch);
            assertThat(lost).hasMessageContaining("durable with " + bytes + " bytes");
        });
    }

    @Test
    void theLogOfAnotherNodeIsRefused() throws IOException {
        byte[] recorded = disk.content(NEWEST);
        disk.wipe();
        writeThreeSegments();
        disk.overwrite(NEWEST, 0, recorded);
        assertFails(this::open, DamagedFileException.class, THIRD, "from another log");
    }

    @Tag("check")
    @Test
    void aPowerLossDuringTheFirstStartDoesNoHarm() throws IOException {
        for (int change = 1; change <= 60; change++) {
            for (int seed = 0; seed < 30; seed++) {
                MemoryDisk fresh = new MemoryDisk(100 * change + seed);
                fresh.losePowerAfter(change);
                boolean acknowledged = false;
                try {
                    WriteAheadLog log = openLog(fresh, OPTIONS, seed).log();
                    persist(log, 1, REPLICA);
                    acknowledged = true;
                    persist(log, 1, new Entry(1, 1, EntryType.COMMANDS, filled(5000)));
                } catch (MemoryDisk.PowerLost _) {
                    // the test expects this
                }
                if (seed % 3 == 0) {
                    fresh.killProcess();
                    openLog(fresh, OPTIONS, seed);
                }
                fresh.powerLoss();
                Map<Integer, PersistentState> found =
                        openLog(fresh, OPTIONS, seed).groups();
                assertThat(found.containsKey(1) || !acknowledged)
                        .as("power lost at change %d, seed %d", change, seed)
                        .isTrue();
            }
        }
    }

    @Tag("check")
    @Test
    void aBitThatFlipsWhileTheDiskIsReadNeverCutsTheLog() throws IOException {
        for (String path : disk.paths()) {
            for (int offset = 0; offset < disk.content(path).length; offset += 7) {
                disk.faults().flipInNextRead(path, offset, offset % 8);
                try {
                    assertThat(open().groups())
                            .as("offset %d of %s", offset, path)
                            .isEqualTo(written);
                } catch (IOException refused) {
                    assertThat(refused).hasMessageContaining(path);
                }
                assertThat(open().groups()).as("offset %d of %s", offset, path).isEqualTo(written);
            }
        }
    }

    @Test
    void aLastBatchThatLooksDamagedIsReadAgainBeforeItIsCut() {
        disk.faults().flipInNextRead(THIRD, beforeLastBatch + 50, 3);
        assertThatThrownBy(this::open)
                .isNotInstanceOf(DamagedFileException.class)
                .isInstanceOf(IOException.class)
                .hasMessageContaining(THIRD + " twice gave different bytes at offset " + (beforeLastBatch + 50));
    }

    @Test
    void aSectorThatCannotBeReadIsNoProofOfDamage() {
        for (String path : disk.paths()) {
            MemoryDisk failing = disk.copy(3);
            failing.breakSector(path, 0);
            assertThatThrownBy(() -> openLog(failing, OPTIONS, 1))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(DamagedFileException.class);
        }
    }

    @Test
    void aSegmentOfAnotherLogIsReported() throws IOException {
        MemoryDisk other = new MemoryDisk(2);
        WriteAheadLog log = openLog(other, OPTIONS, 99).log();
        persist(log, 1, REPLICA, new Entry(1, 1, EntryType.COMMANDS, filled(3000)));
        persist(log, 1, new Entry(2, 1, EntryType.COMMANDS, filled(3000)));
        disk.resize(SECOND, 0);
        disk.overwrite(SECOND, 0, other.content(SECOND));
        assertFails(this::open, DamagedFileException.class, "from another log");
    }

    @Test
    void aNamedSegmentWithoutAWholeHeaderIsDamaged() {
        for (int size : new int[] {0, 1, 512, SegmentHeader.BYTES - 1}) {
            MemoryDisk damaged = disk.copy(3);
            damaged.resize(THIRD, size);
            assertThatThrownBy(() -> openLog(damaged, OPTIONS, 1))
                    .isInstanceOf(DamagedFileException.class)
                    .hasMessageContaining("less than the header")
                    .hasMessageContaining("The write-ahead log is damaged");
        }
    }

    @Test
    void remainsOfAnInterruptedCreationAreRemoved() throws IOException {
        for (String name : new String[] {"wal/0000000000000004.log.tmp", "wal/spare.tmp"}) {
            DiskFile left = disk.create(name);
            left.write(0, ByteBuffer.wrap(filled(700)));
            left.close();
        }
        assertThat(open().groups()).isEqualTo(written);
        assertThat(disk.paths()).containsExactly(NEWEST, FIRST, SECOND, THIRD);
    }

    @Test
    void garbageAfterTheLastRecordIsCut() throws IOException {
        int end = WriteAheadLogCrashTest.validEnd(disk.content(THIRD));
        byte[] garbage = new byte[2000];
        new Random(5).nextBytes(garbage);
        disk.overwrite(THIRD, end + 100, garbage);
        disk.overwrite(THIRD, disk.content(THIRD).length, garbage);
        WriteAheadLog.Opened recovery = open();
        assertThat(recovery.groups()).isEqualTo(written);
        persist(recovery.log(), 1, new Entry(BATCHES + 1, 100, EntryType.COMMANDS, filled(10)));
        disk.killProcess();
        assertThat(open().groups().get(1).entries()).hasSize(BATCHES + 1);
    }

    @Test
    void aFileOfAnotherFormatIsNamed() {
        ByteBuffer header = ByteBuffer.wrap(disk.content(FIRST, 0, SegmentHeader.BYTES));
        header.putInt(8, 2);
        header.putInt(12, SegmentHeader.crc(header));
        disk.overwrite(FIRST, 0, header.array());
        assertThatThrownBy(this::open)
                .isInstanceOf(OtherReleaseException.class)
                .hasMessageContaining(FIRST)
                .hasMessageContaining("format version 2, and this release reads version 3.")
                .hasMessageContaining("Start the release that wrote it.");
    }

    @Test
    void anotherFormatOfTheNewestFileIsNotDamage() throws IOException {
        CheckedText.replace(disk, NEWEST, "ringleader write-ahead log, format 2\nsomething\n");
        assertFails(this::open, OtherReleaseException.class, "it begins with \"ringleader write-ahead log, format 2\"");
    }

    private int secondBatchOf(String path) {
        ByteBuffer file = ByteBuffer.wrap(disk.content(path));
        SegmentHeader header = SegmentHeader.decode(file);
        int first = (int) header.checkpointEnd();
        for (int at = first; ; at += (int) RecordFormat.recordBytes(RecordFormat.length(file, at))) {
            if (at - RecordFormat.batchDistance(file, at) > first) {
                return at;
            }
        }
    }

    private WriteAheadLog.Opened open() throws IOException {
        return openLog(disk, OPTIONS, disk.changes());
    }

    private static byte[] filled(int length) {
        byte[] payload = new byte[length];
        Arrays.fill(payload, (byte) 'x');
        return payload;
    }
}
