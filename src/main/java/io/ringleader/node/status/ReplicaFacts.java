package io.ringleader.node.status;

import io.ringleader.gateway.Servers;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.FollowerStatus;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The state of this node's replica of one partition.
 *
 * @param standing {@code voter} or {@code learner}
 * @param caughtUp whether this replica has all entries that were committed when it last received entries or a snapshot
 *     from the leader
 * @param quiet always false; kept for programs that read it
 * @param leader the node that leads the partition; 0 if it is not known
 * @param vote the node for which this replica has voted in this term; 0 if it has not voted
 * @param bytes the size of the items, as counted against {@code limitBytes}
 * @param refused how many writes were refused since the start, because the partition had no memory left
 * @param differences how often the states of the replicas were found to differ since the start
 * @param elections how many new leaders this node has seen since the start
 * @param electionMillis when this node last saw a new leader, by the wall clock; 0 if it has seen none
 * @param followers the other replicas, if this replica is the leader; otherwise empty
 * @param tail the terms of the last entries, oldest first
 * @param voters the nodes that vote, as far as this replica knows. During a change, these are the old and the new voters
 */
public record ReplicaFacts(
        int partition,
        String role,
        String standing,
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

    /**
     * @param lag how many entries the follower has not yet acknowledged
     * @param sync how the leader sends entries to the follower: {@code replicate}, {@code probe} or {@code snapshot}
     */
    public record Follower(int node, long lag, String sync) {}

    /** Consecutive entries of one term. */
    public record Run(long from, long to, long term) {}

    boolean isFilled() {
        return standing.equals("voter") && caughtUp;
    }

    static ReplicaFacts of(PartitionGroup group, StoreHost.State store, long limitBytes) {
        Raft raft = group.raft;
        return new ReplicaFacts(
                group.partition,
                raft.role().name().toLowerCase(Locale.ROOT),
                group.standing(),
                raft.isCaughtUp(),
                false,
                raft.term(),
                group.leader(),
                Servers.nodeOf(raft.votedFor()),
                raft.lastIndex(),
                raft.commitIndex(),
                store.appliedIndex(),
                raft.snapshot().index(),
                raft.logBytes(),
                store.usedBytes(),
                limitBytes,
                store.outOfMemory(),
                group.digests.differences(),
                group.lastElection.count(),
                group.lastElection.wallMillis(),
                group.lastElection.reason(),
                followers(raft),
                tail(raft),
                voters(raft.configuration()));
    }

    /**
     * Returns the other replicas if this replica leads, ordered by their nodes. After a node has lost its disk, a group
     * may for a while contain two servers of the node: the lost replica and the new one. The result contains only the
     * server that lags less, because users and monitoring tell replicas apart by their nodes.
     */
    static List<Follower> followers(Raft raft) {
        Map<Integer, Follower> byNode = new TreeMap<>();
        for (FollowerStatus status : raft.followers()) {
            Follower follower = new Follower(
                    Servers.nodeOf(status.server()),
                    status.lagEntries(),
                    status.sync().name().toLowerCase(Locale.ROOT));
            byNode.merge(follower.node(), follower, (one, other) -> one.lag() < other.lag() ? one : other);
        }
        return List.copyOf(byNode.values());
    }

    private static List<Integer> voters(Configuration configuration) {
        return Stream.concat(configuration.voters().stream(), configuration.lastVoters().stream())
                .map(Servers::nodeOf)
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
