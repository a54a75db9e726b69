package io.ringleader.node.peer;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.config.ClusterRecord;
import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.gateway.ServerIds;
import io.ringleader.loop.Clock;
import io.ringleader.loop.Loop;
import io.ringleader.mark.Marks;
import io.ringleader.net.peer.LogEnd;
import io.ringleader.net.peer.Relative;
import io.ringleader.node.cluster.OwnCluster;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.raft.Message;
import io.ringleader.raft.ReplicaStatus;
import io.ringleader.ring.Ring;
import io.ringleader.storage.wal.LogPositions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the cluster if this node's data directory was reverted to an earlier state, or is an old copy. Raft assumes
 * that a server never forgets its votes and entries (Figure 2). Suppose nodes 1 and 3 have stored a write, and node 3
 * is then reverted to a snapshot of its machine: nodes 2 and 3 could elect a leader that lacks the write.
 *
 * <p>So this node sends a {@link LogEnd} to the other nodes, which return it on each new connection. If the log has never
 * reached this end, the node believes nothing in its directory. It takes the ring of another node, and all its replicas are
 * <em>reverted</em>: they neither vote nor answer clients. A reverted replica may still be the best copy that is left,
 * so it stays until one of these things happens:
 *
 * <ul>
 *   <li>The partition has a leader, or has removed the replica. The node then replaces it, as after the loss of a disk.
 *   <li>The replica turns out to be the only replica of its partition, and continues.
 *   <li>An operator lets the partition continue from this replica, see {@link RecoverySteps}.
 * </ul>
 *
 * <p>A node that has missed a recovery or a repartition is treated in the same way. After a repartition, no leader has the
 * old partitions, so the node stays silent until an operator gives it an empty directory.
 *
 * <p>Reverted and cloned machines are outside the fault model (docs/guarantees.md), so this class notices only some of them.
 *
 * <p>Only the raft loop uses this class.
 */
public final class RevertGuard {
    private static final Logger log = LoggerFactory.getLogger(RevertGuard.class);

    /** Within this time, every other voter of a partition has sent a heartbeat or announced itself. */
    private static final long QUIET_NANOS = 1_500 * Clock.NANOS_PER_MILLI;

    private final OwnCluster ownCluster;
    private final LogPositions history;
    private final PeerDirectory directory;
    private final Loop loop;
    private final Clock clock;
    /** By partition: since when its reverted replica has seemed to be the only replica. */
    private final Map<Integer, Long> aloneSinceNanos = new HashMap<>();

    private boolean isPolling;
    private final RingRecord startRing;
    /** Whether {@link #startRing} is the ring of the reverted state. An earlier process may have adopted a newer ring. */
    private boolean hasNoticedFirst;

    private boolean hasMissedRepartition;
    private Set<Integer> lastAwaited = Set.of();

    public RevertGuard(OwnCluster ownCluster, LogPositions history, PeerDirectory directory, Loop loop, Clock clock) {
        this.directory = directory;
        this.loop = loop;
        this.ownCluster = ownCluster;
        this.history = history;
        this.clock = clock;
        startRing = ownCluster.rings.ring();
    }

    /** Returns how far the log has reached; {@link LogEnd#NONE} if other nodes must not learn this now. */
    LogEnd logEnd() {
        LogPositions.Position newest = history.newest();
        return ownCluster.recoveries.isLogIdDurable() && newest.segment() > 0
                ? new LogEnd(ownCluster.recoveries.logId(), newest.segment(), newest.salt(), newest.offset())
                : LogEnd.NONE;
    }

    boolean lacks(LogEnd logEnd) {
        return logEnd.log() == ownCluster.recoveries.logId()
                && history.lacks(new LogPositions.Position(logEnd.segment(), logEnd.salt(), logEnd.offset()));
    }

    /**
     * Called when another node has returned a log end of this node. Returns whether it proves that the log was reverted.
     */
    boolean onRemembered(int node, LogEnd logEnd, RaftHost replicas) {
        if (!lacks(logEnd)) {
            return false;
        }
        Marks.reached("a node notices that it was reverted");
        revertAll(replicas);
        log.error(
                "THE DATA OF THIS NODE HAS GONE BACK IN TIME. Node {} has seen its log at segment {},"
                        + " offset {}, and the log has never been there. The machine was reverted to a snapshot, the"
                        + " data directory is a copy, or the disk has lost confirmed writes. The replicas of this node"
                        + " neither vote nor answer clients until the other nodes have filled them again. Delete no"
                        + " data directory, and see \"Reverted nodes\" in docs/rare-procedures.md.",
                node,
                logEnd.segment(),
                logEnd.offset());
        return true;
    }

    /** Called when another node knows a recovery in which this directory has not taken part. */
    void onMissedRecovery(int node, RaftHost replicas) {
        revertAll(replicas);
        if (!replicas.groups().isEmpty()) {
            Marks.reached("a node notices that it has missed a recovery");
            log.error(
                    "THE CLUSTER WAS RECOVERED WITHOUT THIS NODE, says node {}. The replicas of this node neither vote nor"
                            + " answer clients until the other nodes have filled them again. They may have writes that the"
                            + " cluster has lost: see docs/disasters.md, \"The trash\".",
                    node);
        }
    }

    /**
     * Returns whether the relative has a later state of the cluster than this directory. New partitions alone do not prove
     * this. Suppose node 1 has switched to them and died, and the other nodes were then recovered with the old partitions: node
     * 1 has missed the recovery. Each recovery gives the log a new id, so node 1 does not know this node's log.
     */
    boolean isBehind(Relative relative, RaftHost replicas) {
        boolean hasSeenLostState = relative.logEnds().stream().anyMatch(this::lacks);
        boolean isRepartitioned =
                ownCluster.rings.ring().isCoarserThan(relative.agreement().getOrDefault(Schema.PARTITIONS.key(), ""));
        boolean hasMissedRecovery = ownCluster.recoveries.known().inForce().isAfter(relative.recovery())
                && relative.logEnds().stream().noneMatch(logEnd -> logEnd.log() == ownCluster.recoveries.logId())
                && !isSilent(replicas); // a revert gives the log a new id, too
        return ownCluster.stored.isEntered() && (hasSeenLostState || (isRepartitioned && !hasMissedRecovery));
    }

    /** Called for each handshake with a node that has later partitions. Returns whether this call has silenced a replica. */
    boolean onMissedRepartition(int node, RaftHost replicas) {
        if (!hasMissedRepartition) {
            hasMissedRepartition = true;
            Marks.reached("a node notices that it has missed a repartition");
            log.error(
                    "THE CLUSTER WAS REPARTITIONED WITHOUT THIS NODE, says node {}. This node was absent, or its machine"
                            + " was reverted to a snapshot. Its replicas are probably outdated, and neither vote nor answer clients."
                            + " See \"Reverted nodes\" in docs/rare-procedures.md.",
                    node);
        }
        // The list decides, because a replica is still silent while its removal from the list goes to disk.
        if (replicas.groups().stream().allMatch(group -> isReverted(group.partition, group.raft.id()))) {
            return false;
        }
        revertAll(replicas);
        return true;
    }

    private static boolean isSilent(RaftHost replicas) {
        return replicas.groups().stream().allMatch(PartitionGroup::isReverted);
    }

    private void revertAll(RaftHost replicas) {
        Map<Integer, Long> reverted = new TreeMap<>();
        if (!ownCluster.stored.isEntered()) {
            // The log loop may be creating the first replicas of this node again, with their old id.
            long first = ownCluster.recoveries.logId();
            ownCluster
                    .rings
                    .ring()
                    .ring()
                    .partitionsOf(ServerIds.nodeOf(first))
                    .forEach(each -> reverted.put(each, first));
        }
        replicas.groups().forEach(group -> reverted.put(group.partition, group.raft.id()));
        aloneSinceNanos.clear();
        hasNoticedFirst |= replicas.groups().stream().noneMatch(PartitionGroup::isReverted);
        ownCluster.recoveries.onReverted(reverted);
        markReplicas(replicas);
    }

    /** Silences the reverted replicas. Also called when the node has started or created its first replicas. */
    public void markReplicas(RaftHost replicas) {
        for (PartitionGroup group : replicas.groups()) {
            if (isReverted(group.partition, group.raft.id())) {
                replicas.setReverted(group, true);
            }
        }
        if (!isPolling && !ownCluster.recoveries.reverted().isEmpty()) {
            isPolling = true;
            loop.execute(() -> poll(replicas));
        }
    }

    private void poll(RaftHost replicas) {
        isPolling = replicas.groups().stream().anyMatch(PartitionGroup::isReverted);
        if (isPolling) {
            if (!hasMissedRepartition) {
                continueOnlyReplicas(replicas);
            }
            loop.schedule(QUIET_NANOS / 3, () -> poll(replicas));
        }
    }

    boolean isReverted(int partition, long server) {
        Map<Integer, Long> reverted = ownCluster.recoveries.reverted();
        return !reverted.isEmpty() && reverted.getOrDefault(partition, 0L) == server;
    }

    /** Passes the message to its replica, unless this replica is reverted. */
    void deliver(int partition, Message message, RaftHost replicas) {
        PartitionGroup group = replicas.group(partition);
        if (group == null || !group.isReverted()) {
            require(group == null || !isReverted(partition, group.raft.id()), "a reverted replica gets no message");
            replicas.onMessage(partition, message);
        } else if (message instanceof Message.Heartbeat || message instanceof Message.Removed) {
            // The group has all committed entries (Leader Completeness, §5.4). The term of the message does not matter:
            // a reverted replica that was the only voter may have elected itself in any term.
            replicas.delete(group);
        }
    }

    // ---- the only replica of a partition

    /** Called when another node has announced its replica of the partition. */
    void onReplica(int partition, ReplicaStatus replica) {
        if (replica.voter()) {
            aloneSinceNanos.remove(partition);
        }
    }

    /**
     * Lets each reverted replica continue that is the only replica of its partition, because no other node could fill
     * it. The replica's own configuration is no proof. Suppose a single node has grown to three, and
     * is reverted to a snapshot from before that: it would overrule the two intact replicas.
     */
    private void continueOnlyReplicas(RaftHost replicas) {
        List<PartitionGroup> alone = replicas.groups().stream()
                .filter(group -> isReverted(group.partition, group.raft.id()))
                .filter(RevertGuard::isOnlyServer)
                .toList();
        Optional<RingRecord> confirmed = alone.isEmpty() ? Optional.empty() : ownCluster.rings.confirmedRing();
        Set<Integer> awaited = confirmed
                .map(record ->
                        unheardNodes(record, ServerIds.nodeOf(alone.get(0).raft.id())))
                .orElse(Set.of());
        if (!awaited.isEmpty() && !awaited.equals(lastAwaited)) {
            log.warn(
                    "The reverted replicas wait for nodes {}, which may have newer data. Start these nodes. A removed"
                            + " node needs a file that still names it. Run \"ringleader recover\" only if they are gone"
                            + " for good. See \"Reverted nodes\" in docs/rare-procedures.md.",
                    awaited);
        }
        lastAwaited = awaited;
        Optional<Ring> ring = confirmed.filter(_ -> awaited.isEmpty()).map(RingRecord::ring);
        long nowNanos = clock.monotonicNanos();
        for (PartitionGroup group : alone) {
            List<Integer> self = List.of(ServerIds.nodeOf(group.raft.id()));
            if (ring.isEmpty() || !ring.get().replicas(group.partition).equals(self)) {
                aloneSinceNanos.remove(group.partition);
            } else if (nowNanos - aloneSinceNanos.computeIfAbsent(group.partition, _ -> nowNanos) >= QUIET_NANOS) {
                log.warn("Partition {} has no other replica, and continues without its latest writes", group.partition);
                trustAgain(group, replicas, () -> {});
            }
        }
    }

    /**
     * Returns the nodes that this node does not reach, and that may have other voters. Suppose the ring has just gone from three replicas to
     * one, and this node is cut off: the other nodes still have the partition, with all its writes. If the ring has changed
     * since the reverted state, even a node that has left the ring may still have the partition. No node has left the
     * first ring, so a known node outside that ring may belong to a newer ring.
     *
     * <p>The disk does not say why a replica is reverted. So after a restart, this node waits even if the ring has never changed,
     * because any absent node of the ring or the file may have been repartitioned. Such a node never counts as reached.
     */
    private Set<Integer> unheardNodes(RingRecord ring, int self) {
        Set<Integer> holders = new TreeSet<>(ring.nodeIds());
        if (!hasNoticedFirst || !startRing.equals(ring) || ring.version() == 1) {
            holders.addAll(directory.book.entries().keySet());
        }
        holders.removeIf(node -> node == self || directory.peers.isReached(node));
        if (hasNeverChanged(ring, self)) {
            holders.retainAll(hasNoticedFirst ? Set.of() : directory.needed());
        }
        return holders;
    }

    /**
     * Only the node that stores the ring knows that the ring has never changed, because other nodes may have been down during a
     * change. This node does not count, because it has forgotten its latest entries.
     */
    private boolean hasNeverChanged(RingRecord ring, int self) {
        return ring.version() == 1
                && ring.ring().replicas(ClusterRecord.PARTITION).stream()
                        .allMatch(node -> node != self && directory.peers.isReached(node));
    }

    private static boolean isOnlyServer(PartitionGroup group) {
        return group.raft.configuration().servers().equals(List.of(group.raft.id()));
    }

    /** Lets a reverted replica vote and answer again, once this decision is on disk. */
    void trustAgain(PartitionGroup group, RaftHost replicas, Runnable done) {
        expect(!group.isReverted() || isOnlyServer(group), "a reverted replica continues only as the only voter");
        ownCluster.recoveries.forgetReverted(group.partition);
        ownCluster.stored.whenDurable(() -> {
            if (replicas.group(group.partition) == group && !isReverted(group.partition, group.raft.id())) {
                require(
                        !ownCluster.recoveries.isKeptAsReverted(group.partition, group.raft.id()),
                        "trust in a replica is durable");
                replicas.setReverted(group, false);
            }
            done.run();
        });
    }
}
