package io.ringleader.node.status;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.loop.LoopRef;
import io.ringleader.node.persist.DiskSpace;
import io.ringleader.node.persist.LogWriter;
import io.ringleader.storage.disk.Disk;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when the disk hangs, and regularly asks the log loop how much space the disk has. A thread that waits for
 * the disk cannot report this, so this class logs the warning.
 *
 * <p>The disk hangs if the same call of the file system is open at several checks in a row. How long the log loop takes
 * to answer does not matter, because a busy processor delays it, too.
 */
public final class DiskWatch {
    private static final Logger log = LoggerFactory.getLogger(DiskWatch.class);
    private static final long CHECK_NANOS = 1_000_000_000L;
    /**
     * While a call is open, this class checks more often. A late check counts only for this time. Suppose the whole
     * process stands still for ten seconds during a sync: that is not the fault of the disk.
     */
    private static final long FAST_CHECK_MILLIS = 250;
    /** If its disk hangs for this long, a node warns the operator. {@code RaftTimes} says when the node acts. */
    private static final long HANGS_MILLIS = 1_000;

    private final Loop loop;
    private final Disk disk;
    private final LoopRef<LogWriter> writer;

    private LogWriter.LogFacts found = LogWriter.LogFacts.UNKNOWN;
    private boolean asked;
    /** The call that was open at the last check; 0 if none was. */
    private long call;
    /** For how long {@link #call} was seen to be open. */
    private long openMillis;

    public DiskWatch(Loop loop, Disk disk, LoopRef<LogWriter> writer) {
        this.loop = loop;
        this.disk = disk;
        this.writer = writer;
    }

    public void start() {
        check();
    }

    private void ask() {
        if (!asked) {
            asked = true;
            writer.run(owned -> {
                LogWriter.LogFacts facts = owned.checkSpace();
                loop.execute(() -> {
                    asked = false;
                    found = facts;
                });
            });
        }
    }

    private void check() {
        long open = disk.oldestOpenCall();
        if (open != 0 && open == call) {
            openMillis += FAST_CHECK_MILLIS;
        } else {
            if (openMillis >= HANGS_MILLIS) {
                log.warn("The disk answers again, after {} ms.", openMillis);
            }
            call = open;
            openMillis = 0;
        }
        if (openMillis == HANGS_MILLIS) {
            log.warn(
                    "The disk hangs: a write or an fsync has not returned for {} ms. While its log waits, this node"
                            + " acknowledges no writes, and other nodes take over its leaderships. Check the disk.",
                    openMillis);
        }
        ask();
        loop.schedule(open == 0 ? CHECK_NANOS : FAST_CHECK_MILLIS * Clock.NANOS_PER_MILLI, this::check);
    }

    /** Returns the last facts that the log loop has sent. */
    LogWriter.LogFacts found() {
        return found;
    }

    /** Returns for how long the disk has not answered; 0 if that is less than {@link #HANGS_MILLIS}. */
    private long hangsMillis() {
        return openMillis >= HANGS_MILLIS && disk.oldestOpenCall() == call ? openMillis : 0;
    }

    private boolean areFilesGone() {
        return disk.isLost() || found.lacksSnapshot();
    }

    NodeFacts.Disk facts(long logLimitBytes, long damagedFiles, long trashBytes) {
        DiskSpace space = found.space();
        return new NodeFacts.Disk(
                space.full(),
                areFilesGone(),
                hangsMillis(),
                found.freeBytes(),
                trashBytes,
                space == DiskSpace.UNKNOWN ? -1 : space.usableBytes(),
                space.wantedBytes(),
                found.bytes(),
                logLimitBytes,
                damagedFiles,
                found.setAsideMillis());
    }

    /**
     * Reports old directories only if no stub may need them, because {@code status} then suggests deleting them. Stubs may also
     * be in the trash, and among damaged files.
     */
    void report(BiConsumer<String, Long> stat, long stubsInTrash) {
        DiskSpace space = found.space();
        stat.accept("disk_full", space.full() ? 1L : 0L);
        stat.accept("files_gone", areFilesGone() ? 1L : 0L);
        stat.accept("disk_hangs_millis", hangsMillis());
        if (space != DiskSpace.UNKNOWN) {
            stat.accept("disk_free_bytes", found.freeBytes());
            stat.accept("disk_usable_bytes", space.usableBytes());
            stat.accept("disk_wanted_bytes", space.wantedBytes());
        }
        stat.accept("damage_set_aside_millis", found.setAsideMillis());
        int stubs = disk.stubCount();
        if (stubs > 0) {
            stat.accept("replicas_without_snapshot", (long) stubs);
        } else if (stubsInTrash == 0
                && found.setAsideMillis() == 0
                && !found.oldDirectories().isEmpty()) {
            stat.accept("old_ring_directories", (long) found.oldDirectories().size());
        }
    }
}
