package io.ringleader.node.status;

import io.ringleader.gateway.ServerIds;
import io.ringleader.memcached.StatsLines;
import io.ringleader.memcached.StatsWriter;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.raft.FollowerStatus;
import io.ringleader.raft.Raft;
import io.ringleader.store.command.Closure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What {@code stats raft} says about one replica. The node prints this record, and the tools parse it.
 *
 * @param isReverted whether the replica must not vote, because its data is outdated
 * @param isCaughtUp whether this replica has all entries that were committed when it last received entries or a snapshot
 *     from the leader
 * @param leader the node that leads the partition; 0 if it is not known
 * @param bytes the size of the items, as counted against {@code limitBytes}
 * @param refused how many writes were refused since the start, because the partition had no memory left
 * @param flushIndex the last {@code flush_all} after the snapshot; 0 if there is none
 * @param closure empty unless a repartition has closed the partition
 * @param differences how often the states of the replicas were found to differ since the start
 * @param electionMillis when this node last saw a new leader, by the wall clock; 0 if it has seen none
 * @param followers the other replicas, if this replica is the leader; otherwise empty
 */
public record ReplicaReport(
        int partition,
        Role role,
        Standing standing,
        boolean isReverted,
        boolean isCaughtUp,
        int leader,
        long term,
        long lastIndex,
        long commitIndex,
        long appliedIndex,
        long bytes,
        long limitBytes,
        long refused,
        long snapshotIndex,
        long flushIndex,
        Optional<Closure> closure,
        long logBytes,
        long readBatchesLeading,
        long readBatchesFollowing,
        boolean statesDiffer,
        long differences,
        long electionMillis,
        String electionReason,
        List<Follower> followers) {
    /** See {@link io.ringleader.raft.Role}. In each of these enums, {@code UNKNOWN} stands for a word of a later release. */
    public enum Role implements StatsReply.Word {
        FOLLOWER,
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER,
        UNKNOWN
    }

    /** See {@link PartitionGroup#countsAsVoter}. */
    public enum Standing implements StatsReply.Word {
        VOTER,
        LEARNER,
        UNKNOWN
    }

    /** See {@link io.ringleader.raft.Progress.State}. */
    public enum Sync implements StatsReply.Word {
        PROBE,
        REPLICATE,
        SNAPSHOT,
        UNKNOWN
    }

    /** @param lag how many entries the follower has not yet acknowledged */
    public record Follower(int node, long lag, Sync sync) {}

    public boolean leads() {
        return role == Role.LEADER;
    }

    public boolean isVoter() {
        return standing == Standing.VOTER;
    }

    public boolean isLearner() {
        return standing == Standing.LEARNER;
    }

    /** Used on the raft loop. */
    static ReplicaReport of(PartitionGroup group, StoreHost.State store, long limitBytes) {
        Raft raft = group.raft;
        return new ReplicaReport(
                group.partition,
                Role.valueOf(raft.role().name()),
                group.countsAsVoter() ? Standing.VOTER : Standing.LEARNER,
                group.isReverted(),
                raft.isCaughtUp(),
                group.leader(),
                raft.term(),
                raft.lastIndex(),
                raft.commitIndex(),
                store.appliedIndex(),
                store.usedBytes(),
                limitBytes,
                store.outOfMemory(),
                raft.snapshot().index(),
                store.flushIndex() > raft.snapshot().index() ? store.flushIndex() : 0,
                store.closure(),
                raft.logBytes(),
                group.servedLeading(),
                group.servedFollowing(),
                group.statesDiffer(),
                group.digests.differences(),
                group.lastElection.wallMillis(),
                group.lastElection.reason().isEmpty() ? "none" : group.lastElection.reason(),
                followers(raft));
    }

    /**
     * Returns the other replicas if this replica leads, ordered by their nodes. After a node has lost its disk, a group
     * may for a while contain two servers of the node: the lost replica and the new one. The result contains only the
     * server that lags less, because users and monitoring tell replicas apart by their nodes.
     */
    private static List<Follower> followers(Raft raft) {
        Map<Integer, Follower> byNode = new TreeMap<>();
        for (FollowerStatus status : raft.followers()) {
            Follower follower = new Follower(
                    ServerIds.nodeOf(status.server()),
                    status.lagEntries(),
                    Sync.valueOf(status.sync().name()));
            byNode.merge(follower.node(), follower, (one, other) -> one.lag() < other.lag() ? one : other);
        }
        return List.copyOf(byNode.values());
    }

    /** Answers {@code stats raft}: first the facts about the node, then one line per fact and partition. Used on the raft loop. */
    public static byte[] printAll(RaftHost host, StoreHost.StoreFacts stores, StatsWriter writer) {
        StatsLines lines = new StatsLines(writer);
        lines.stat("uncommitted_bytes", host.uncommitted().usedBytes());
        lines.stat("uncommitted_refusals", host.uncommitted().shortages());
        for (PartitionGroup group : host.groups()) {
            of(group, stores.state(group.partition), host.shares().limitBytes(group.partition))
                    .print(lines);
        }
        return lines.end();
    }

    private void print(StatsLines lines) {
        String prefix = partition + ":";
        lines.stat(prefix + "role", role.word());
        lines.stat(prefix + "standing", standing.word());
        if (isReverted) {
            lines.stat(prefix + "reverted", "true");
        }
        lines.stat(prefix + "caught_up", Boolean.toString(isCaughtUp));
        lines.stat(prefix + "leader", leader);
        lines.stat(prefix + "term", term);
        lines.stat(prefix + "last_index", lastIndex);
        lines.stat(prefix + "commit_index", commitIndex);
        lines.stat(prefix + "applied_index", appliedIndex);
        lines.stat(prefix + "quiet", "false"); // kept for programs that read it
        lines.stat(prefix + "bytes", bytes);
        lines.stat(prefix + "limit_maxbytes", limitBytes);
        lines.stat(prefix + "store_no_memory", refused);
        lines.stat(prefix + "snapshot_index", snapshotIndex);
        if (flushIndex > 0) {
            lines.stat(prefix + "flush_index", flushIndex);
        }
        closure.ifPresent(closed -> {
            lines.stat(prefix + "closed_for_partitions", closed.partitions());
            lines.stat(prefix + "closed_for_partition_keys", Boolean.toString(closed.wantsPartitionKeys()));
        });
        lines.stat(prefix + "log_bytes", logBytes);
        lines.stat(prefix + "read_batches_leading", readBatchesLeading);
        lines.stat(prefix + "read_batches_following", readBatchesFollowing);
        lines.stat(prefix + "states_differ", Boolean.toString(statesDiffer));
        lines.stat(prefix + "differences", differences);
        lines.stat(prefix + "election_millis", electionMillis);
        lines.stat(prefix + "election_reason", electionReason);
        for (Follower follower : followers) {
            lines.stat(prefix + "lag_" + follower.node(), follower.lag());
            lines.stat(prefix + "sync_" + follower.node(), follower.sync().word());
        }
    }

    /** Returns the replicas by their partitions. The counters that no tool reads are optional. */
    public static Map<Integer, ReplicaReport> parseAll(StatsReply reply) {
        Map<Integer, ReplicaReport> replicas = new TreeMap<>();
        reply.numbersInNames("", ":(role|term)").forEach(partition -> replicas.put(partition, parse(partition, reply)));
        return replicas;
    }

    private static ReplicaReport parse(int partition, StatsReply reply) {
        String prefix = partition + ":";
        return new ReplicaReport(
                partition,
                reply.word(prefix + "role", Role.UNKNOWN),
                reply.word(prefix + "standing", Standing.UNKNOWN),
                reply.has(prefix + "reverted"),
                reply.required(prefix + "caught_up", Boolean::valueOf),
                reply.integer(prefix + "leader"),
                reply.number(prefix + "term"),
                reply.number(prefix + "last_index"),
                reply.number(prefix + "commit_index"),
                reply.number(prefix + "applied_index"),
                reply.number(prefix + "bytes"),
                reply.numberOr(prefix + "limit_maxbytes", 0),
                reply.numberOr(prefix + "store_no_memory", 0),
                reply.numberOr(prefix + "snapshot_index", 0),
                reply.numberOr(prefix + "flush_index", 0),
                reply.optional(prefix + "closed_for_partitions", Integer::valueOf)
                        .map(count -> new Closure(
                                count, reply.required(prefix + "closed_for_partition_keys", Boolean::valueOf))),
                reply.numberOr(prefix + "log_bytes", 0),
                reply.numberOr(prefix + "read_batches_leading", 0),
                reply.numberOr(prefix + "read_batches_following", 0),
                reply.required(prefix + "states_differ", Boolean::valueOf),
                reply.numberOr(prefix + "differences", 0),
                reply.number(prefix + "election_millis"),
                reply.text(prefix + "election_reason"),
                reply.numbersInNames(prefix + "lag_", "").stream()
                        .map(node -> new Follower(
                                node,
                                reply.number(prefix + "lag_" + node),
                                reply.word(prefix + "sync_" + node, Sync.UNKNOWN)))
                        .toList());
    }
}
