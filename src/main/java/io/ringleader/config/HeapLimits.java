package io.ringleader.config;

import io.ringleader.budget.SpareHeap;
import io.ringleader.config.Limits.Size;
import java.util.function.Predicate;

/**
 * Computes limits that fit into a heap. The heap holds the items of a node, their log, and all unfinished requests.
 * With higher limits, a node could accept more data than fits into its heap, and crash. The other replicas have the
 * same data, so they would crash, too.
 *
 * @param written the limits of the configuration
 * @param partitions how many partitions have a replica on the node
 */
public record HeapLimits(Limits written, long partitions, int peers, Kind kind) {
    /** Decides how much {@link SpareHeap} the budgets keep when the node is full. */
    public enum Kind {
        /** The node is rarely full, so the budgets keep nothing. */
        DATABASE,
        /** The node is always full, so all budgets keep their whole sizes. */
        CACHE,
        /**
         * The container is too small for {@code -m}. The budgets keep as much as the open transactions need, because
         * a transaction without room is refused, while other requests only wait.
         */
        SMALL_CACHE
    }

    private static final long MIB = 1L << 20;

    /** How much heap Java and a node without data take. In a tiny heap, they get 1 / OWN_SHARE. */
    public static final long OWN_BYTES = 10 * MIB;

    private static final int OWN_SHARE = 5;

    private static final long LOG_MIN_BYTES = 64 << 10;
    private static final long WAL_MIN_BYTES = 64 * MIB;

    /** Percentage of the heap that stays free for the garbage collector and its young generation. */
    private static final int COLLECTOR_PERCENT = 8;
    /** The collector gets at least this much, or an eighth of a tiny heap. */
    private static final long COLLECTOR_MIN_BYTES = 8 * MIB;

    /**
     * 1 / LOG_SHARE of the heap is reserved for three things: the newest entries of each log, a list that says where
     * the older entries are on disk, and copies of items that clients change while a snapshot is written.
     */
    public static final int LOG_SHARE = 16;

    /**
     * A node serves one client for this much heap. So a heap of 2 GiB has room for the default of 10,000 clients, and a
     * heap of 512 MiB for 2,730.
     */
    private static final long HEAP_PER_CONNECTION_BYTES = 192 << 10;

    /** The largest value is lowered until the items get 1 / ITEMS_SHARE of the heap, but not below the next size. */
    private static final int ITEMS_SHARE = 4;

    private static final long ITEM_MAX_LEAST_BYTES = 56 << 10;
    /** A lowered limit for values is this much below a power of two, so that a batch needs no further region. */
    private static final long HEADERS_BYTES = 8 << 10;

    /** Items take 1 / HOLES_SHARE more heap than their size, because removed items leave holes. */
    private static final int HOLES_SHARE = 7;

    /** From this heap on, each batch takes one more region, so a slightly smaller heap has more room for items. */
    private static final long FULL_BATCH_HEAP_BYTES = 256 * MIB;

    /**
     * Sharing leaves the budgets of a cache at least this much heap, because the collector needs their unused room for the
     * evicted items. With 40 MiB, a burst of large values causes full collections.
     */
    private static final long CACHE_BUDGETS_MIN_BYTES = 64 * MIB;

    /** @param evicts whether the node has cache prefixes */
    public HeapLimits(Limits written, long partitions, int peers, boolean evicts) {
        this(written, partitions, peers, evicts ? Kind.CACHE : Kind.DATABASE);
    }

    public static HeapLimits of(ClusterConfig config, int node) {
        return new HeapLimits(
                config.limits(),
                config.buildRing().replicaCount(node),
                config.nodes().size() - 1,
                !config.get(Schema.CACHE_PREFIXES).isEmpty());
    }

    /** See {@link Limits#withFullTransactions}. */
    public HeapLimits withFullTransactions() {
        return new HeapLimits(written.withFullTransactions(), partitions, peers, kind);
    }

    public HeapLimits inSmallContainer() {
        return kind == Kind.CACHE ? new HeapLimits(written, partitions, peers, Kind.SMALL_CACHE) : this;
    }

    /**
     * Lowers the configured limits to what the heap has room for. A limit that is 0 in the configuration gets its value
     * here. If {@code walMaxBytes} is too small to work, this method raises it.
     */
    public Limits fit(long heapBytes) {
        long itemMax = written.itemMaxBytes();
        while (itemHeapBytes(itemMax, heapBytes) < heapBytes / ITEMS_SHARE && itemMax > ITEM_MAX_LEAST_BYTES) {
            itemMax = Math.max(ITEM_MAX_LEAST_BYTES, Long.highestOneBit(itemMax) - HEADERS_BYTES);
        }
        long ownBytes = itemHeapBytes(itemMax, heapBytes);
        BudgetSizes budgets = budgets(itemMax, heapBytes);
        long spareBytes = ownBytes == 0 ? 0 : budgets.spareHeapBytes(peers);
        // If memory_bytes leaves heap unused, more clients may connect.
        long unusedBytes = written.memoryBytes() == 0 ? 0 : Math.max(0, ownBytes + spareBytes - configuredHeapBytes());
        long more = Math.min(
                written.maxConnections() - usualConnections(heapBytes), unusedBytes / SpareHeap.CONNECTION_BYTES);
        // These clients rarely all connect, so the budgets and the clients keep the same heap.
        long moreBytes = more * SpareHeap.CONNECTION_BYTES;
        long keptBytes = Math.max(moreBytes, Math.min(spareBytes, keptBytes(budgets)));
        long itemHeap = ownBytes + spareBytes - keptBytes;
        long loanBytes = spareBytes - keptBytes + moreBytes;
        return lowered(itemMax, heapBytes, usualConnections(heapBytes) + more, itemHeap, loanBytes);
    }

    private long keptBytes(BudgetSizes budgets) {
        long unsharedBytes = budgets.heapBytes(partitions, peers) - budgets.spareHeapBytes(peers);
        return switch (kind) {
            case DATABASE -> 0;
            case CACHE -> budgets.spareHeapBytes(peers);
            case SMALL_CACHE ->
                Math.max(budgets.openTransactions().spareHeapBytes(), CACHE_BUDGETS_MIN_BYTES - unsharedBytes);
        };
    }

    /** Returns how much heap the items take when they have reached {@code memory_bytes}. */
    public long configuredHeapBytes() {
        return written.memoryBytes() + written.memoryBytes() / HOLES_SHARE;
    }

    private long usualConnections(long heapBytes) {
        return Math.min(written.maxConnections(), heapBytes / HEAP_PER_CONNECTION_BYTES);
    }

    private BudgetSizes budgets(long itemMax, long heapBytes) {
        return lowered(itemMax, heapBytes, usualConnections(heapBytes), 0, 0).budgets();
    }

    /** Returns how much heap is left for items beside full budgets, if values may have {@code itemMax} bytes. */
    private long itemHeapBytes(long itemMax, long heapBytes) {
        long collector = Math.max(heapBytes / 100 * COLLECTOR_PERCENT, Math.min(COLLECTOR_MIN_BYTES, heapBytes / 8));
        long budgets = budgets(itemMax, heapBytes).heapBytes(partitions, peers);
        long left = Math.max(0, heapBytes - collector - Math.min(OWN_BYTES, heapBytes / OWN_SHARE) - budgets);
        return left - left / (LOG_SHARE + 1);
    }

    /** The largest frame stays as it is, because nodes refuse each other if their largest frames differ. */
    private Limits lowered(long itemMax, long heapBytes, long connections, long itemHeap, long loanBytes) {
        long commandMax = itemMax + Limits.COMMAND_OVERHEAD_BYTES;
        long batchMax = written.hasFullTransactions()
                ? written.batchMaxBytes()
                : Math.min(written.batchMaxBytes(), Math.max(commandMax, heapBytes / 128));
        long appendMax = Math.min(written.maxAppendBytes(), Math.max(batchMax, heapBytes / 256));
        long buffersMax =
                Math.min(written.clientBuffersMaxBytes(), Math.min(heapBytes / 16, 24 * MIB + heapBytes / 52));
        long uncommittedMax = Math.min(written.uncommittedMaxBytes(), batchMax + Math.max(MIB / 2, heapBytes / 256));
        long memory = written.memoryBytes() > 0 ? Math.min(written.memoryBytes(), itemHeap) : itemHeap;
        // A node applies all its logs again when it starts, and even an almost empty partition may have a long log. To
        // keep the start short, all logs together get only an eighth as many bytes as the items.
        long logShare = itemHeap / Math.max(1, partitions) / 8;
        long snapshotLog = Math.min(written.snapshotLogBytes(), Math.max(logShare, LOG_MIN_BYTES));
        long walMax = written.walMaxBytes() > 0
                ? Math.max(written.walMaxBytes(), walLeastBytes(written, partitions))
                : walMaxBytes(written, partitions, memory);
        return written.with(Size.FRAME, written.frameMaxBytes())
                .with(Size.CONNECTION_OUTPUT, written.connectionOutputMaxBytes())
                .with(Schema.MEMORY, memory)
                .with(Schema.ITEM_MAX, itemMax)
                .with(Schema.MAX_CONNECTIONS, connections)
                .with(Schema.CLIENT_BUFFERS, buffersMax)
                .with(Schema.UNCOMMITTED, uncommittedMax)
                .with(Schema.SNAPSHOT_LOG, snapshotLog)
                .with(Schema.WAL_MAX, walMax)
                .with(Size.BATCH, batchMax)
                .with(Size.APPEND, appendMax)
                .with(Size.ITEM_HEAP, itemHeap)
                .with(Size.LOAN, loanBytes);
    }

    /**
     * Returns the most heap that the items can have without endangering a node with these limits in force. This is more
     * than the node lets clients store, because not all budgets are full at once. So a node still starts with the data
     * that an earlier release has stored in the same heap.
     */
    public static long itemHeapMaxBytes(Limits inForce, long partitions, int peers) {
        long itemHeap = inForce.itemHeapBytes() - inForce.loanBytes();
        return inForce.itemHeapBytes() == 0
                ? Long.MAX_VALUE
                : itemHeap + itemHeap / LOG_SHARE + inForce.budgets().heapBytes(partitions, peers) * 2 / 3;
    }

    /**
     * Returns how many MiB of heap a node needs, so that values may be as large as configured and items may take this
     * much.
     */
    public long heapMiBFor(long itemHeapBytes) {
        return leastHeapMiB(fit -> fit.itemHeapBytes() >= itemHeapBytes);
    }

    /** Like {@link #heapMiBFor}, for as many clients as configured. */
    public long heapMiBForConnections() {
        return leastHeapMiB(fit -> fit.maxConnections() == written.maxConnections());
    }

    private long leastHeapMiB(Predicate<Limits> isEnough) {
        for (long heapMiB = 1; true; heapMiB += 1 + heapMiB / 1_024) {
            long heapBytes = heapMiB * MIB;
            if (itemHeapBytes(written.itemMaxBytes(), heapBytes) >= heapBytes / ITEMS_SHARE
                    && isEnough.test(fit(heapBytes))
                    && isEnough.test(fit(Math.max(heapBytes, FULL_BATCH_HEAP_BYTES)))) {
                return heapMiB;
            }
        }
    }

    /**
     * Returns the default size of the log on disk. There is room for the entries since the last snapshot of each
     * partition. In addition, there are {@code memoryBytes} for older entries. So if a node was down for a while, it
     * can get the entries that it has missed, and needs no snapshots. But a small node may have a small disk, so the log
     * gets at most one and a half times {@code memoryBytes}.
     */
    private static long walMaxBytes(Limits written, long partitions, long memoryBytes) {
        long bytes = memoryBytes + Math.min(walLeastBytes(written, partitions), memoryBytes / 2);
        return Math.max(bytes, Math.max(WAL_MIN_BYTES, 4 * written.frameMaxBytes()));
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
