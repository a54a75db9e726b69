package io.ringleader.lab.script;

import io.ringleader.raft.Configuration;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Entry;
import io.ringleader.raft.HardState;
import io.ringleader.raft.InvariantViolation;
import io.ringleader.raft.Message;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.AppendReply;
import io.ringleader.raft.Message.Heartbeat;
import io.ringleader.raft.Message.HeartbeatReply;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Message.PreVote;
import io.ringleader.raft.Message.PreVoteReply;
import io.ringleader.raft.Message.ReadIndex;
import io.ringleader.raft.Message.ReadIndexReply;
import io.ringleader.raft.Message.Removed;
import io.ringleader.raft.Message.RequestVote;
import io.ringleader.raft.Message.SnapshotReply;
import io.ringleader.raft.Message.TimeoutNow;
import io.ringleader.raft.Message.VoteReply;
import io.ringleader.raft.Raft;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks all nodes of a cluster after each event, and throws at the first mistake. It checks the
 * {@link SafetyProperties}. It also checks that a majority has each committed entry on disk, and that a node
 * acknowledges only what is on its own disk.
 */
final class ClusterChecks implements NodeEvents {
    private record Vote(int voter, long term) {}

    private final RaftCluster cluster;
    private final SafetyProperties properties;
    /** All entries up to this index were on the disks of a majority when they were committed. */
    private long durableIndex;

    private final Map<Integer, Long> termOf = new HashMap<>();
    private final Map<Integer, Long> commitOf = new HashMap<>();
    private final Map<Vote, Long> votes = new HashMap<>();
    private final Map<Long, Long> readMustSee = new HashMap<>();

    ClusterChecks(RaftCluster cluster, SafetyProperties properties) {
        this.cluster = cluster;
        this.properties = properties;
    }

    @Override
    public void started(RaftNode node) {
        commitOf.put(node.id, 0L);
    }

    void all() {
        for (RaftNode node : cluster.up()) {
            monotonic(node);
            require(
                    node.raft().commitIndex() <= properties.committedIndex(),
                    "node " + node.id + " has committed " + node.raft().commitIndex() + ", but leaders only "
                            + properties.committedIndex());
        }
        committedEntriesAreDurable();
        properties.broken().ifPresent(broken -> {
            throw new InvariantViolation(broken.property() + ": " + broken.text() + ".");
        });
    }

    private void monotonic(RaftNode node) {
        Long term = termOf.put(node.id, node.raft().term());
        require(term == null || !node.isLeader() || term <= node.raft().term(), "the term of a leader fell");
        Long commit = commitOf.put(node.id, node.raft().commitIndex());
        require(
                commit == null || commit <= node.raft().commitIndex(),
                "node " + node.id + " took back its commit index " + commit);
    }

    @Override
    public void applied(RaftNode node, Entry entry) {
        committedEntriesAreDurable();
    }

    /** Checks that each entry that was committed since the last call is on the disks of a majority (§5.3). */
    private void committedEntriesAreDurable() {
        while (durableIndex < properties.committedIndex()) {
            Entry entry = properties.committed(++durableIndex);
            boolean isDurable = cluster.up().stream()
                    .map(RaftNode::raft)
                    .flatMap(other -> configurationsThatCount(other, entry.index()))
                    .filter(configuration -> !configuration.equals(Configuration.NONE))
                    .anyMatch(configuration -> configuration.isMajority(holder -> holds(holder, entry)));
            require(isDurable, entry + " counts as committed, but no majority has it on disk");
        }
    }

    /**
     * Returns the configurations in this log that the leader may have used to commit the entry: the configuration at
     * the index of the entry, and the newest one. This log may lack the configuration that the leader used, so the
     * caller looks at the logs of all nodes.
     */
    private static Stream<Configuration> configurationsThatCount(Raft raft, long index) {
        return index >= raft.snapshot().index() && index <= raft.lastIndex()
                ? Stream.of(raft.configurationAt(index), raft.configuration())
                : Stream.of(raft.configuration());
    }

    /**
     * Whether the replica has the entry on its disk. If the replica has lost its disk or was removed, the answer is
     * true, because the replica may have had the entry before.
     */
    private boolean holds(long holder, Entry entry) {
        return cluster.isLost(holder) || cluster.node(holder).disk.has(entry.index(), entry.term());
    }

    /** Checks that a node has entries and votes on its disk before it acknowledges them (Figure 2). */
    @Override
    public void sent(RaftNode node, Message message) {
        TestDisk disk = node.disk;
        HardState hard = disk.hardState();
        switch (message) {
            case AppendReply reply
            when reply.success() ->
                require(
                        disk.lastIndex() >= reply.matchIndex() && hard.term() >= reply.term(),
                        "node " + node.id + " acknowledged before it was durable: " + MessageText.of(message));
            case VoteReply reply
            when reply.granted() -> {
                require(
                        hard.term() > reply.term() || (hard.term() == reply.term() && hard.votedFor() == reply.to()),
                        "node " + node.id + " voted before it was durable: " + MessageText.of(message));
                Long other = votes.putIfAbsent(new Vote(node.id, reply.term()), reply.to());
                require(
                        other == null || other == reply.to(),
                        "node " + node.id + " voted twice in term " + reply.term() + ": for " + other + " and "
                                + reply.to());
            }
            case RequestVote request ->
                require(
                        hard.term() >= request.term() && disk.lastIndex() >= request.lastLogIndex(),
                        "node " + node.id + " asked for votes before it was durable: " + MessageText.of(message));
            case SnapshotReply reply
            when reply.installed() ->
                require(
                        disk.lastIndex() >= reply.snapshot().index(),
                        "node " + node.id + " said installed before it was durable: " + MessageText.of(message));
            case PreVote _,
                    PreVoteReply _,
                    VoteReply _,
                    AppendEntries _,
                    AppendReply _,
                    Heartbeat _,
                    HeartbeatReply _,
                    ReadIndex _,
                    ReadIndexReply _,
                    InstallSnapshot _,
                    SnapshotReply _,
                    TimeoutNow _,
                    Removed _ -> {}
        }
    }

    @Override
    public void readAsked(RaftNode node, long readId) {
        readMustSee.put(readId, properties.committedIndex());
    }

    /** Checks that a read sees everything that was committed when the read arrived (§8, thesis §6.4). */
    @Override
    public void readServed(RaftNode node, Effects.Read read) {
        long mustSee = readMustSee.get(read.readId());
        require(
                read.readIndex() >= mustSee,
                "stale read: node " + node.id + " serves read " + read.readId() + " at " + read.readIndex() + ", but "
                        + mustSee + " was committed before it was asked for");
        require(node.appliedIndex() >= read.readIndex(), "read " + read.readId() + " is served before its index");
    }

    private static void require(boolean holds, String violated) {
        if (!holds) {
            throw new InvariantViolation(violated + ".");
        }
    }
}
