package io.ringleader.node.replica;

import io.ringleader.node.persist.DiskSpace;

/**
 * Keeps the log from taking the room on disk that one snapshot needs. Suppose clients write faster than the node takes
 * snapshots: the log would fill the disk, and without room for a snapshot, the node could never shorten the log again.
 *
 * @param logBytes by how much the log may grow until the snapshot is complete
 */
record SnapshotDiskReserve(long snapshotBytes, long logBytes) {
    static final SnapshotDiskReserve PLENTY = new SnapshotDiskReserve(0, Long.MAX_VALUE);

    /** @param freedBytes how much more room the disk may have by now than it has reported */
    static SnapshotDiskReserve of(long snapshotBytes, DiskSpace space, long freedBytes) {
        if (space.usableBytes() < snapshotBytes - freedBytes) {
            return PLENTY; // this snapshot will fail, so writes would wait in vain
        }
        // Clients that write little never wait, even on a nearly full disk.
        long leastBytes = Math.min(snapshotBytes / 8, space.wantedBytes() / 32);
        long spareBytes = space.usableBytes() - snapshotBytes - space.wantedBytes();
        return new SnapshotDiskReserve(snapshotBytes, Math.max(leastBytes, spareBytes / 2));
    }

    /**
     * Returns whether new entries must wait for the next piece of the snapshot. The log gets half of its room at once, and
     * the rest piece by piece, so that writes wait often but never for long.
     */
    boolean holdsBack(long loggedBytes, long writtenBytes) {
        double progress = Math.min(1, (double) writtenBytes / Math.max(1, snapshotBytes));
        return loggedBytes > logBytes * (1 + progress) / 2;
    }
}
