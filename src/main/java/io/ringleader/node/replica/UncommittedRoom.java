package io.ringleader.node.replica;

/**
 * Limits the total size of the entries that are not committed yet, or not on this node's own disk yet. The limit also
 * includes the requests that a new leader keeps until it knows the time of the partition. There is one limit for all
 * partitions that the node leads. Each partition also has its own limit. But if a node leads very many partitions, the
 * sum of their limits can exceed its memory.
 *
 * <p>Suppose the followers of some partitions answer heartbeats but append nothing, because their disks are full or
 * stuck. Then this node stays the leader of these partitions, and their uncommitted entries could fill all the room. So
 * a quarter of the room is reserved for partitions that have no uncommitted entries. A healthy partition can use this
 * quarter for one batch at a time: when the batch is committed, the partition may append the next one. Healthy
 * partitions have to wait only if the first batches of stuck partitions fill the quarter, too.
 *
 * <p>Other failures fill the room only for a short time, because the leader steps down. If it gets no replies, it does
 * so after the shortest election timeout. If its own disk hangs, it transfers its leadership, see {@link LeaderRule}.
 */
public final class UncommittedRoom {
    private static final int PARTS = 4;

    private final long maxBytes;
    private long bytes;
    private long refusals;

    UncommittedRoom(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Returns whether there is room for a proposal, and counts refusals. If no other entries are uncommitted, even a
     * proposal that is larger than the whole room is accepted.
     *
     * @param isFirst whether the proposal may use the reserved quarter. This is allowed if the partition has no
     *     uncommitted entries yet. It is also allowed for a time stamp without commands, because reads wait for it, unless many
     *     entries of the partition wait already
     */
    boolean admits(long proposalBytes, boolean isFirst) {
        long roomBytes = isFirst ? maxBytes : maxBytes - maxBytes / PARTS;
        boolean admitted = bytes == 0 || bytes + proposalBytes <= roomBytes;
        if (!admitted) {
            refusals++;
        }
        return admitted;
    }

    void add(long entryBytes) {
        bytes += entryBytes;
    }

    public long bytes() {
        return bytes;
    }

    /** Number of refusals since the node started. */
    public long refusals() {
        return refusals;
    }
}
