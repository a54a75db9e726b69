package io.ringleader.storage.wal;

import static io.ringleader.storage.Storage.openLog;
import static io.ringleader.storage.Storage.persist;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.invariant.Invariant;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.PersistentState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.disk.DiskFullException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WriteAheadLogTest {
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(8 * 1024, 1 << 20);
    private final MemoryDisk disk = new MemoryDisk(1);

    @Test
    void onlySyncedRecordsAreRecovered() throws IOException {
        WriteAheadLog log = withReplicas(7);
        persist(log, 7, new HardState(3, Long.MAX_VALUE), new Entry(1, 3, EntryType.NOOP, new byte[] {1, 2, 3}));
        log.append(7, new Entry(2, 3, EntryType.COMMANDS, new byte[0]));
        assertThat(log.bufferedBytes()).isEqualTo(RecordFormat.HEADER_BYTES);
        assertThat(restarted().groups())
                .isEqualTo(Map.of(
                        7,
                        new PersistentState(
                                replica(7).server(),
                                new HardState(3, Long.MAX_VALUE),
                                SnapshotPoint.NONE,
                                replica(7).configuration(),
                                List.of(new Entry(1, 3, EntryType.NOOP, new byte[] {1, 2, 3})))));
    }

    @Test
    void aDeletedReplicaNeedsNoSegment() throws IOException {
        WriteAheadLog log = withReplicas(1);
        rollWithGroup(log, 1, 1);
        append(log, 2, "2@1");
        persist(log, 2, new SnapshotPoint(2, 1));
        assertThat(log.groupsPinningOldestSegment()).containsExactly(1);
        log.append(1, new Deleted());
        assertThat(log.deleteObsoleteSegments())
                .as("a deletion that is not synced frees nothing")
                .isZero();
        log.sync();
        assertThat(log.groupsPinningOldestSegment()).isEmpty();
        assertThat(log.deleteObsoleteSegments()).isEqualTo(1);
        assertThat(restarted().groups()).containsOnlyKeys(2);
    }

    @Test
    void aDeletionIsRepeatedInEachSegmentUntilTheGroupIsForgotten() throws IOException {
        WriteAheadLog log = withReplicas(1, 2);
        persist(log, 1, new Deleted());
        for (int start = 0; start < 3; start++) {
            inANewSegment(log);
            WriteAheadLog.Opened recovery = restarted();
            assertThat(recovery.deleted()).containsExactly(1);
            log = recovery.log();
        }
        log.forget(1);
        inANewSegment(log);
        assertThat(restarted().deleted()).isEmpty();
    }

    @Test
    void aReplicaBeginsOnlyAfterTheFormerOneIsForgotten() throws IOException {
        WriteAheadLog log = withReplicas(1);
        assertThatThrownBy(() -> log.append(1, replica(2))).hasMessageContaining("Group 1 has a replica");
        assertThatThrownBy(() -> log.forget(1)).hasMessageContaining("only after its deletion is durable");
        log.append(1, new Deleted());
        assertThatThrownBy(() -> log.forget(1)).hasMessageContaining("only after its deletion is durable");
        log.sync();
        assertThatThrownBy(() -> log.append(1, replica(2))).hasMessageContaining("not forgotten yet");
        log.forget(1);
        persist(log, 1, replica(2));
        assertThat(restarted().groups()).containsEntry(1, PersistentState.of(replica(2)));
    }

    @Test
    void recordsWithoutAReplicaAreRefused() throws IOException {
        WriteAheadLog log = withReplicas(1);
        assertThatThrownBy(() -> log.append(2, HardState.INITIAL)).hasMessageContaining("Group 2 has no replica yet");
        log.append(1, new Deleted());
        assertThatThrownBy(() -> append(log, 1, "1@1")).hasMessageContaining("The replica of group 1 was deleted");
        log.sync();
        assertThat(restarted().groups()).isEmpty();
    }

    @Test
    void entriesThatCannotBeInASnapshotMoveToTheNextSegment() throws IOException {
        WriteAheadLog log = withReplicas(1, 9);
        append(log, 1, "1..5@1");
        log.append(1, new SnapshotPoint(2, 1));
        appendAndSync(log, 1, "6..7@2");
        log.moveToNextSegment(List.of(1));
        rollWithGroup(log, 9, 1);
        persist(log, 9, new SnapshotPoint(1, 1));
        assertThat(log.deleteObsoleteSegments()).isEqualTo(1);
        appendAndSync(log, 1, "7..8@3");
        assertThat(restarted().groups().get(1).entries())
                .extracting(entry -> entry.index() + "@" + entry.term())
                .containsExactly("3@1", "4@1", "5@1", "6@2", "7@3", "8@3");
    }

    @Test
    void damagedEntriesAreNotMoved() throws IOException {
        WriteAheadLog log = withReplicas(1, 9);
        log.sync();
        persist(log, 1, new Entry(1, 1, EntryType.COMMANDS, new byte[100]));
        byte[] segment = disk.content("wal/0000000000000001.log");
        int last = segment.length - 1;
        while (segment[last] == 0) {
            last--;
        }
        disk.flipBit("wal/0000000000000001.log", last, 1);
        log.moveToNextSegment(List.of(1));
        rollWithGroup(log, 9, 1);
        assertThat(log.groupsPinningOldestSegment()).contains(1);
    }

    @Test
    void entriesThatAreLargerThanASegmentAreNotMoved() throws IOException {
        WriteAheadLog log = withReplicas(1, 9);
        persist(log, 1, new Entry(1, 1, EntryType.COMMANDS, new byte[9000]));
        log.moveToNextSegment(List.of(1));
        rollWithGroup(log, 9, 1);
        assertThat(log.groupsPinningOldestSegment()).contains(1);
    }

    @Test
    void entriesThatAreLargerThanASegmentAreMovedOnceTheLogIsTwiceAsLong() throws IOException {
        WriteAheadLog log = withReplicas(1, 9);
        persist(log, 1, new Entry(1, 1, EntryType.COMMANDS, new byte[9000]));
        persist(log, 9, new Entry(1, 1, EntryType.COMMANDS, new byte[9000]));
        log.moveToNextSegment(List.of(1));
        persist(log, 9, new Entry(2, 1, EntryType.COMMANDS, new byte[9000]), new SnapshotPoint(2, 1));
        log.deleteObsoleteSegments();
        assertThat(disk.paths()).filteredOn(path -> path.endsWith(".log")).hasSize(1);
    }

    @Test
    void theGroupsThatPinTheOldestSegmentAreThoseWithAnEntryInIt() throws IOException {
        WriteAheadLog log = withReplicas(3, 4, 9);
        append(log, 3, "1..2@1");
        appendAndSync(log, 4, "1..2@1");
        assertThat(log.groupsPinningOldestSegment()).isEmpty();
        rollWithGroup(log, 9, 1);
        appendAndSync(log, 4, "1@2");
        assertThat(log.groupsPinningOldestSegment()).containsExactly(3, 9);
        log.append(3, new SnapshotPoint(2, 1));
        log.append(9, new SnapshotPoint(1, 1));
        assertThat(log.deleteObsoleteSegments())
                .as("a mark that is not synced frees nothing")
                .isZero();
        log.sync();
        assertThat(log.groupsPinningOldestSegment()).isEmpty();
        assertThat(log.deleteObsoleteSegments()).isEqualTo(1);
        assertThat(restarted().groups().get(4).entries())
                .extracting(Entry::term)
                .containsExactly(2L);
    }

    @Test
    void aBrokenRuleIsNotBlamedOnTheDisk() throws IOException {
        WriteAheadLog log = withReplicas(1);
        disk.faults().failSyncs(path -> {
            Invariant.require(false, "a rule");
            return false;
        });
        assertThatThrownBy(() -> appendAndSync(log, 1, "1..3@1")).isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void aBatchLargerThanASegmentGetsASegmentOfItsOwnSize() throws IOException {
        WriteAheadLog log = withReplicas(1);
        appendAndSync(log, 1, "1..3@1");
        log.append(1, new Entry(4, 1, EntryType.COMMANDS, new byte[100_000]));
        persist(log, 1, new Entry(5, 1, EntryType.COMMANDS, new byte[100_000]));
        appendAndSync(log, 1, "6@1");
        assertThat(log.totalBytes())
                .isEqualTo(disk.paths().stream()
                        .filter(path -> path.startsWith("wal/"))
                        .mapToLong(path -> disk.content(path).length)
                        .sum());
        assertThat(restarted().groups().get(1).entries()).hasSize(6);
    }

    @Test
    void aFailedFsyncIsFinal() throws IOException {
        WriteAheadLog log = withReplicas(1);
        appendAndSync(log, 1, "1@1");
        append(log, 1, "2@1");
        disk.faults().failSyncs(path -> true);
        assertThatThrownBy(log::sync).hasMessageContaining("has to stop");
        disk.faults().failSyncs(path -> false);
        assertThatThrownBy(log::sync).hasMessageContaining("is not used any more");
        assertThatThrownBy(log::deleteObsoleteSegments).hasMessageContaining("is not used any more");
        assertThatThrownBy(() -> append(log, 1, "3@1")).isInstanceOf(IllegalStateException.class);
        log.close();
    }

    @Test
    void theBufferIsWrittenOnceAFullDiskHasRoom() throws IOException {
        WriteAheadLog log = withReplicas(1);
        appendAndSync(log, 1, "1@1");
        disk.faults().setCapacityBytes(log.totalBytes() + 1000);
        log.append(1, new Entry(2, 1, EntryType.COMMANDS, new byte[6000]));
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(log::sync).isInstanceOf(DiskFullException.class);
            log.append(1, new Entry(3 + attempt, 1, EntryType.COMMANDS, new byte[10]));
        }
        assertThat(disk.paths())
                .as("nothing is left of the attempts")
                .containsExactly("wal.newest", "wal/0000000000000001.log");
        disk.faults().setCapacityBytes(Long.MAX_VALUE);
        log.sync();
        assertThat(restarted().groups().get(1).entries()).hasSize(5);
    }

    @Test
    void aFullDiskWhenASegmentBeginsIsNotFinal() throws IOException {
        WriteAheadLog log = withReplicas(1);
        disk.faults().setCapacityBytes(8 * 1024 + 50);
        append(log, 1, "1@1");
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(log::sync).isInstanceOf(DiskFullException.class);
        }
        assertThat(disk.exists("wal.newest")).isFalse();
        disk.faults().setCapacityBytes(8 * 1024 + 1000);
        log.sync();
        assertThat(restarted().groups().get(1).entries()).hasSize(1);
    }

    @Test
    void aSegmentIsNotFilledIfTheDiskHasTooLittleRoom() throws IOException {
        WriteAheadLog log = withReplicas(1);
        disk.faults().setCapacityBytes(8 * 1024 - 1);
        disk.faults().failWrites(access -> true);
        assertThatThrownBy(log::sync).as("nothing is written").isInstanceOf(DiskFullException.class);
    }

    @Test
    void theSegmentRecordedAsNewestIsNotDeleted() throws IOException {
        WriteAheadLog log = withReplicas(1);
        append(log, 1, "1@1");
        persist(log, 1, new SnapshotPoint(1, 1));
        WriteAheadLog next = restarted().log();
        next.append(1, new HardState(2, 0));
        // the segment exists, but its number is not recorded
        disk.faults().failWrites(access -> access.path().startsWith("wal.newest"));
        assertThatThrownBy(next::sync).hasMessageContaining("is not used any more");
        disk.faults().clear();
        disk.killProcess();
        assertThat(open().log().deleteObsoleteSegments()).isZero();
        assertThat(disk.paths()).contains("wal/0000000000000001.log", "wal/0000000000000002.log");
        WriteAheadLog again = restarted().log();
        persist(again, 1, new HardState(2, 0));
        assertThat(again.deleteObsoleteSegments()).isEqualTo(2);
        assertThat(restarted().groups().get(1).hardState().term()).isEqualTo(2);
    }

    @Test
    void aPreparedSpareBecomesTheNextSegment() throws IOException {
        WriteAheadLog log = withReplicas(1);
        persist(log, 1, new Entry(1, 1, EntryType.COMMANDS, new byte[3000]));
        for (int step = 0; step < 20; step++) {
            log.prepareSpare(1000);
        }
        assertThat(disk.content("wal/spare.tmp")).hasSize(8 * 1024);
        disk.faults().setCapacityBytes(2 * 8 * 1024 + 1000);
        persist(log, 1, new Entry(2, 1, EntryType.COMMANDS, new byte[3000]));
        assertThat(disk.paths()).containsExactly("wal.newest", "wal/0000000000000001.log", "wal/0000000000000002.log");
        disk.faults().setCapacityBytes(1);
        log.prepareSpare(1000);
        appendAndSync(log, 1, "3@1");
        assertThat(restarted().groups().get(1).entries()).hasSize(3);
    }

    @Test
    void theFirstWriteAfterAStartFindsItsSegmentFilled() throws IOException {
        withReplicas(1).sync();
        WriteAheadLog log = restarted().log();
        log.prepareFirstSegment();
        assertThat(disk.content("wal/spare.tmp")).hasSize(8 * 1024);
        appendAndSync(log, 1, "1@1");
        assertThat(disk.exists("wal/spare.tmp")).isFalse();
    }

    @Test
    void manyStartsWithoutAWriteTakeNoSpace() throws IOException {
        WriteAheadLog log = withReplicas(1);
        appendAndSync(log, 1, "1@1");
        List<String> before = disk.paths();
        for (int start = 0; start < 10; start++) {
            restarted().log().close();
        }
        assertThat(disk.paths()).isEqualTo(before);
    }

    @Test
    void entriesThatLeaveAGapAreRefused() throws IOException {
        WriteAheadLog log = withReplicas(1);
        append(log, 1, "1..3@1");
        log.append(1, new HardState(5, 0));
        log.append(1, new SnapshotPoint(2, 1));
        assertThatThrownBy(() -> log.append(1, new Entry(5, 1, EntryType.COMMANDS, new byte[0])))
                .hasMessageContaining("would leave a gap");
        assertThatThrownBy(() -> log.append(1, new Entry(2, 1, EntryType.COMMANDS, new byte[0])))
                .hasMessageContaining("snapshot up to index 2");
        assertThatThrownBy(() -> log.append(1, new SnapshotPoint(1, 1))).hasMessageContaining("cannot go back");
        assertThatThrownBy(() -> log.append(1, new HardState(4, 0))).hasMessageContaining("cannot go back to term 4");
        assertThatThrownBy(() -> log.append(1, new Entry(4, 1, EntryType.COMMANDS, new byte[(1 << 20) + 1])))
                .hasMessageContaining("limit");
        log.sync();
        assertThat(restarted().groups().get(1).entries())
                .extracting(Entry::index)
                .containsExactly(3L);
    }

    /** Writes so much that the log begins a new segment and deletes all older ones. */
    private static void inANewSegment(WriteAheadLog log) throws IOException {
        persist(log, 2, new Entry(1, 1, EntryType.COMMANDS, new byte[8000]));
        assertThat(log.deleteObsoleteSegments()).isPositive();
    }

    /**
     * Appends a large entry to the group. Then creates a replica of the next group, with another large entry. This
     * second batch does not fit into the segment, so the log begins a new one.
     */
    private static void rollWithGroup(WriteAheadLog log, int group, long index) throws IOException {
        persist(log, group, new Entry(index, 1, EntryType.COMMANDS, new byte[2500]));
        persist(log, group + 1, replica(group + 1), new Entry(1, 1, EntryType.COMMANDS, new byte[2500]));
    }

    /** Appends small entries by index and term: {@code 1..5@9} are the entries 1 to 5 of term 9. */
    private static void append(WriteAheadLog log, int group, String entries) {
        String[] parts = entries.split("\\.\\.|@");
        long term = Long.parseLong(parts[parts.length - 1]);
        long last = Long.parseLong(parts[parts.length - 2]);
        for (long index = Long.parseLong(parts[0]); index <= last; index++) {
            log.append(group, new Entry(index, term, EntryType.COMMANDS, new byte[] {(byte) index}));
        }
    }

    private static void appendAndSync(WriteAheadLog log, int group, String entries) throws IOException {
        append(log, group, entries);
        log.sync();
    }

    static Created replica(int group) {
        return new Created(100 + group, new Configuration(1, List.of(1L, 2L, 3L)));
    }

    /** A new log with replicas of these groups. Their creation is not synced. */
    private WriteAheadLog withReplicas(int... groups) throws IOException {
        WriteAheadLog log = open().log();
        for (int group : groups) {
            log.append(group, replica(group));
        }
        return log;
    }

    private WriteAheadLog.Opened restarted() throws IOException {
        disk.powerLoss();
        return open();
    }

    private WriteAheadLog.Opened open() throws IOException {
        return openLog(disk, OPTIONS, disk.changes());
    }
}
