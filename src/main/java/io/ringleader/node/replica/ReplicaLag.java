package io.ringleader.node.replica;

import io.ringleader.loop.Clock;
import io.ringleader.raft.Message;
import io.ringleader.raft.Raft;

/**
 * Measures in time how far a replica is behind, for monitoring. {@link Raft#isCaughtUp} is false for a moment after many
 * messages of a busy leader, and after each election. An operator need not know of such moments.
 *
 * <p>The class notes a commit index of the leader, and the time of its arrival. Once the replica has applied that index, it is
 * up to date as of that time, and the class notes the newest commit index.
 */
final class ReplicaLag {
    private static final long MOMENT_NANOS = 2_000 * Clock.NANOS_PER_MILLI;
    private static final long NEVER = Long.MIN_VALUE;

    private long newestTerm;
    private long newestIndex;
    private long newestNanos = NEVER;
    private long notedIndex;
    private long notedNanos = NEVER;
    private long upToDateNanos = NEVER;

    void onMessage(Message message, long nowNanos) {
        switch (message) {
            case Message.AppendEntries append -> onCommit(append.term(), append.leaderCommit(), nowNanos);
            case Message.InstallSnapshot chunk ->
                onCommit(chunk.term(), chunk.snapshot().index(), nowNanos);
            // A heartbeat does not tell the leader's commit index. After a silence, the replica may have missed a newer
            // index.
            case Message.Heartbeat heartbeat
            when heartbeat.term() == newestTerm && isRecent(newestNanos, nowNanos) -> newestNanos = nowNanos;
            default -> {}
        }
    }

    private void onCommit(long term, long index, long nowNanos) {
        if (term >= newestTerm) {
            newestTerm = term;
            newestIndex = index;
            newestNanos = nowNanos;
        }
    }

    /** @param leads whether the replica leads, and has caught up */
    void tick(long appliedIndex, boolean leads, long nowNanos) {
        if (leads) {
            upToDateNanos = nowNanos;
        } else if (appliedIndex >= notedIndex) {
            upToDateNanos = Math.max(upToDateNanos, notedNanos);
            notedIndex = newestIndex;
            notedNanos = newestNanos;
        }
    }

    /** Returns whether the replica has applied all entries that were committed a moment ago. */
    boolean isShort(long nowNanos) {
        return isRecent(upToDateNanos, nowNanos);
    }

    private static boolean isRecent(long nanos, long nowNanos) {
        return nanos > nowNanos - MOMENT_NANOS;
    }
}
