package io.ringleader.config;

/**
 * The limits of a node. Everything that can grow in a node has a limit. Users choose nine limits in the configuration
 * file; {@link #of} derives the other limits.
 *
 * @param memoryBytes greatest size of all items of a node, with a fixed overhead for each item. All partitions of the
 *     node share this memory, so one of them can be much larger than the others. If it is 0, {@link HeapLimits#fit}
 *     chooses it
 * @param itemMaxBytes greatest size of one value
 * @param maxConnections greatest number of clients of one node
 * @param connectionOutputMaxBytes greatest size of the unread replies of one client. If they exceed half of this
 *     size, the node stops reading the client's commands
 * @param clientBuffersMaxBytes memory for the requests, commands and replies of all clients of a node
 * @param clientQueueMaxBytes a quarter of {@code clientBuffersMaxBytes}. The {@link Budgets} for clients follow from it
 * @param batchMaxBytes greatest size of the commands in one batch, which is one Raft entry
 * @param maxAppendBytes greatest size of the entries in one AppendEntries message
 * @param maxInflightBytes greatest size of the entries that were sent to one follower of one partition and are not
 *     acknowledged yet
 * @param maxInflightMessages greatest number of AppendEntries messages that were sent to one follower of one partition
 *     and are not acknowledged yet
 * @param partitionUncommittedMaxBytes greatest size of the entries of one partition that are not committed yet, or not
 *     on the leader's disk
 * @param uncommittedMaxBytes like {@code partitionUncommittedMaxBytes}, but for the sum over all partitions that a node
 *     leads. Above this limit, these partitions accept no more writes
 * @param snapshotLogBytes a partition takes a snapshot when its log since the last snapshot is longer than this. After
 *     a large snapshot, the log must also be longer than half of this snapshot. If the partition must wait for
 *     snapshots of other partitions, its log may grow to {@link #LOG_GROWTH_MAX} times the length at which its own
 *     snapshot was due
 * @param logMemoryBytes how much of its log a partition keeps in memory, for followers that lag a little
 * @param walSegmentBytes size of one file of the write-ahead log
 * @param walMaxBytes size of the whole write-ahead log. Above this limit, partitions that need the oldest part of the
 *     log take snapshots. If it is 0, {@link HeapLimits#fit} chooses it
 * @param snapshotChunkBytes how much of a snapshot is in one message
 * @param frameMaxBytes greatest size of one message between nodes
 * @param peerBacklogMaxBytes greatest size of the messages that wait for one peer. Above this limit, the node drops
 *     messages, which Raft allows
 * @param loopThreads number of threads that serve clients, peers and items. 3: one thread for each; 2: one for clients
 *     and one for the rest; 1: one for all; 0: the node chooses 1 or 3, depending on the number of processors
 * @param socketThreads number of threads that read and write the sockets of clients. 1: the thread that serves the
 *     clients; 0: the node chooses, depending on the number of processors
 * @param itemHeapBytes how much heap the items may take, including the holes that removed items leave.
 *     {@link HeapLimits#fit} computes it; 0 if it is unknown
 * @param loanBytes the part of {@code itemHeapBytes} that the budgets lend, see {@link #needsLoan}
 */
public record Limits(
        long memoryBytes,
        long itemMaxBytes,
        long maxConnections,
        long connectionOutputMaxBytes,
        long clientBuffersMaxBytes,
        long clientQueueMaxBytes,
        long batchMaxBytes,
        long maxAppendBytes,
        long maxInflightBytes,
        long maxInflightMessages,
        long partitionUncommittedMaxBytes,
        long uncommittedMaxBytes,
        long snapshotLogBytes,
        long logMemoryBytes,
        long walSegmentBytes,
        long walMaxBytes,
        long snapshotChunkBytes,
        long frameMaxBytes,
        long peerBacklogMaxBytes,
        int loopThreads,
        int socketThreads,
        long itemHeapBytes,
        long loanBytes) {
    /**
     * A log may grow to this many times the size that triggers a snapshot, while other snapshots of the node are
     * written or sent.
     */
    public static final int LOG_GROWTH_MAX = 2;

    /**
     * After a large snapshot, a partition takes the next snapshot when its log is as long as the last snapshot divided
     * by this number. Suppose the last snapshot has 300 MiB: then the next snapshot is due after 150 MiB of log. So a
     * partition writes about 2 bytes to snapshots for each byte of log, and the log stays small compared with the data.
     * After a small snapshot, {@code snapshotLogBytes} decides.
     *
     * <p>With 3 instead of 2, a restart has less log to apply. But a node with 10 million items then needs a fifth of
     * its processor time for snapshots.
     */
    public static final int SNAPSHOT_BYTES_PER_LOG_BYTE = 2;

    /** Room in a batch for one command without its value: headers, operands and a key of up to 250 bytes. */
    static final long COMMAND_OVERHEAD_BYTES = 1_024;

    /** Room for the header and the other small fields of a message between nodes. */
    static final long FRAME_OVERHEAD_BYTES = 4_096;

    static final long INFLIGHT_MESSAGES = 1_024;
    static final long SNAPSHOT_CHUNK_BYTES = 256 << 10;
    private static final long MIB = 1L << 20;

    /**
     * Derives all limits from the limits that users choose. Batches and messages may be large even if all items are
     * small, because large batches make writes cheap. If the largest item would not fit into a limit, this method
     * raises the limit, even if a user has chosen it.
     */
    static Limits of(
            long memoryBytes,
            long itemMaxBytes,
            long maxConnections,
            long clientBuffersMaxBytes,
            long uncommittedMaxBytes,
            long snapshotLogBytes,
            long walMaxBytes,
            int loopThreads,
            int socketThreads,
            long itemHeapBytes) {
        long commandMax = itemMaxBytes + COMMAND_OVERHEAD_BYTES;
        long batchMax = Math.max(2 * MIB, commandMax);
        long appendMax = Math.max(4 * MIB, batchMax);
        long frameMax = Math.max(8 * MIB, appendMax + FRAME_OVERHEAD_BYTES);
        long outputMax = Math.max(8 * MIB, commandMax);
        // There must be room for two items of one client: one waits for its turn while the client sends the other.
        long buffersMax = Math.max(clientBuffersMaxBytes, outputMax + 2 * commandMax);
        // There must be room for several batches, so that a partition that cannot commit does not block all others.
        long uncommittedMax = Math.max(uncommittedMaxBytes, 4 * batchMax);
        return new Limits(
                memoryBytes,
                itemMaxBytes,
                maxConnections,
                outputMax,
                buffersMax,
                Math.max(buffersMax / 4, batchMax),
                batchMax,
                appendMax,
                4 * appendMax, // keeps a follower busy while acknowledgements are under way
                INFLIGHT_MESSAGES,
                Math.max(uncommittedMax / 8, batchMax),
                uncommittedMax,
                snapshotLogBytes,
                snapshotLogBytes / 4, // enough for a follower after a short interruption, which then needs no snapshot
                Math.max(Math.min(64 * MIB, walMaxBytes / 16), 2 * frameMax), // every message fits into one file
                walMaxBytes,
                SNAPSHOT_CHUNK_BYTES,
                frameMax,
                Math.max(Math.min(8 * frameMax, buffersMax), frameMax + FRAME_OVERHEAD_BYTES),
                loopThreads,
                socketThreads,
                itemHeapBytes,
                0);
    }

    /** Returns the limits of a configuration that sets only these three. */
    public static Limits usual(long memoryBytes, long itemMaxBytes, long maxConnections) {
        return of(
                memoryBytes,
                itemMaxBytes,
                maxConnections,
                Schema.CLIENT_BUFFERS_MAX.fallback(),
                Schema.UNCOMMITTED_MAX.fallback(),
                Schema.SNAPSHOT_LOG.fallback(),
                0,
                0,
                0,
                0);
    }

    /** Returns whether items and connections take more heap than they have without the loan of the budgets. */
    public boolean needsLoan(long usedHeapBytes, long connections) {
        long unusedBytes = (maxConnections - connections) * Budgets.CONNECTION_BYTES;
        return loanBytes > 0 && usedHeapBytes > itemHeapBytes - loanBytes + unusedBytes;
    }

    public Budgets budgets() {
        return new Budgets(this);
    }

    /** Returns the same limits, but with this greatest number of clients. */
    public Limits withMaxConnections(long connections) {
        return of(
                memoryBytes,
                itemMaxBytes,
                connections,
                clientBuffersMaxBytes,
                uncommittedMaxBytes,
                snapshotLogBytes,
                walMaxBytes,
                loopThreads,
                socketThreads,
                itemHeapBytes);
    }
}
