package io.ringleader.node.replica;

import java.util.HashMap;
import java.util.Map;

/**
 * Chooses the size of each chunk of a snapshot that this node sends. A chunk is small, because all other messages for the
 * follower's node wait behind it. But a transfer has only one chunk in flight. Suppose clients write 400 KB per round trip, and
 * each chunk had 256 KB: the log would outgrow the snapshot during the transfer. The leader would discard the entries after this
 * snapshot, and the follower would need one snapshot after the other.
 *
 * <p>So a chunk is enlarged by twice what clients have written to its partition since the previous chunk. The log then grows by
 * less than half of the snapshot, and the leader {@linkplain SnapshotState#onTaken keeps} more than that. The enlargement has two limits:
 *
 * <ul>
 *   <li>At the speed of the previous chunk, an enlarged chunk must arrive within half an election timeout. Otherwise the
 *       heartbeats of other partitions would be late.
 *   <li>The transfers that have sent a chunk within an election timeout share the size of one message equally.
 * </ul>
 *
 * <p>This class has no clock: callers pass the time.
 */
final class ChunkSizes {
    private static final int GROWTH_FACTOR = 2;

    private record Follower(int partition, long server) {}

    private record Chunk(long bytes, long logBytes, long sentNanos) {}

    private final long smallBytes;
    private final long messageBytes;
    private final long electionTimeoutNanos;

    /** The previous chunk of each transfer that has sent a chunk within an election timeout. */
    private final Map<Follower, Chunk> previous = new HashMap<>();

    ChunkSizes(long smallBytes, long messageBytes, long electionTimeoutNanos) {
        this.smallBytes = smallBytes;
        this.messageBytes = messageBytes;
        this.electionTimeoutNanos = electionTimeoutNanos;
    }

    /**
     * Chooses the size of the chunk that the leader sends now.
     *
     * @param logBytes the present size of the partition's log
     */
    int choose(int partition, long server, long logBytes, long nowNanos) {
        previous.values().removeIf(chunk -> nowNanos - chunk.sentNanos >= electionTimeoutNanos);
        Follower follower = new Follower(partition, server);
        Chunk last = previous.get(follower);
        long bytes = last == null ? smallBytes : Math.max(smallBytes, bytesAfter(last, logBytes, nowNanos));
        previous.put(follower, new Chunk(bytes, logBytes, nowNanos));
        return Math.toIntExact(bytes);
    }

    private long bytesAfter(Chunk last, long logBytes, long nowNanos) {
        long wantedBytes = smallBytes + GROWTH_FACTOR * (logBytes - last.logBytes);
        long timelyBytes = (long) (last.bytes * (electionTimeoutNanos / 2.0) / Math.max(1, nowNanos - last.sentNanos));
        long shareBytes = smallBytes + (messageBytes - smallBytes) / previous.size();
        return Math.min(wantedBytes, Math.min(timelyBytes, shareBytes));
    }
}
