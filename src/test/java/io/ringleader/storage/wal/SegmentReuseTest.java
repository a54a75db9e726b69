package io.ringleader.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DamagedFileException;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFile;
import io.ringleader.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of obsolete segments become new segments, with their old records in them. */
class SegmentReuseTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int ENTRY_BYTES = 1_000;
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(SEGMENT_BYTES, 1 << 20);

    private final Random random = new Random(1);
    private final MemoryDisk memory = new MemoryDisk(1);
    private Disk disk = memory;
    private WriteAheadLog log;
    private long index;

    private WriteAheadLog.Opened open() throws IOException {
        return WriteAheadLog.open(disk, "wal", OPTIONS, random, group -> 0);
    }

    private void append(int entries) throws IOException {
        if (log == null) {
            log = open().log();
            log.append(1, WriteAheadLogTest.replica(1));
            log.append(1, new HardState(1, 0));
        }
        for (int i = 0; i < entries; i++) {
            byte[] payload = new byte[ENTRY_BYTES];
            random.nextBytes(payload);
            log.append(1, new Entry(++index, 1, EntryType.COMMANDS, payload));
            log.sync();
            log.prepareSpare(2 * ENTRY_BYTES);
        }
    }

    /** Writes until the newest segment is a reused file with few new records. */
    private void reachReusedSegment() throws IOException {
        for (int round = 0; round < 4; round++) {
            append(SEGMENT_BYTES / ENTRY_BYTES);
            log.append(1, new SnapshotPoint(index, 1));
            log.sync();
            log.deleteObsoleteSegments();
        }
        for (String before = newest(); newest().equals(before); ) {
            append(1);
        }
        append(3);
    }

    private String newest() throws IOException {
        List<String> names =
                disk.list("wal").stream().filter(name -> name.endsWith(".log")).toList();
        return "wal/" + names.getLast();
    }

    @Test
    void oldRecordsInAReusedFileAreNeitherReplayedNorReportedAsDamage() throws IOException {
        reachReusedSegment();
        byte[] content = memory.content(newest());
        assertThat(ByteBuffer.wrap(content).getLong(SEGMENT_BYTES / 2)).isNotZero();
        WriteAheadLog.Opened recovery = open();
        assertThat(recovery.summary()).endsWith("the log ends cleanly");
        assertThat(recovery.log().lastIndex(1)).isEqualTo(index);
    }

    @Test
    void damageToADurableBatchInAReusedFileIsFound() throws IOException {
        reachReusedSegment();
        try (DiskFile file = disk.open(newest())) {
            file.write(SegmentHeader.BYTES + ENTRY_BYTES, ByteBuffer.allocate(ENTRY_BYTES));
        }
        assertThatThrownBy(this::open).isInstanceOf(DamagedFileException.class).hasMessageContaining("was durable");
    }

    @Test
    void aDiskThatGetsFullKeepsNoObsoleteSegment() throws IOException {
        append(3 * SEGMENT_BYTES / ENTRY_BYTES);
        log.append(1, new SnapshotPoint(index, 1));
        log.sync();
        log.deleteObsoleteSegments();
        assertThat(disk.list("wal")).anyMatch(name -> name.endsWith(".log.tmp"));
        memory.faults().setCapacityBytes(6 * SEGMENT_BYTES);
        log.deleteObsoleteSegments();
        assertThat(disk.list("wal")).noneMatch(name -> name.endsWith(".log.tmp"));
    }

    @Test
    void aSegmentInABackupOfHardLinksIsNeverChanged(@TempDir Path directory) throws IOException {
        disk = new FileDisk(directory);
        append(1);
        Path first = directory.resolve(newest());
        append(SEGMENT_BYTES / ENTRY_BYTES);
        Path link = Files.createLink(directory.resolve("backup"), first);
        byte[] before = Files.readAllBytes(link);
        reachReusedSegment();
        log.close();
        assertThat(first).doesNotExist();
        assertThat(link).hasBinaryContent(before);
    }

    @Test
    void aRestartDoesNotShortenTheNewestSegmentOfABackupOfHardLinks(@TempDir Path directory) throws IOException {
        disk = new FileDisk(directory);
        append(1);
        log.close();
        Path link = Files.createLink(directory.resolve("backup"), directory.resolve(newest()));
        byte[] before = Files.readAllBytes(link);
        log = open().log();
        append(1);
        log.close();
        assertThat(link).hasBinaryContent(before);
    }
}
