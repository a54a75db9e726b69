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
 * less than half of the snapshot, and the leader {@linkplain SnapshotState#onTaken keeps} more than that.
 *
 * <p>This class has no clock: callers pass the time.
 */
final class ChunkSizes {
    private static final int BYTES_PER_LOG_BYTE = 2;

    private record Follower(int partition, long server) {}

    private record Chunk(long bytes, long logBytes, long sentNanos) {}

    private final long smallBytes;
    private final long extraMaxBytes;
    private final long slowNanos;

    /** The previous chunk of each transfer that has sent a chunk lately. */
    private final Map<Follower, Chunk> previous = new HashMap<>();

    /**
     * @param messageBytes the limit of a chunk. All transfers share the room between a small chunk and this limit, so that their
     *     enlargements together take less memory than one message
     * @param slowNanos if a round trip takes this long, the next chunk is small again. Also, a chunk is at most twice as large as
     *     the previous chunk. So on a slow link, other messages wait behind an enlarged chunk for at most twice this time
     */
    ChunkSizes(long smallBytes, long messageBytes, long slowNanos) {
        this.smallBytes = smallBytes;
        this.extraMaxBytes = Math.max(0, messageBytes - smallBytes);
        this.slowNanos = slowNanos;
    }

    /**
     * Chooses the size of the chunk that the leader sends now.
     *
     * @param logBytes the present size of the partition's log
     */
    int choose(int partition, long server, long logBytes, long nowNanos) {
        previous.values().removeIf(chunk -> nowNanos - chunk.sentNanos >= slowNanos);
        Follower follower = new Follower(partition, server);
        Chunk last = previous.get(follower);
        long bytes = smallBytes;
        if (last != null) {
            long extraBytes = BYTES_PER_LOG_BYTE * (logBytes - last.logBytes); // negative after a compaction
            bytes = Math.min(2 * last.bytes, smallBytes + Math.clamp(extraBytes, 0, extraMaxBytes / previous.size()));
        }
        previous.put(follower, new Chunk(bytes, logBytes, nowNanos));
        return Math.toIntExact(bytes);
    }
}
