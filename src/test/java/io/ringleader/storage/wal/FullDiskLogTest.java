package io.ringleader.storage.wal;

import static io.ringleader.storage.Storage.losesPower;
import static io.ringleader.storage.Storage.openLog;
import static io.ringleader.storage.Storage.persist;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.disk.DiskFullException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the log on a disk without room for a new segment of the usual size, usually after a restart. */
class FullDiskLogTest {
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(64 * 1024, 1 << 20);
    private static final HardState OLD_VOTE = new HardState(1, 7);
    private static final HardState VOTE = new HardState(2, 8);
    private static final long FREE_BYTES = 30 * 1024;

    private final MemoryDisk disk = diskWithALog();

    @Test
    void aSnapshotMarkFreesRoomAfterARestartOnAFullDisk() throws IOException {
        WriteAheadLog log = restarted(disk, FREE_BYTES);
        persist(log, 1, new SnapshotPoint(1, 1));
        assertThat(log.deleteObsoleteSegments()).isEqualTo(1);
    }

    @Test
    void aSmallerSegmentIsNoRoomForWritesOfClients() throws IOException {
        WriteAheadLog log = restarted(disk, FREE_BYTES);
        persist(log, 1, VOTE);
        assertThat(log.checkSpaceAhead()).isFalse();
    }

    @Test
    void theUnusedEndOfTheOldSegmentIsRoomForVotes() throws IOException {
        WriteAheadLog log = restarted(disk, 9 * 1024);
        HardState last = VOTE;
        for (int term = 2; term < 150; term++) {
            last = new HardState(term, 8);
            persist(log, 1, last);
        }
        disk.powerLoss();
        assertThat(open(disk).groups().get(1).hardState()).isEqualTo(last);
    }

    @Test
    void entriesOfOtherLeadersLeaveHalfOfTheFreeRoom() throws IOException {
        long freeBytes = 60 * 1024;
        WriteAheadLog log = restarted(disk, freeBytes);
        persist(log, 1, VOTE);
        assertThatThrownBy(() -> {
                    for (int index = 2; index < 200; index++) {
                        persist(log, 1, new Entry(index, 2, EntryType.COMMANDS, new byte[1000]));
                    }
                })
                .isInstanceOf(DiskFullException.class);
        assertThat(disk.usableBytes()).isGreaterThanOrEqualTo(freeBytes / 2);
    }

    @Test
    void noSpareIsPreparedAfterASmallerSegment() throws IOException {
        WriteAheadLog log = restarted(disk, FREE_BYTES);
        persist(log, 1, VOTE);
        log.prepareSpare(1000);
        assertThat(disk.paths()).noneMatch(path -> path.endsWith(Disk.TEMPORARY_SUFFIX));
    }

    /** Cuts the power at each change of the disk, until the vote is stored without a power cut. */
    @Test
    void aCrashWhileASmallerSegmentBeginsLosesNothing() throws IOException {
        boolean stored = false;
        for (int change = 1; !stored; change++) {
            MemoryDisk crashing = disk.copy(change);
            WriteAheadLog log = restarted(crashing, FREE_BYTES);
            crashing.losePowerAfter(change);
            stored = !losesPower(() -> persist(log, 1, VOTE));
            crashing.powerLoss();
            WriteAheadLog.Opened found = open(crashing);
            assertThat(found.lostEnd()).as("change %d", change).isEmpty();
            PersistentState group = found.groups().get(1);
            assertThat(group.entries()).as("change %d", change).hasSize(1);
            assertThat(group.hardState()).as("change %d", change).isIn(VOTE, stored ? VOTE : OLD_VOTE);
            persist(found.log(), 1, new HardState(3, 9)); // the disk is still full
        }
    }

    @Test
    void aSpareSegmentIsUsedWhenNothingIsFree() throws IOException {
        WriteAheadLog log = withASpareOnAFullDisk(disk);
        persist(log, 1, new Entry(3, 1, EntryType.COMMANDS, new byte[40_000]), VOTE);
        disk.powerLoss();
        PersistentState group = open(disk).groups().get(1);
        assertThat(group.hardState()).isEqualTo(VOTE);
        assertThat(group.entries()).hasSize(3);
    }

    /**
     * On a full disk, the log writes over the text that names its newest segment. If the fsync fails, a restarted
     * process reads the new text, but the disk may still have the old one. Then the segment that the old text names
     * must not be deleted.
     */
    @Test
    void aFailedFsyncOnAFullDiskHarmsNoLaterStart() throws IOException {
        for (int seed = 1; seed <= 20; seed++) {
            MemoryDisk failing = disk.copy(seed);
            WriteAheadLog log = withASpareOnAFullDisk(failing);
            persist(log, 1, new SnapshotPoint(2, 1));
            log.append(1, new Entry(3, 1, EntryType.COMMANDS, new byte[40_000]));
            failing.faults().failSyncs("wal.newest"::equals);
            assertThatThrownBy(log::sync).hasMessageContaining("has to stop");
            failing.faults().failSyncs(path -> false);
            failing.killProcess();
            assertThat(open(failing).log().deleteObsoleteSegments()).isPositive();
            failing.powerLoss();
            assertThat(open(failing).groups().get(1).snapshot()).isEqualTo(new SnapshotPoint(2, 1));
        }
    }

    /** Returns a log that has used more than half of its newest segment, and has a complete spare segment. */
    private static WriteAheadLog withASpareOnAFullDisk(MemoryDisk disk) throws IOException {
        WriteAheadLog log = restarted(disk, 1 << 20);
        persist(log, 1, new Entry(2, 1, EntryType.COMMANDS, new byte[40_000]));
        log.prepareSpare(OPTIONS.segmentBytes());
        disk.faults().setCapacityBytes(0);
        return log;
    }

    /** Returns a disk with a log that has used more than half of its only segment. */
    private static MemoryDisk diskWithALog() {
        MemoryDisk disk = new MemoryDisk(1);
        try {
            WriteAheadLog log = open(disk).log();
            log.append(1, new Created(101, new Configuration(1, List.of(1L, 2L, 3L))));
            persist(log, 1, OLD_VOTE, new Entry(1, 1, EntryType.COMMANDS, new byte[40_000]));
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
        return disk;
    }

    /** Cuts the power, and opens the log again on a disk with this much free room. */
    private static WriteAheadLog restarted(MemoryDisk disk, long freeBytes) throws IOException {
        disk.powerLoss();
        disk.faults().setCapacityBytes(disk.usedBytes() + freeBytes);
        return open(disk).log();
    }

    private static WriteAheadLog.Opened open(MemoryDisk disk) throws IOException {
        return openLog(disk, OPTIONS, disk.changes());
    }
}
