package io.ringleader.raft;

import io.ringleader.raft.Message.Heartbeat;
import io.ringleader.raft.Message.HeartbeatReply;

/**
 * Sends the leader's heartbeats (§5.2). Each heartbeat contains the number of a <em>round</em>. If a majority has
 * answered the heartbeats of a round, then this node was still the leader when the round began. {@link Reads} and
 * {@link Lease} rely on that.
 */
final class Heartbeats {
    private final RaftState state;
    private final Lease lease;
    private long nextNanos;
    private long round;
    /** Whether a new round must begin at the end of this burst of events. */
    private boolean roundWanted;

    Heartbeats(RaftState state, Lease lease) {
        this.state = state;
        this.lease = lease;
    }

    /** Upon election: send heartbeats, to prevent new elections (Figure 2). The next {@link #tick} sends them. */
    void lead(long nowNanos) {
        nextNanos = nowNanos;
        round = 0;
        roundWanted = false;
        lease.drop();
    }

    void stopLeading() {
        roundWanted = false;
    }

    /** Repeat heartbeats during idle periods to prevent election timeouts (§5.2). */
    void tick(long nowNanos) {
        if (nowNanos < nextNanos) {
            return;
        }
        // A node may lead many groups. Each group sends its heartbeats when the clock reaches a multiple of the
        // interval. So the heartbeats of all groups are sent together in one frame.
        long interval = state.config.heartbeatNanos();
        nextNanos = (Math.floorDiv(nowNanos, interval) + 1) * interval;
        // A lease begins when the leader sends a round of heartbeats. So if leases are on, the leader begins a new
        // round each time, to renew its lease.
        if (lease.isOn()) {
            beginRound(nowNanos);
            // Suppose this leader is the only voter: no reply will arrive, so it confirms the round here.
            confirmedRound();
        }
        sendToAll();
    }

    /**
     * Called at the end of a burst of events. If a new round of heartbeats is wanted, begins this round. Returns
     * whether a round has begun.
     */
    boolean flush(long nowNanos) {
        if (!roundWanted) {
            return false;
        }
        beginRound(nowNanos);
        sendToAll();
        return true;
    }

    private void beginRound(long nowNanos) {
        roundWanted = false;
        round++;
        lease.sent(round, nowNanos);
    }

    /**
     * Requests a new round at the end of this burst of events, and returns the number of that round. A read needs a
     * round that begins after the read has arrived, and {@link SnapshotTransfer} needs a round behind an overdue chunk.
     */
    long wantRound() {
        roundWanted = true;
        return round + 1;
    }

    private void sendToAll() {
        for (Progress follower : state.progress) {
            if (follower.server != state.self) {
                // The heartbeat allows the follower to commit entries, but only up to the follower's match index. After
                // that index, the follower's log may have entries that the leader's log does not have (§5.3).
                long commitIndex = Math.min(follower.matchIndex(), state.commitIndex());
                state.send(new Heartbeat(state.self, follower.server, state.term(), commitIndex, round));
            }
        }
    }

    void onReply(HeartbeatReply reply) {
        Progress follower = state.progressOf(reply.from());
        follower.readRound = Math.max(follower.readRound, reply.readRound());
    }

    /** Returns the latest round that a majority of the voters has answered, and renews the lease. */
    long confirmedRound() {
        long confirmed = state.configuration()
                .reachedByMajority(voter -> voter == state.self ? round : state.progressOf(voter).readRound);
        lease.confirmed(confirmed);
        return confirmed;
    }

    /** Called at a follower. Commits the entries up to the commit index in the heartbeat, and replies. */
    void onHeartbeat(Heartbeat heartbeat) {
        state.commitTo(Math.min(heartbeat.commitIndex(), state.log.lastIndex()));
        state.send(new HeartbeatReply(state.self, heartbeat.from(), state.term(), heartbeat.readRound()));
    }

    String describe(long nowNanos) {
        return state.isLeader()
                ? ", heartbeat in " + Math.max(0, nextNanos - nowNanos) + ", round " + round
                        + (roundWanted ? " and one more" : "")
                : "";
    }
}
