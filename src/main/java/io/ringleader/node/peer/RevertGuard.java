package io.ringleader.node.peer;

import io.ringleader.mark.Marks;
import io.ringleader.net.LogMark;
import io.ringleader.node.Servers;
import io.ringleader.node.cluster.ClusterEntry;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.node.replica.RaftHost;
import io.ringleader.raft.Message;
import io.ringleader.raft.Raft;
import io.ringleader.storage.LogPositions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects the cluster if this node's data directory was put back to an earlier state, or is an old copy. Raft assumes
 * that a server never forgets its votes and entries (Figure 2). Suppose nodes 1 and 3 have stored a write, and node 3
 * is then put back to a snapshot of its machine: nodes 2 and 3 could elect a leader that lacks the write.
 *
 * <p>So this node sends a {@link LogMark} to the other nodes, which return it in each handshake. If the log lacks the
 * mark, all replicas of this node are <em>reverted</em>: they send and receive no messages any more, as if they had
 * crashed for good. A reverted replica may still be the best copy that is left. So this node deletes it only when a
 * leader appears, and then creates a new replica, as after the loss of a disk.
 *
 * <p>Only the raft loop uses this class.
 */
public final class RevertGuard {
    private static final Logger log = LoggerFactory.getLogger(RevertGuard.class);

    private final ClusterEntry entry;
    private final LogPositions history;

    public RevertGuard(ClusterEntry entry, LogPositions history) {
        this.entry = entry;
        this.history = history;
    }

    /** Returns how far the log has reached; {@link LogMark#NONE} if other nodes must not learn this now. */
    LogMark mark() {
        LogPositions.Position newest = history.newest();
        return entry.isLogIdKept() && newest.segment() > 0
                ? new LogMark(entry.logId(), newest.segment(), newest.salt(), newest.offset())
                : LogMark.NONE;
    }

    /**
     * Called when another node has returned a mark of this node. Returns whether it proves that the log was reverted.
     */
    boolean onRemembered(int node, LogMark mark, RaftHost replicas) {
        if (mark.log() != entry.logId()
                || !history.lacks(new LogPositions.Position(mark.segment(), mark.salt(), mark.offset()))) {
            return false;
        }
        Map<Integer, Long> reverted = new TreeMap<>();
        if (!entry.isEntered()) {
            // The log loop may be creating the first replicas of this node again, with their old id.
            entry.ring()
                    .ring()
                    .partitionsOf(Servers.nodeOf(mark.log()))
                    .forEach(each -> reverted.put(each, mark.log()));
        }
        for (PartitionGroup group : replicas.groups()) {
            // The only voter of a partition goes on, because no other replica could fill it.
            if (!group.raft.configuration().servers().equals(List.of(group.raft.id()))) {
                reverted.put(group.partition, group.raft.id());
            }
        }
        Marks.reached("a node notices that it has gone back in time");
        entry.onReverted(reverted);
        markReplicas(replicas);
        log.error(
                "THE DATA OF THIS NODE HAS GONE BACK IN TIME. Node {} has seen its log at segment {},"
                        + " offset {}, and the log has never been there. The machine was put back to a snapshot, the"
                        + " data directory is a copy, or the disk has lost confirmed writes. The replicas of"
                        + " partitions {} do not vote until the other nodes have filled them again. A partition with"
                        + " only one replica has lost its latest writes. See docs/operations.md, \"Copies and"
                        + " snapshots of machines\".",
                node,
                mark.segment(),
                mark.offset(),
                reverted.keySet());
        return true;
    }

    /** Notifies the reverted replicas, for their statistics. */
    public void markReplicas(RaftHost replicas) {
        replicas.groups().forEach(group -> group.isReverted = isReverted(group.partition, group.raft.id()));
    }

    boolean isReverted(int partition, long server) {
        Map<Integer, Long> reverted = entry.reverted();
        return !reverted.isEmpty() && reverted.getOrDefault(partition, 0L) == server;
    }

    /** Passes the message to its replica, unless this replica is reverted. */
    void deliver(int partition, Message message, RaftHost replicas) {
        if (!isReverted(partition, message.to()) || message instanceof Message.Removed) {
            replicas.onMessage(partition, message);
            return;
        }
        // Such a leader has all committed entries of the reverted replica (Leader Completeness, §5.4).
        PartitionGroup group = replicas.group(partition);
        boolean isLeader = message instanceof Message.Heartbeat;
        if (isLeader && group != null && group.raft.id() == message.to() && message.term() >= lastTerm(group.raft)) {
            replicas.delete(group);
        }
    }

    private static long lastTerm(Raft raft) {
        return raft.lastIndex() == raft.logBase().index()
                ? raft.logBase().term()
                : raft.entry(raft.lastIndex()).term();
    }
}
