package io.ringleader.node;

import io.ringleader.budget.Ledger;
import io.ringleader.net.peer.LogEnd;
import io.ringleader.net.peer.Peers;
import io.ringleader.node.apply.StoreCache;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.link.ProxyLinks;
import io.ringleader.node.replica.ReplicaComparison;
import io.ringleader.node.status.NodeParts;
import io.ringleader.store.execute.StoreCounters;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Lets simulations and tests look into a {@link Node}, and cause events that are otherwise rare. All loops of the node
 * must be one thread.
 */
public final class NodeProbe {
    private final NodeParts parts;
    private final Peers peers;
    private final Ledger ledger;
    private final ReplicaComparison comparison;
    private final ProxyLinks proxies;

    NodeProbe(NodeParts parts, Peers peers, Ledger ledger, ReplicaComparison comparison, ProxyLinks proxies) {
        this.proxies = proxies;
        this.parts = parts;
        this.peers = peers;
        this.ledger = ledger;
        this.comparison = comparison;
    }

    public StoreHost store() {
        return parts.store();
    }

    /** Returns how many replicas have only a stub. */
    public int stubCount() {
        return parts.env().disk().stubCount();
    }

    /** Returns all budgets of this node. */
    public Ledger ledger() {
        return ledger;
    }

    /**
     * Begins to transfer the leadership of the partition to the target, if this node leads the partition and the target
     * votes. The transfer fails if the target does not become the leader within the longest election timeout.
     */
    public void transferLeadership(int partition, int target) {
        parts.env().raftLoop().execute(() -> parts.raft().transferLeadership(partition, target));
    }

    /** Takes a higher incarnation, as if a second process had used the id of this node. */
    public void raiseIncarnation() {
        long ofSecondProcess = parts.router().incarnation.current() + 1;
        parts.env().raftLoop().execute(() -> peers.raiseIncarnation(ofSecondProcess));
    }

    /** Takes a snapshot of the partition soon, even if its log is short. */
    public void takeSnapshot(int partition) {
        parts.env().raftLoop().execute(() -> parts.raft().onLogTooLong(List.of(partition)));
    }

    /** Compares the replicas of one partition that this node leads. The next call takes the next partition. */
    public void compareReplicas() {
        parts.env().clientLoop().execute(comparison::beginNext);
    }

    /** Returns the index of the last entry that the partition's store has applied. */
    public long appliedIndex(int partition) {
        return store().appliedIndex(partition);
    }

    /** See {@link ProxyLinks#version}. */
    public int versionOfProxy(int proxy) {
        return proxies.version(proxy);
    }

    /** Returns whether the other node answers. */
    public boolean reaches(int node) {
        return peers.isReached(node);
    }

    /** See {@link Peers#logEnds}. */
    public List<LogEnd> logEnds() {
        return peers.logEnds();
    }

    /** Returns whether this process stays out of the cluster, because another process has its id. */
    public boolean isReplaced() {
        return peers.isReplaced();
    }

    public boolean hasReplica(int partition) {
        return parts.raft().group(partition) != null;
    }

    /** Returns whether the replica holds a read lease. */
    public boolean holdsReadLease(int partition) {
        return parts.raft().reads().holdsLease(partition);
    }

    /** Returns the size of all items of this node. */
    public long storedBytes() {
        return store().bytes();
    }

    /** See {@link StoreCache#durableBytes}. */
    public long durableBytes(int partition) {
        return store().cache.durableBytes(partition);
    }

    /** Describes commands without a result, and transactions without an outcome. */
    public String unfinished() {
        List<Integer> led = IntStream.range(0, parts.config().partitions())
                .filter(parts.router().leaders::isLeading)
                .boxed()
                .toList();
        // The leader of a partition ends the transactions of dead nodes, but only if its client loop knows that it
        // leads.
        String unaware = led.equals(parts.raft().led())
                ? ""
                : " the belief that it leads " + led + ", not " + parts.raft().led() + ";";
        return parts.router().unfinished()
                + parts.coordinator().unfinished()
                + parts.raft().unfinished()
                + store().unfinished()
                + ledger.exceeded()
                + ledger.held()
                + unaware;
    }

    /** Returns the counters of the stores, summed over all partitions. */
    public StoreCounters counters() {
        return store().counters();
    }
}
