package io.ringleader.node.cluster;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.gateway.ServerIds;
import io.ringleader.storage.ClusterFile;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Records what reverts and recoveries change: the id of this node's log, the replicas that must not vote, and the last
 * recoveries. Only the raft loop uses this class, except where a method says otherwise.
 */
public final class RecoveryKeeper {
    private final int self;
    private final RandomGenerator random;
    private final StoredCluster stored;
    private final RingKeeper rings;

    RecoveryKeeper(int self, RandomGenerator random, StoredCluster stored, RingKeeper rings) {
        this.self = self;
        this.random = random;
        this.stored = stored;
        this.rings = rings;
    }

    /** Returns the id of this node's log, which other nodes must not learn before it is {@link #isLogIdDurable durable}. */
    public long logId() {
        return stored.server();
    }

    public boolean isLogIdDurable() {
        return stored.isServerDurable();
    }

    // ---- reverts

    /** Returns the replicas that must not vote: their ids by partition. */
    public Map<Integer, Long> reverted() {
        return stored.reverted();
    }

    /**
     * Records that these replicas were reverted to an earlier state, and gives the log a new id. Otherwise a node that
     * is down now would later report the same loss again, and the next replicas would be distrusted, too.
     *
     * <p>The next ring that another node sends replaces this node's ring, whatever its version is. Suppose a single
     * node has applied a ring after it was reverted: this ring must not replace the ring of the real cluster.
     */
    public void onReverted(Map<Integer, Long> replicas) {
        stored.setReverted(replicas);
        stored.setServer(ServerIds.draw(self, random));
        rings.doubtRing();
        stored.markChanged();
        stored.writeChanges();
    }

    /** Records that the replica of the partition may vote again. */
    public void forgetReverted(int partition) {
        Map<Integer, Long> remaining = new TreeMap<>(stored.reverted());
        if (remaining.remove(partition) != null) {
            stored.setReverted(remaining);
            stored.markChanged();
        }
        stored.writeChanges();
    }

    /** Returns whether the replica would count as reverted after a crash. */
    public boolean isKeptAsReverted(int partition, long replica) {
        return stored.onDisk().reverted().getOrDefault(partition, 0L) == replica;
    }

    // ---- recoveries

    /** Returns the last recoveries that this node knows. Any thread may call this. */
    public ClusterFile.Recovery known() {
        return stored.recovery();
    }

    /** Returns the recoveries that this node would know after a crash. */
    public ClusterFile.Recovery durable() {
        return stored.onDisk().recovery();
    }

    /**
     * Records a step of a recovery. If a recovery comes into force, the log gets a new id. Suppose the cluster continues
     * from a snapshot of this machine, and a lost node later returns a log end from after the snapshot: this node must
     * not silence the recovered replicas.
     */
    public void record(ClusterFile.Recovery next) {
        require(!stored.recovery().inForce().isAfter(next.inForce()), "a recovery never replaces a later recovery");
        require(
                !stored.recovery().prepared().isAfter(next.prepared()),
                "a node never prepares for an earlier recovery");
        if (next.inForce().isAfter(stored.recovery().inForce())) {
            stored.setServer(ServerIds.draw(self, random));
        }
        stored.setRecovery(next);
        stored.markChanged();
        stored.writeChanges();
    }

    /**
     * Called when this node takes over a recovery of this cluster. A new node then joins no other cluster. Suppose it
     * has met a recovered copy: it must not carry this recovery into the real cluster.
     */
    public void joinOnly(long id) {
        if (stored.wantedId() == 0) {
            stored.setWantedId(id);
        }
    }

    /** Gives the cluster a new id. Once the id is on disk, this node and the nodes with the former id refuse each other. */
    public void separate(long newId) {
        stored.setWantedId(newId);
        stored.markChanged();
        stored.writeChanges();
    }
}
