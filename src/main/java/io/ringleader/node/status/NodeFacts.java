package io.ringleader.node.status;

import io.ringleader.gateway.DurationHistogram.Histogram;
import io.ringleader.gateway.session.ClientStats;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a node and its view of the cluster at one moment, for users and monitoring. {@code /status.json} uses
 * the same names.
 *
 * @param wallMillis the wall clock at that moment
 * @param trouble why clients should use another node now; empty if they can use this node
 * @param filling why this node is not completely in use: its {@code trouble}, the replicas that do not vote yet or are
 *     not caught up, or a disk that is full or hangs; empty if there is no such reason
 * @param limpMillis how much later this node answers than the other nodes; 0 unless it limps
 * @param others the other nodes
 * @param commands how many commands were answered since the start
 * @param cancelledWrites how many writes were cancelled since the start, because their clients had given up
 * @param refusedClients how many clients were refused since the start, because there were too many. The connections
 *     that the port itself refused are not included
 * @param reads how long the reads of clients took, without the time for which they waited for earlier commands of their client
 * @param localReads how many reads needed no message, thanks to a read lease
 * @param writes like {@code reads}, but for writes. A transaction in one request is one write
 * @param quorum how long entries took from their proposal at this node until they were committed
 * @param syncs how long writes to the log took, each with its fsync
 * @param queues what takes memory in this node, see {@link MemoryTable}
 * @param transactions the transactions of this node's clients, and the keys that transactions lock in this node's
 *     replicas
 * @param moves the partitions that this node leads and that still have to move to other nodes
 * @param replicas this node's replicas, by partition
 * @param proxies how many proxies have a link to this node
 * @param closedPartitions how many of this node's replicas an unfinished repartition has closed to clients
 * @param links the commands of proxies, which {@code reads} and {@code writes} do not include
 */
public record NodeFacts(
        int node,
        String cluster,
        long wallMillis,
        Optional<String> trouble,
        Optional<String> filling,
        int limpMillis,
        List<Other> others,
        List<ClientStats.Commands> commands,
        long cancelledWrites,
        long refusedClients,
        Histogram reads,
        long localReads,
        Histogram writes,
        Histogram quorum,
        Histogram syncs,
        List<Queue> queues,
        Disk disk,
        Items items,
        Transactions transactions,
        Moves moves,
        List<ReplicaFacts> replicas,
        int proxies,
        int closedPartitions,
        LinkFacts links,
        RingFacts ring) {

    public NodeFacts withQueues(List<Queue> all) {
        return new NodeFacts(
                node,
                cluster,
                wallMillis,
                trouble,
                filling,
                limpMillis,
                others,
                commands,
                cancelledWrites,
                refusedClients,
                reads,
                localReads,
                writes,
                quorum,
                syncs,
                all,
                disk,
                items,
                transactions,
                moves,
                replicas,
                proxies,
                closedPartitions,
                links,
                ring);
    }

    /**
     * @param reached whether this node is connected to the other node and has recently heard from it
     * @param lostMillis when this node last lost the other node for a second or more, by the wall clock; 0 for never
     * @param backMillis when this node last reached the other node again after such a loss; 0 for never
     */
    public record Other(int node, boolean reached, long lostMillis, long backMillis) {}

    /** @param limitBytes beyond this limit, the node refuses or delays commands, or ends a backup */
    public record Queue(String name, long bytes, long limitBytes) {}

    /**
     * @param full whether the log has no space to grow
     * @param filesGone whether another program has deleted or replaced files that the node needs
     * @param hangsMillis for how long a write or an fsync has not returned; 0 if less than a second
     * @param freeBytes free space of the file system; -1 if it is not known yet
     * @param usableBytes like {@code freeBytes}, but the trash counts as free
     * @param wantedBytes the free space below which the disk counts as nearly full
     * @param logBytes size of the write-ahead log
     * @param logLimitBytes the size of the log above which partitions take snapshots immediately, so that the log can
     *     be shortened
     * @param damagedFiles how many damaged snapshot files were found since the start
     * @param setAsideMillis when damaged files were last set aside; 0 if none of these files are left on the disk
     */
    public record Disk(
            boolean full,
            boolean filesGone,
            long hangsMillis,
            long freeBytes,
            long trashBytes,
            long usableBytes,
            long wantedBytes,
            long logBytes,
            long logLimitBytes,
            long damagedFiles,
            long setAsideMillis) {}

    /**
     * Transactions over several keys.
     *
     * @param outcomes how many transactions of this node's clients were {@code committed}, {@code repeated},
     *     {@code refused} and {@code failed}, as in {@code stats transactions}
     * @param conflicts how often a replica of this node could not prepare a transaction at once, usually because another
     *     transaction locked a key
     * @param lockedMillis for how long transactions locked keys in replicas of this node, summed over all transactions
     */
    public record Transactions(
            Map<String, Long> outcomes,
            long underWay,
            long waiters,
            long conflicts,
            long lockedKeys,
            long lockedMillis) {}

    /**
     * The partitions that this node leads and whose replicas are not yet on the nodes that the ring assigns to them.
     *
     * @param leftBytes the size of these partitions. Each partition counts once, even if several of its replicas still
     *     have to be copied
     */
    public record Moves(int partitions, long leftBytes) {}

    /**
     * The items of all replicas of the node.
     *
     * @param bytes the size of the items, as counted against {@code limitBytes}
     * @param expired how many items have expired since the start
     * @param cachedBytes the part of {@code bytes} that may be evicted
     * @param evicted how many items were evicted since the start
     */
    public record Items(long count, long bytes, long limitBytes, long expired, long cachedBytes, long evicted) {}
}
