package io.ringleader.node.persist;

import static io.ringleader.storage.Storage.openLog;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.VirtualProcess;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Created;
import io.ringleader.raft.Deleted;
import io.ringleader.raft.Durable;
import io.ringleader.raft.Entry;
import io.ringleader.raft.EntryType;
import io.ringleader.raft.HardState;
import io.ringleader.raft.SnapshotPoint;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogWriterTest {
    private static final WriteAheadLog.Options OPTIONS = new WriteAheadLog.Options(64 << 10, 32 << 10);

    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final VirtualProcess process = world.process("node1");
    private final Loop loop = process.loop("log", 0);
    private final MemoryDisk disk = new MemoryDisk(1);
    private final List<String> events = new ArrayList<>();
    private LogWriter writer;
    private long nextIndex = 1;
    private long nextToken = 1;

    @BeforeEach
    void open() throws IOException {
        WriteAheadLog wal = openLog(disk, OPTIONS, 1).log();
        LoopRef<LogWriter.Listener> raft = new LoopRef<>(loop);
        raft.set(new LogWriter.Listener() {
            @Override
            public void onDurable(long token) {
                events.add("durable " + token);
            }

            @Override
            public void onDiskSpace(DiskSpace room) {
                events.add(room.full() ? room.logWaits() ? "waits" : "full" : "room");
            }

            @Override
            public void onDiscarded(Map<Integer, Long> lastIndexes) {}

            @Override
            public void onLogTooLong(List<Integer> partitions) {
                events.add("too long " + partitions);
            }
        });
        LoopRef<SnapshotKeeper> snapshots = new LoopRef<>(loop);
        snapshots.set(new SnapshotKeeper(null, 0) {
            @Override
            public void deleteOlder(int partition, SnapshotPoint point) {
                events.add("snapshot " + partition + "=" + point);
            }
        });
        writer = new LogWriter(loop, world, disk, wal, 200 << 10, 1 << 20, raft, snapshots);
        write(new Created(1, Configuration.NONE), new HardState(1, 1));
        events.clear();
    }

    private void append(Durable... durables) {
        long token = nextToken++;
        loop.execute(() -> writer.append(token, List.of(new LogWriter.Append(3, List.of(durables), Long.MAX_VALUE))));
    }

    /** Appends the records, and gives the writer a millisecond for them. */
    private void write(Durable... durables) {
        append(durables);
        world.runMillis(1);
    }

    private Entry entry(int bytes) {
        return new Entry(nextIndex++, 1, EntryType.COMMANDS, new byte[bytes]);
    }

    private int recoveredEntries() throws IOException {
        disk.powerLoss();
        return openLog(disk, OPTIONS, 1).groups().get(3).entries().size();
    }

    @Test
    void aBurstBecomesDurableWithOneSync() throws IOException {
        append(entry(10));
        append(entry(10), entry(10));
        append(entry(10));
        long changes = disk.changes();
        world.runMillis(1);
        assertThat(events).containsExactly("durable 4");
        assertThat(disk.changes() - changes)
                .as("one write and one sync, and a step of the spare")
                .isLessThanOrEqualTo(4);
        assertThat(recoveredEntries()).isEqualTo(4);
    }

    @Test
    void waitingRecordsAreWrittenOnceAFullDiskHasRoom() throws IOException {
        disk.faults().setCapacityBytes(0);
        for (int i = 0; i < 10; i++) {
            append(entry(20_000));
            world.runMillis(100);
        }
        assertThat(events).containsOnlyOnce("full", "waits");
        assertThat(events.subList(events.indexOf("full"), events.size())).doesNotContain("room");
        assertThat(events.indexOf("full"))
                .as("the full disk is reported before a record does not fit")
                .isLessThan(events.indexOf("waits"));
        world.runMillis(5_000);
        assertThat(events).endsWith("waits");
        disk.faults().setCapacityBytes(Long.MAX_VALUE);
        world.runMillis(600);
        assertThat(events.subList(events.indexOf("waits"), events.size()))
                .contains("durable 11")
                .endsWith("room");
        assertThat(recoveredEntries()).isEqualTo(10);
    }

    @Test
    void aDiskIsNotFullWhileTheLogCanDeleteEntriesOfLaggingFollowers() {
        disk.faults().setCapacityBytes(150_000); // no room for a spare segment
        write(entry(20_000), entry(20_000), entry(20_000));
        write(entry(26_000));
        disk.faults().setCapacityBytes(1 << 20); // otherwise the log would not keep the entries at all
        loop.execute(() ->
                writer.append(nextToken++, List.of(new LogWriter.Append(3, List.of(new SnapshotPoint(4, 1)), 0))));
        world.runMillis(1);
        assertThat(segments()).as("the snapshot contains all their entries").isEqualTo(2);
        disk.faults().setCapacityBytes(200 << 10);
        write(entry(3_000));
        assertThat(segments()).isEqualTo(1);
        loop.execute(writer::checkSpace);
        world.runMillis(1_000);
        loop.execute(writer::checkSpace);
        world.runMillis(1);
        assertThat(events).contains("room").doesNotContain("full");
    }

    @Test
    void aWriteDoesNotWaitUntilAllObsoleteSegmentsAreDeleted() {
        for (int i = 0; i < 7; i++) {
            write(entry(20_000));
        }
        write(new SnapshotPoint(7, 1));
        write(entry(10));
        assertThat(events).endsWith("durable 10");
        assertThat(segments()).isEqualTo(2);

        world.runMillis(100);
        assertThat(segments()).isEqualTo(1);
    }

    private long segments() {
        return disk.paths().stream().filter(path -> path.endsWith(".log")).count();
    }

    @Test
    void aFailedSyncIsFinal() {
        List<Throwable> failures = new ArrayList<>();
        process.onLoopFailure((name, cause) -> failures.add(cause));
        disk.faults().failSyncs(path -> true);
        write(entry(10));
        assertThat(failures).singleElement().isInstanceOf(UncheckedIOException.class);
        disk.faults().failSyncs(path -> false);
        loop.execute(() -> assertThatThrownBy(() ->
                        writer.append(9, List.of(new LogWriter.Append(3, List.of(entry(10)), Long.MAX_VALUE))))
                .hasMessageContaining("failed"));
        world.runMillis(1_000);
        assertThat(events).as("nothing is acknowledged any more").isEmpty();
    }

    @Test
    void aLogThatIsTooLongNamesThePartitionThatKeepsIt() {
        for (int i = 0; i < 20; i++) {
            write(entry(20_000));
        }
        assertThat(events).contains("too long [3]");
        write(new SnapshotPoint(20, 1));
        assertThat(events).contains("snapshot 3=20@1");
        events.clear();
        write(entry(10));
        assertThat(events).containsExactly("durable 23");
    }

    /** The files of the replica may be deleted before another loop reads them. */
    @Test
    void aDeletedReplicaReportsNoSnapshot() {
        append(new SnapshotPoint(5, 1));
        write(new Deleted());
        assertThat(events).containsExactly("durable 3");
    }
}
