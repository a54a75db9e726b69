package io.ringleader.node.status;

import io.ringleader.gateway.ServerIds;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.status.ReplicaReport.Follower;
import io.ringleader.node.status.ReplicaReport.Role;
import io.ringleader.node.status.ReplicaReport.Standing;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What JSON and metrics show of this node's replica of one partition. {@link ReplicaReport} explains most fields.
 *
 * @param caughtUp whether the replica has applied all entries that were committed a moment ago
 * @param quiet always false; kept for programs that read it
 * @param vote the node for which this replica has voted in this term; 0 if it has not voted
 * @param elections how many new leaders this node has seen since the start
 * @param tail the terms of the last entries, oldest first
 * @param voters the nodes that vote, as far as this replica knows. During a change, these are the old and the new voters
 */
public record ReplicaFacts(
        int partition,
        Role role,
        Standing standing,
        boolean caughtUp,
        boolean quiet,
        long term,
        int leader,
        int vote,
        long lastIndex,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        long logBytes,
        long items,
        long bytes,
        long limitBytes,
        long refused,
        long differences,
        long elections,
        long electionMillis,
        String electionReason,
        List<Follower> followers,
        List<Run> tail,
        List<Integer> voters) {
    private static final int TAIL_ENTRIES = 40;

    /** Consecutive entries of one term. */
    public record Run(long from, long to, long term) {}

    boolean isFilled() {
        return standing == Standing.VOTER && caughtUp;
    }

    static ReplicaFacts of(PartitionGroup group, StoreHost.State store, long limitBytes, long nowNanos) {
        Raft raft = group.raft;
        ReplicaReport report = ReplicaReport.of(group, store, limitBytes);
        return new ReplicaFacts(
                report.partition(),
                report.role(),
                report.standing(),
                group.countsAsCaughtUp(nowNanos),
                false,
                report.term(),
                report.leader(),
                ServerIds.nodeOf(raft.votedFor()),
                report.lastIndex(),
                report.commitIndex(),
                report.appliedIndex(),
                report.snapshotIndex(),
                report.logBytes(),
                store.items(),
                report.bytes(),
                report.limitBytes(),
                report.refused(),
                report.differences(),
                group.lastElection.count(),
                report.electionMillis(),
                group.lastElection.reason(),
                report.followers(),
                tail(raft),
                voters(raft.configuration()));
    }

    private static List<Integer> voters(Configuration configuration) {
        return Stream.concat(configuration.voters().stream(), configuration.lastVoters().stream())
                .map(ServerIds::nodeOf)
                .distinct()
                .sorted()
                .toList();
    }

    private static List<Run> tail(Raft raft) {
        List<Run> runs = new ArrayList<>();
        long from = Math.max(raft.logBase().index() + 1, raft.lastIndex() - TAIL_ENTRIES + 1);
        for (long index = from; index <= raft.lastIndex(); index++) {
            long term = raft.entry(index).term();
            if (index == raft.lastIndex() || raft.entry(index + 1).term() != term) {
                runs.add(new Run(from, index, term));
                from = index + 1;
            }
        }
        return runs;
    }
}
