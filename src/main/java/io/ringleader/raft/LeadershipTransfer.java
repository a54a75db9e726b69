package io.ringleader.raft;

import io.ringleader.raft.Message.TimeoutNow;

/**
 * Leadership transfer (thesis §3.10). The leader accepts no more proposals, waits until the target has the whole log,
 * and then asks the target to start an election at once. If no new leader appears within an election timeout, the old
 * leader accepts proposals again.
 */
final class LeadershipTransfer {
    private final RaftState state;
    private long target = HardState.NOBODY;
    private long deadlineNanos;
    /** Whether {@link TimeoutNow} was sent to the target. */
    private boolean sent;
    /** The last term in which this node sent a {@link TimeoutNow}, 0 if it never did. */
    private long sentInTerm;

    LeadershipTransfer(RaftState state) {
        this.state = state;
    }

    boolean inProgress() {
        return target != HardState.NOBODY;
    }

    void start(long newTarget, long nowNanos) {
        target = newTarget;
        deadlineNanos = nowNanos + state.config.electionTimeoutMaxNanos();
        sent = false;
    }

    void stop() {
        target = HardState.NOBODY;
    }

    /** Keeps {@link #sentInTerm}: if the target is alive after all, a late TimeoutNow can still start its election. */
    void abort(long server) {
        if (target == server) {
            stop();
        }
    }

    void tick(long nowNanos) {
        if (inProgress() && nowNanos >= deadlineNanos) {
            stop();
        }
    }

    /**
     * Called at every {@link Raft#flush}. Sends {@link TimeoutNow} as soon as the target has the whole log on its disk.
     * With the whole log, the target can win an election.
     */
    void flush() {
        if (inProgress() && !sent && state.progressOf(target).matchIndex() == state.log.lastIndex()) {
            sent = true;
            sentInTerm = state.term();
            state.send(new TimeoutNow(state.self, target, state.term()));
        }
    }

    /**
     * Returns whether this node has sent a {@link TimeoutNow} in the given term. If so, the target may start an
     * election, and voters do not refuse it, although they still have a leader.
     */
    boolean hasAskedForElectionIn(long term) {
        return sentInTerm == term;
    }

    String describe(long nowNanos) {
        return inProgress()
                ? ", transfers to " + target + (sent ? ", asked" : "") + ", until in "
                        + Math.max(0, deadlineNanos - nowNanos)
                : "";
    }
}
