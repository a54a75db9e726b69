package io.ringleader.node.status;

import io.ringleader.budget.Budget;
import io.ringleader.memcached.StatsLines;
import io.ringleader.memcached.StatsWriter;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.MemoryShares;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.raft.Raft;
import java.util.Locale;

/**
 * Answers {@code stats raft}: first the facts about the node, then one line per fact and partition. Used on the raft
 * loop.
 */
public final class RaftStatistics {
    private final StoreHost.StoreFacts stores;

    private final StatsLines lines;

    public RaftStatistics(StatsWriter writer, StoreHost.StoreFacts stores) {
        lines = new StatsLines(writer);
        this.stores = stores;
    }

    public byte[] of(Budget uncommitted, Iterable<PartitionGroup> groups, MemoryShares shares) {
        lines.stat("uncommitted_bytes", uncommitted.usedBytes());
        lines.stat("uncommitted_refusals", uncommitted.shortages());
        groups.forEach(group -> group(group, shares.limitBytes(group.partition)));
        return lines.end();
    }

    private void group(PartitionGroup group, long limitBytes) {
        Raft raft = group.raft;
        String prefix = group.partition + ":";
        lines.stat(prefix + "role", raft.role().name().toLowerCase(Locale.ROOT));
        lines.stat(prefix + "standing", group.standing());
        if (group.isReverted()) {
            lines.stat(prefix + "reverted", "true");
        }
        lines.stat(prefix + "caught_up", Boolean.toString(raft.isCaughtUp()));
        lines.stat(prefix + "leader", group.leader());
        lines.stat(prefix + "term", raft.term());
        lines.stat(prefix + "last_index", raft.lastIndex());
        lines.stat(prefix + "commit_index", raft.commitIndex());
        StoreHost.State store = stores.state(group.partition);
        lines.stat(prefix + "applied_index", store.appliedIndex());
        lines.stat(prefix + "quiet", "false"); // kept for programs that read it
        lines.stat(prefix + "bytes", store.usedBytes());
        lines.stat(prefix + "limit_maxbytes", limitBytes);
        lines.stat(prefix + "store_no_memory", store.outOfMemory());
        lines.stat(prefix + "snapshot_index", raft.snapshot().index());
        if (store.flushIndex() > raft.snapshot().index()) {
            lines.stat(prefix + "flush_index", store.flushIndex());
        }
        store.closure().ifPresent(closure -> {
            lines.stat(prefix + "closed_for_partitions", closure.partitions());
            lines.stat(prefix + "closed_for_partition_keys", Boolean.toString(closure.wantsPartitionKeys()));
        });
        lines.stat(prefix + "log_bytes", raft.logBytes());
        lines.stat(prefix + "read_batches_leading", group.servedLeading());
        lines.stat(prefix + "read_batches_following", group.servedFollowing());
        lines.stat(prefix + "states_differ", Boolean.toString(group.statesDiffer()));
        lines.stat(prefix + "differences", group.digests.differences());
        lines.stat(prefix + "election_millis", group.lastElection.wallMillis());
        String reason = group.lastElection.reason();
        lines.stat(prefix + "election_reason", reason.isEmpty() ? "none" : reason);
        for (ReplicaFacts.Follower follower : ReplicaFacts.followers(raft)) {
            lines.stat(prefix + "lag_" + follower.node(), follower.lag());
            lines.stat(prefix + "sync_" + follower.node(), follower.sync());
        }
    }
}
