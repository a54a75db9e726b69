package io.ringleader.lab.sim;

import java.util.List;
import java.util.Random;

/**
 * The kinds of disk faults that a simulation injects. A node can notice each of these faults, at once or at its next
 * start. Other faults are left out, because the node would continue without data that it has promised to keep.
 */
public enum DiskFault {
    /**
     * A bit of the log flips. The bytes of the last sync are spared, because a node cannot distinguish damage to them
     * from an unfinished write.
     */
    LOG_ROT(true),
    SNAPSHOT_ROT(true),
    /** A sector of the log becomes unreadable. */
    LOG_UNREADABLE(true),
    SNAPSHOT_UNREADABLE(true),
    /**
     * The disk reports a write to the log as durable, but has lost it. The node can notice the loss only with the help
     * of a later write, see {@link DiskFaults#loseNextSyncOnceFollowed}.
     */
    LOST_WRITE(true),
    /**
     * The disk reports a write to the log as durable, but has written it to another file. The node can notice the fault
     * only with the help of a later write, see {@link DiskFaults#loseNextSyncOnceFollowed}.
     */
    MISDIRECTED_WRITE(true),
    /** The next read returns one wrong bit. The stored bytes are right. */
    FLIP_ON_READ(false),
    /** One write fails. */
    FAILED_WRITE(false),
    /** One sync fails. Later syncs succeed, but never write the bytes of the failed sync. */
    FAILED_SYNC(false);

    private static final String LOG = "wal/";
    private static final String SEGMENT = ".log";
    private static final String SNAPSHOTS = "snapshots/";
    private static final String SNAPSHOT = ".snap";

    private final boolean costsState;

    DiskFault(boolean costsState) {
        this.costsState = costsState;
    }

    /**
     * Returns whether the fault destroys durable data, so that other replicas must send this data to the node again.
     */
    public boolean costsState() {
        return costsState;
    }

    /**
     * Lets the fault happen now, or prepares it for the next read, write or sync that it can hit.
     *
     * @return false if the disk has nothing that the fault could hit
     */
    public boolean strike(MemoryDisk disk, Random random) {
        return switch (this) {
            case LOG_ROT -> disk.rot(DiskFault::isSegment, true).isPresent();
            case SNAPSHOT_ROT -> disk.rot(DiskFault::isSnapshot, false).isPresent();
            case LOG_UNREADABLE -> disk.breakAnySector(DiskFault::isSegment).isPresent();
            case SNAPSHOT_UNREADABLE ->
                disk.breakAnySector(DiskFault::isSnapshot).isPresent();
            case LOST_WRITE -> {
                disk.faults().loseNextSyncOnceFollowed(DiskFault::isSegment);
                yield true;
            }
            case MISDIRECTED_WRITE -> misdirect(disk, random);
            case FLIP_ON_READ -> {
                disk.faults().flipInNextRead(path -> isSegment(path) || isSnapshot(path));
                yield true;
            }
            case FAILED_WRITE -> {
                disk.faults().failWrites(DiskFaults.once(access -> isSegment(access.path())));
                yield true;
            }
            case FAILED_SYNC -> {
                disk.faults().failSyncs(DiskFaults.once(DiskFault::isSegment));
                yield true;
            }
        };
    }

    private static boolean isSegment(String path) {
        return path.startsWith(LOG) && path.endsWith(SEGMENT);
    }

    private static boolean isSnapshot(String path) {
        return path.startsWith(SNAPSHOTS) && path.endsWith(SNAPSHOT);
    }

    /**
     * Lets a write to the log go to another file and destroy a part of it. The other file is chosen at random, but it
     * is never the newest segment of the log. The node could not notice damage at the end of the newest segment: this
     * end would look as if it had never been written.
     */
    private static boolean misdirect(MemoryDisk disk, Random random) {
        List<String> segments =
                disk.paths().stream().filter(DiskFault::isSegment).toList();
        List<String> targets = disk.paths().stream()
                .filter(path -> isSnapshot(path) || (isSegment(path) && !path.equals(segments.getLast())))
                .toList();
        if (targets.isEmpty()) {
            return false;
        }
        String target = targets.get(random.nextInt(targets.size()));
        disk.faults()
                .misdirectNextSyncOnceFollowed(
                        DiskFault::isSegment,
                        new DiskFaults.Target(target, random.nextInt(disk.content(target).length)));
        return true;
    }
}
