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
 *
 * <p>A message may be much older than its arrival. So the class discards what it knows at each sign of a long lag: a snapshot,
 * a gap in the log, or a pause of this node.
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
    private long tickNanos = NEVER;
    /** Being up to date as of this time, or earlier, proves nothing. */
    private long discardedNanos = NEVER;

    /** @param lastIndex the end of the replica's log */
    void onMessage(Message message, long lastIndex, long nowNanos) {
        switch (message) {
            case Message.AppendEntries append
            when append.term() >= newestTerm -> {
                if (append.prevLogIndex() > lastIndex) {
                    discardUntil(nowNanos);
                }
                newestTerm = append.term();
                newestIndex = append.leaderCommit();
                newestNanos = nowNanos;
            }
            case Message.InstallSnapshot chunk when chunk.term() >= newestTerm -> discardUntil(nowNanos);
            // A heartbeat does not tell the leader's commit index. After a silence, the replica may have missed a newer
            // index.
            case Message.Heartbeat heartbeat
            when heartbeat.term() == newestTerm && isRecent(newestNanos, nowNanos) -> newestNanos = nowNanos;
            default -> {}
        }
    }

    private void discardUntil(long nanos) {
        discardedNanos = Math.max(discardedNanos, nanos);
        newestNanos = NEVER;
    }

    /** @param leads whether the replica leads, and has caught up */
    void tick(long appliedIndex, boolean leads, long nowNanos) {
        if (tickNanos != NEVER && !isRecent(tickNanos, nowNanos)) {
            // For a moment after a pause, the replica reads old messages, and may not know that it was deposed.
            discardUntil(nowNanos + MOMENT_NANOS);
        }
        tickNanos = nowNanos;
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
        return upToDateNanos > discardedNanos && isRecent(upToDateNanos, nowNanos);
    }

    private static boolean isRecent(long nanos, long nowNanos) {
        return nanos > nowNanos - MOMENT_NANOS;
    }
}
