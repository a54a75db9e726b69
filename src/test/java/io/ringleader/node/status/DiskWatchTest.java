package io.ringleader.node.status;

import static io.ringleader.storage.Storage.openLog;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.VirtualProcess;
import io.ringleader.lab.sim.VirtualWorld;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.persist.DiskSpace;
import io.ringleader.node.persist.LogWriter;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the client loop notices a disk that hangs, and does not blame the disk for a busy processor. */
class DiskWatchTest {
    private final VirtualWorld world = new VirtualWorld(1, 0);
    private final VirtualProcess process = world.process("node1");
    private final Loop clientLoop = process.loop("client", 0);
    private final Loop logLoop = process.loop("log", 0);
    private final CapturedLog log = new CapturedLog(DiskWatch.class);
    private final MemoryDisk disk = new MemoryDisk(1);
    private DiskWatch watch;

    private static final class Nobody implements LogWriter.Listener {
        @Override
        public void onDurable(long token) {}

        @Override
        public void onDiskSpace(DiskSpace room) {}

        @Override
        public void onDiscarded(Map<Integer, Long> lastIndexes) {}

        @Override
        public void onLogTooLong(List<Integer> partitions) {}
    }

    @BeforeEach
    void start() throws IOException {
        WriteAheadLog.Options options = new WriteAheadLog.Options(64 << 10, 1 << 10);
        WriteAheadLog wal = openLog(disk, options, 1).log();
        LoopRef<LogWriter.Listener> raft = new LoopRef<>(clientLoop);
        raft.set(new Nobody());
        LoopRef<LogWriter> writer = new LoopRef<>(logLoop);
        writer.set(new LogWriter(logLoop, world, disk, wal, 1 << 20, 1 << 20, raft, null));
        watch = new DiskWatch(clientLoop, disk, writer);
        clientLoop.execute(watch::start);
        world.runMillis(5_500);
    }

    @AfterEach
    void stopListening() {
        log.close();
    }

    private Map<String, Long> stats() {
        Map<String, Long> stats = new HashMap<>();
        watch.report(stats::put, 0);
        return stats;
    }

    @Test
    void aDiskThatAnswersIsNotLogged() {
        assertThat(log.warnings()).isEmpty();
        assertThat(stats()).containsEntry("disk_hangs_millis", 0L).containsKey("disk_usable_bytes");
    }

    @Test
    void loopsThatGetNoProcessorAreNotTakenForADiskThatHangs() {
        process.stall("log", 10_000_000_000L);
        world.runMillis(3_000);
        assertThat(stats()).containsEntry("disk_hangs_millis", 0L);
        process.stall("client", 10_000_000_000L);
        world.runMillis(15_000);
        assertThat(log.warnings()).isEmpty();
    }

    /** The sync cannot return while the process stands still, and returns soon afterwards. */
    @Test
    void aPauseOfTheProcessDuringASyncIsNotTakenForADiskThatHangs() {
        disk.hangWhile(() -> world.elapsedNanos() < 16_200_000_000L);
        world.runMillis(600);
        process.standStill(10_000_000_000L);
        world.runMillis(10_050);
        assertThat(stats()).containsEntry("disk_hangs_millis", 0L);
        world.runMillis(2_000);
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void aDiskThatHangsIsLoggedOnce() {
        disk.hangWhile(() -> process.isStalled("log"));
        process.stall("log", 10_000_000_000L);
        world.runMillis(2_000);
        assertThat(log.warnings())
                .singleElement()
                .asString()
                .startsWith("The disk hangs: a write or an fsync has not returned");
        assertThat(stats().get("disk_hangs_millis")).isBetween(1_000L, 2_000L);
        world.runMillis(6_000);
        assertThat(log.warnings()).hasSize(1);
        world.runMillis(3_000);
        assertThat(log.warnings()).hasSize(2).last().asString().startsWith("The disk answers again, after 9");
        assertThat(stats()).containsEntry("disk_hangs_millis", 0L);
    }
}
