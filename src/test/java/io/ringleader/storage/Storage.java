package io.ringleader.storage;

import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.raft.Durable;
import io.ringleader.storage.disk.Disk;
import io.ringleader.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** What many tests do with a log and its disk. */
public final class Storage {
    private Storage() {}

    /** Work that changes a disk. */
    public interface Work {
        void run() throws IOException;
    }

    /** Opens the log in the directory {@code wal}, and loads all its payloads. */
    public static WriteAheadLog.Opened openLog(Disk disk, WriteAheadLog.Options options, long seed) throws IOException {
        return WriteAheadLog.open(disk, "wal", options, new Random(seed), group -> 0);
    }

    /** Appends the records, and syncs the log. */
    public static void persist(WriteAheadLog log, int group, Durable... records) throws IOException {
        for (Durable record : records) {
            log.append(group, record);
        }
        log.sync();
    }

    /** Runs the work, and returns whether a loss of power has interrupted it. */
    public static boolean losesPower(Work work) throws IOException {
        try {
            work.run();
            return false;
        } catch (MemoryDisk.PowerLost _) {
            return true;
        }
    }

    /** Returns the paths that match the regular expression, in their order. */
    public static List<String> paths(MemoryDisk disk, String pattern) {
        return disk.paths().stream().filter(path -> path.matches(pattern)).toList();
    }

    public static String lastPath(MemoryDisk disk, String pattern) {
        return paths(disk, pattern).stream().reduce((one, other) -> other).orElseThrow();
    }

    public static String newestSegment(MemoryDisk disk) {
        return lastPath(disk, ".*\\.log");
    }
}
