package io.ringleader.raft;

import java.util.ArrayDeque;

/**
 * A leader with a lease answers reads without a round of heartbeats (thesis §6.4.1). Leases are on if
 * {@link RaftConfig#leaseNanos} is above 0, or after {@link Raft#useLeases}.
 *
 * <p>When a voter has received a heartbeat, it does not vote for another node until the shortest election timeout has
 * passed. This also holds after a restart ({@link RaftState}) and in later terms ({@link Election}).
 *
 * <p>Suppose the shortest election timeout is 1 s, and the leader <em>sends</em> a round of heartbeats at 12:00:00.
 * Each voter receives its heartbeat at that time or later. So once a majority has acknowledged the round, no other
 * leader can be elected before 12:00:01. The lease also begins at 12:00:00, but is shorter than 1 s, because the clocks
 * of two nodes may run at different speeds.
 *
 * <p>There is one exception: voters do not refuse an election that the leader itself asked for with
 * {@link Message.TimeoutNow}. This message may arrive late, and the election may begin at any time. So a leader that
 * has sent a TimeoutNow has no lease for the rest of its term.
 */
final class Lease {
    private static final long NEVER = Long.MIN_VALUE / 2;

    private record Round(long number, long sentNanos) {}

    private final RaftState state;
    private final LeadershipTransfer transfer;
    private long lengthNanos;
    /**
     * The rounds of heartbeats that a majority has not answered yet, oldest first. There are only few of them, because
     * a leader without contact to a majority steps down.
     */
    private final ArrayDeque<Round> unconfirmed = new ArrayDeque<>();
    /**
     * The time at which the leader sent the newest round of heartbeats that a majority has answered. The lease begins
     * at this time.
     */
    private long startNanos = NEVER;

    Lease(RaftState state, LeadershipTransfer transfer) {
        this.state = state;
        this.transfer = transfer;
        lengthNanos = state.config.leaseNanos();
    }

    /** Drops the present lease if the length changes, because voters may have honored earlier rounds for less time. */
    void setLength(long nanos) {
        if (nanos != lengthNanos) {
            lengthNanos = nanos;
            drop();
        }
    }

    boolean isOn() {
        return lengthNanos > 0;
    }

    void drop() {
        unconfirmed.clear();
        startNanos = NEVER;
    }

    void sent(long round, long nowNanos) {
        if (isOn()) {
            unconfirmed.add(new Round(round, nowNanos));
        }
    }

    /**
     * Called when a majority of the voters has answered the round. The lease now begins at the time when the leader
     * sent that round.
     */
    void confirmed(long round) {
        while (!unconfirmed.isEmpty() && unconfirmed.peek().number() <= round) {
            startNanos = unconfirmed.poll().sentNanos();
        }
    }

    /**
     * Returns whether the lease is valid. If so, no other leader was elected before {@code nowNanos}.
     *
     * <p>Suppose the process pauses right after this call, and answers a read only after another leader has taken over.
     * The result is still linearizable: it contains everything that was committed at {@code nowNanos}, and the read had
     * already arrived at that time.
     */
    boolean isValid(long nowNanos) {
        return isOn() && nowNanos - startNanos < lengthNanos && !transfer.hasAskedForElectionIn(state.term());
    }

    String describe(long nowNanos) {
        if (!isOn() || !state.isLeader()) {
            return "";
        }
        StringBuilder text = new StringBuilder(", lease for ");
        text.append(Math.max(0, startNanos + lengthNanos - nowNanos));
        text.append(transfer.hasAskedForElectionIn(state.term()) ? ", void" : "");
        for (Round round : unconfirmed) {
            long ago = Math.min(lengthNanos, nowNanos - round.sentNanos());
            text.append(", round " + round.number() + " sent " + ago + " ago");
        }
        return text.toString();
    }
}
