package io.ringleader.config;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes limits that fit into a heap. The heap holds the items of a node, their log, and all unfinished requests.
 * With higher limits, a node could accept more data than fits into its heap, and crash. The other replicas have the
 * same data, so they would crash, too.
 */
public final class HeapLimits {
    private static final Logger log = LoggerFactory.getLogger(HeapLimits.class);
    private static final long MIB = 1L << 20;

    /**
     * How much of the heap is reserved for the node itself and for the young generation of the garbage collector. The
     * script {@code bin/ringleader} sets the size of the young generation.
     */
    private static final long OWN_MAX_BYTES = 48 * MIB;
    /** In a small heap, 1 / OWN_SHARE of the heap is reserved instead of {@link #OWN_MAX_BYTES}. */
    private static final int OWN_SHARE = 4;

    private static final long LOG_MIN_BYTES = 64 << 10;
    private static final long WAL_USUAL_BYTES = 1_024 * MIB;

    /** Percentage of the heap that stays free for the garbage collector. */
    private static final int COLLECTOR_PERCENT = 10;

    /**
     * 1 / LOG_SHARE of the heap is reserved for three things: the newest entries of each log, a list that says where
     * the older entries are on disk, and copies of items that clients change while a snapshot is written.
     */
    public static final int LOG_SHARE = 16;

    /**
     * How much heap a connection takes at most, without the requests and replies in its buffers. This includes the
     * first 12 KiB of its unanswered commands, which is enough for about 60 small commands.
     */
    private static final long CONNECTION_BYTES = 16 << 10;
    /**
     * All connections together may take 1 / CONNECTIONS_SHARE of the heap. So a heap of 2 GiB has room for the default
     * of 10,000 clients, and a heap of 512 MiB for 2,730.
     */
    private static final int CONNECTIONS_SHARE = 12;

    private HeapLimits() {}

    /**
     * Lowers the configured limits to what the heap has room for, on a node with this many partitions. A limit that is
     * 0 in the configuration gets its value here. If {@code walMaxBytes} is too small to work, this method raises it.
     * Logs a warning if the node can have fewer clients than configured.
     */
    public static Limits fit(Limits written, long partitions, long heapBytes) {
        Limits inForce = compute(written, partitions, heapBytes);
        if (inForce.maxConnections() < written.maxConnections()) {
            log.warn(
                    "This node serves at most {} clients instead of {} (limits.max_connections), because the heap"
                            + " may grow only to {} MiB. Start the node with -Xmx{}m, or lower max_connections.",
                    inForce.maxConnections(),
                    written.maxConnections(),
                    heapBytes / MIB,
                    written.maxConnections() * CONNECTION_BYTES * CONNECTIONS_SHARE / MIB + 1);
        }
        return inForce;
    }

    private static Limits compute(Limits written, long partitions, long heapBytes) {
        long room = heapBytes - heapBytes / 100 * COLLECTOR_PERCENT - Math.min(OWN_MAX_BYTES, heapBytes / OWN_SHARE);
        // in a very small heap, room / 16 and room / 32 are too small for the largest item, so Limits.of raises them
        Limits underWay = Limits.of(
                0,
                written.itemMaxBytes(),
                0,
                Math.min(written.clientBuffersMaxBytes(), room / 16),
                Math.min(written.uncommittedMaxBytes(), room / 32),
                0,
                0,
                0,
                0);
        // Only half of clientBuffersMaxBytes counts: this limit also includes unread replies, and they are outside the
        // heap.
        long underWayBytes =
                underWay.clientQueueMaxBytes() + underWay.clientBuffersMaxBytes() / 2 + underWay.uncommittedMaxBytes();
        long mostMemory = Math.max(0, room - underWayBytes - room / LOG_SHARE);
        long memory = written.memoryBytes() > 0 ? Math.min(written.memoryBytes(), mostMemory) : mostMemory;
        // A node applies all its logs again when it starts, and even an almost empty partition may have a long log. To
        // keep the start short, all logs together get only an eighth as many bytes as the items.
        long logShare = mostMemory / Math.max(1, partitions) / 8;
        return Limits.of(
                memory,
                written.itemMaxBytes(),
                Math.min(written.maxConnections(), heapBytes / CONNECTIONS_SHARE / CONNECTION_BYTES),
                underWay.clientBuffersMaxBytes(),
                underWay.uncommittedMaxBytes(),
                Math.min(written.snapshotLogBytes(), Math.max(logShare, LOG_MIN_BYTES)),
                written.walMaxBytes() > 0
                        ? Math.max(written.walMaxBytes(), walLeastBytes(written, partitions))
                        : walMaxBytes(written, partitions, memory),
                written.loopThreads(),
                mostMemory);
    }

    /** Returns how many MiB of heap a node needs to have room for the {@code memory_bytes} of the configuration. */
    public static long heapMiBFor(Limits written, long partitions) {
        long heapMiB = written.memoryBytes() / MIB;
        while (compute(written, partitions, heapMiB * MIB).memoryBytes() < written.memoryBytes()) {
            heapMiB += 1 + heapMiB / 64;
        }
        return heapMiB;
    }

    /**
     * Returns the default size of the log on disk. There is room for the entries since the last snapshot of each
     * partition. In addition, there are {@code memoryBytes} for older entries. So if a node was down for a while, it
     * can get the entries that it has missed, and needs no snapshots.
     */
    private static long walMaxBytes(Limits written, long partitions, long memoryBytes) {
        return Math.max(WAL_USUAL_BYTES, walLeastBytes(written, partitions) + memoryBytes);
    }

    /**
     * Returns the smallest size of the log on disk that works. Each partition needs {@link Limits#LOG_GROWTH_MAX} times
     * {@code snapshotLogBytes}, because its log may grow to this size. Each partition gets {@code snapshotLogBytes}
     * once more, so that busy partitions do not force idle partitions to take snapshots. There is also room for two
     * files of the smallest size, because two files may be partly unused.
     */
    static long walLeastBytes(Limits written, long partitions) {
        return 3 * partitions * written.snapshotLogBytes() + 4 * written.frameMaxBytes();
    }
}
