package io.ringleader.node.persist;

import static io.ringleader.invariant.Invariant.expect;

/**
 * The free space on the disk of the log, as the log loop last checked it.
 *
 * @param full whether the log can hardly grow. This is true while the log waits, or if
 *     half of the newest segment is used, the disk has no space for another segment, and no old segment can be deleted.
 *     The other half is reserved for terms, votes and records of new snapshots. After new snapshots, the log can delete
 *     old segments
 * @param logWaits whether the last write to the log did not fit on the disk, or found no free file descriptor for a new
 *     segment. Until this write succeeds, no later write becomes durable
 * @param usableBytes free bytes of the file system, plus the size of the trash
 * @param wantedBytes how many bytes should be free. If fewer are free, the disk may soon be full
 */
public record DiskSpace(boolean full, boolean logWaits, long usableBytes, long wantedBytes) {
    public static final DiskSpace UNKNOWN = new DiskSpace(false, false, Long.MAX_VALUE, 0);

    public DiskSpace {
        expect(full || !logWaits, "a disk counts as full while the log waits");
    }
}
