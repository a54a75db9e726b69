package io.ringleader.node.replica;

import io.ringleader.raft.Message;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Message.InstallSnapshot;
import io.ringleader.raft.Message.PreVote;
import io.ringleader.raft.Message.ReadIndex;
import io.ringleader.raft.Message.RequestVote;
import io.ringleader.raft.Message.TimeoutNow;
import io.ringleader.raft.Raft;

/**
 * Drops the Raft messages for which this node has no memory, as if the network had lost them. Their senders repeat them. A
 * node with a merely slow disk drops nothing, because each repetition could arrive during a sync, too.
 */
record RaftBackpressure(GroupCommit groupCommit, ApplyQueue applyQueue, FollowerBudget unsynced, long diskHangsNanos) {
    boolean admit(PartitionGroup group, Message message, long runningNanos) {
        boolean logWaits = groupCommit.space().logWaits() || groupCommit.checkStalled(diskHangsNanos, runningNanos);
        if (logWaits && waitsForDisk(group.raft, message)) {
            return false;
        } else if (message instanceof InstallSnapshot) {
            return !applyQueue.hangs();
        } else if (message instanceof ReadIndex) {
            return givesReadIndex(group, diskHangsNanos);
        }
        return !(message instanceof AppendEntries append) || unsynced.admit(group.partition, append);
    }

    /**
     * Returns false if followers must pass their reads to this leader. Suppose a follower has received its last time stamp
     * 8 s late, and no newer stamp is committed: the follower would show items for 8 s after their expiry.
     */
    static boolean givesReadIndex(PartitionGroup group, long diskHangsNanos) {
        return !group.proposals.awaitsCommitFor(diskHangsNanos);
    }

    /**
     * Returns whether the message or its reply would wait in memory until the log is written. A message of an old term gets
     * a reply with the new term, which must be on disk first. A snapshot that is not needed is acknowledged like entries.
     */
    private static boolean waitsForDisk(Raft raft, Message message) {
        return message instanceof PreVote
                || message instanceof RequestVote
                || message instanceof TimeoutNow
                || message instanceof AppendEntries
                || (message instanceof InstallSnapshot chunk && chunk.snapshot().index() <= raft.commitIndex())
                || message.term() < raft.term();
    }
}
