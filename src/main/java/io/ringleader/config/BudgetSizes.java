package io.ringleader.config;

import io.ringleader.budget.Budget.Size;
import io.ringleader.budget.Regions;
import io.ringleader.budget.SpareHeap;
import java.util.stream.Stream;

/**
 * The table of all that a node holds for a while, apart from its items. The status page explains the rows. Each
 * reserve has room for the largest request that its budget can get.
 */
public record BudgetSizes(Limits limits) {
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    /** How much heap an empty partition takes, with its queues in the router. */
    private static final long PARTITION_BYTES = 64 * KIB;

    /** A transaction between {@code begin} and {@code commit} may hold this many values of the largest size. */
    public static final int TRANSACTION_VALUES = 8;

    /** The commands of a get of 1,024 keys of the greatest length take less than this. */
    private static final long WIDEST_GET_BYTES = 480 * KIB;
    /** The greatest length of a get's line. */
    private static final long LINE_MAX_BYTES = MIB;
    /** The most heap that the values of one get may take if they are read at one moment. */
    private static final long WHOLE_GET_MAX_BYTES = 8 * MIB;

    private long largestBytes() {
        return limits.itemMaxBytes() + Limits.COMMAND_OVERHEAD_BYTES;
    }

    private long quarterBytes() {
        return limits.clientQueueMaxBytes();
    }

    // ---- for clients

    /** Input that the sessions have not read yet, counted in regions. */
    public Size requests() {
        return Size.inRegions("requests", quarterBytes() / 2, wholeRegions(LINE_MAX_BYTES + largestBytes()));
    }

    /** Commands, from the moment at which a session reads them until their replies are written. */
    public Size commands() {
        return new Size("commands", quarterBytes() / 2, Math.max(largestBytes(), WIDEST_GET_BYTES));
    }

    /** Results that wait for their turn, counted in regions, and replies that the clients have not read. */
    public Size answers() {
        long wholeGetBytes = Math.max(256 * KIB, Math.min(limits.transactionQueueBytes(), WHOLE_GET_MAX_BYTES));
        return Size.inRegions("answers", 2 * quarterBytes(), Math.max(Regions.of(largestBytes()), wholeGetBytes));
    }

    /** Transactions between {@code begin} and {@code commit}. */
    public Size openTransactions() {
        long queueBytes = limits.transactionQueueBytes();
        long oneBytes = Math.min((TRANSACTION_VALUES + 1) * largestBytes(), queueBytes * 3 / 4);
        long leastBytes = Math.max(limits.batchMaxBytes(), largestBytes()) + 16 * KIB;
        return new Size("open_transactions", Math.max(64 * KIB, queueBytes / 4), Math.max(oneBytes, leastBytes));
    }

    /** Transactions and runs that this node coordinates, until all their partitions know the outcome. */
    public Size commits() {
        return new Size("commits", Math.max(64 * KIB, quarterBytes() / 4), limits.batchMaxBytes() + 4 * KIB);
    }

    /**
     * Transactions with {@code wait}, and the commands behind them. The size allows a short one for each connection. There is no
     * reserve, because a waiter would hold it for long. {@link #heapBytes} leaves out this budget and {@link #watches}: they live on
     * the spare heap, apart from a quarter, which is well within the share of the garbage collector.
     */
    public Size waiters() {
        long wantedBytes = limits.maxConnections() * 3 * KIB + 4 * largestBytes();
        return Size.inRegions("waiters", Math.min(wantedBytes, limits.clientBuffersMaxBytes()), 0);
    }

    // ---- for replicas

    /** What a leader remembers of the keys that gateways watch. */
    public Size watches() {
        return Size.inRegions("watches", waiters().commonBytes() / 4, 0);
    }

    /** Entries that this node has proposed as a leader, until they are committed and on its own disk. */
    public Size uncommitted() {
        return new Size("uncommitted", limits.uncommittedMaxBytes() - entryBytes(), entryBytes());
    }

    private long entryBytes() {
        return Math.max(limits.batchMaxBytes(), largestBytes()) + KIB;
    }

    /** Entries that this node has received as a follower, until they are on its disk. */
    public Size unsynced() {
        return new Size("unsynced", 2 * uncommitted().commonBytes(), messageBytes());
    }

    private long messageBytes() {
        return Math.max(limits.maxAppendBytes(), entryBytes());
    }

    /** Committed entries and uses of cached items, on their way to the store. */
    public Size unapplied() {
        return new Size("unapplied", uncommitted().commonBytes() / 2, entryBytes() + 128 * KIB);
    }

    /** Old entries that are read from the disk for followers that lag. */
    public Size catchUp() {
        return new Size("catch_up", uncommitted().commonBytes() / 4, messageBytes());
    }

    /** Results of reads, on their way from the store to the session or to another node. */
    public Size reads() {
        long resultBytes = Math.max(largestBytes(), limits.batchMaxBytes() / 2);
        return new Size("reads", resultBytes, resultBytes);
    }

    /** Frames of other nodes that have not arrived completely, counted in regions. */
    public Size frames() {
        long frameBytes = wholeRegions(frameTargetBytes() + messageBytes() + Limits.FRAME_OVERHEAD_BYTES);
        return Size.inRegions("frames", uncommitted().commonBytes(), frameBytes);
    }

    // ---- buffers of a fixed size

    /** The size at which a frame for another node is full. */
    public int frameTargetBytes() {
        return keptBytes() / 2;
    }

    /** The largest array that a writer keeps for its next use, if there are only a few such writers. */
    public int keptBytes() {
        return (int) Math.max(64 * KIB, Math.min(quarterBytes() / 8, 2 * MIB));
    }

    /** How many bytes of free buffers a network keeps, for input and again for output. */
    public long pooledBytes() {
        return Math.min(quarterBytes() / 4, 16 * MIB);
    }

    /** The log syncs before its buffer grows beyond this size. */
    public long logBufferBytes() {
        return Math.max(entryBytes(), uncommitted().commonBytes() / 2);
    }

    // ---- the sum

    /**
     * Returns the most heap that all budgets, buffers and connections take together.
     *
     * @param partitions how many partitions have a replica on this node
     * @param peers the number of other nodes
     */
    public long heapBytes(long partitions, int peers) {
        long forClients = requests().limitBytes()
                + answers().limitBytes()
                + heapOf(commands())
                + 2 * openTransactions().limitBytes()
                + heapOf(commits())
                + limits.maxConnections() * SpareHeap.CONNECTION_BYTES;
        long forReplicas = heapOf(uncommitted()) + heapOf(unapplied()) + heapOf(reads());
        long forPeers = peers == 0
                ? 0
                : heapOf(unsynced())
                        + heapOf(catchUp())
                        + frames().limitBytes()
                        + pooledBytes()
                        + peers * Regions.of(keptBytes());
        // The sessions and the store each keep a writer, and the router's writers keep twice as much together. While a
        // task copies an entry, there are two more copies of the entry.
        long buffers = pooledBytes()
                + 4 * Regions.of(keptBytes())
                + 2 * logBufferBytes()
                + 2 * Regions.of(entryBytes())
                + partitions * PARTITION_BYTES;
        return forClients + forReplicas + forPeers + buffers;
    }

    /** Returns the part of {@link #heapBytes} that the budgets take only from the {@link SpareHeap}. */
    public long spareHeapBytes(int peers) {
        Stream<Size> ofEachNode = Stream.of(
                requests(), commands(), answers(), openTransactions(), commits(), uncommitted(), unapplied(), reads());
        Stream<Size> forPeers = peers == 0 ? Stream.of() : Stream.of(unsynced(), catchUp(), frames());
        return Stream.concat(ofEachNode, forPeers)
                .mapToLong(Size::spareHeapBytes)
                .sum();
    }

    /** @param written the limits before {@link HeapLimits} has lowered them */
    public SpareHeap newSpareHeap(Limits written, int peers) {
        return new SpareHeap(
                limits.itemHeapBytes(),
                limits.maxConnections(),
                spareHeapBytes(peers) - limits.loanBytes(),
                written.budgets().requests().commonBytes() - requests().commonBytes());
    }

    private static long heapOf(Size size) {
        return size.heapPerByte() * size.commonBytes() + Regions.of(size.reserveBytes());
    }

    private static long wholeRegions(long length) {
        return Regions.of(Math.max(length, Regions.REGION_BYTES / 2));
    }
}
