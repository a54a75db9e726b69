package io.ringleader.gateway.transaction;

import io.ringleader.gateway.LockTimes;
import io.ringleader.store.command.ChannelIds;
import java.util.OptionalLong;

/**
 * Decides when an attempt has waited too long for its votes. Suppose partition 1 has voted YES and so locks its keys, but the
 * vote of partition 2 is missing: partition 2 is slow, has a long queue, or its notice was lost. Then the attempt withdraws, so
 * that partition 1 releases its keys.
 *
 * <p>The wait begins with the first answer. If that answer was slow, the attempt waits that much longer, because all disks may be
 * slow. But plain commands wait for the keys, so it adds at most half of their maximum wait. After a withdrawal, later attempts add
 * all of this time. Suppose the leader of partition 1 is near, and a round trip to partition 2 takes two seconds: each attempt
 * would otherwise be withdrawn.
 */
final class VoteTimer {
    /** A vote that takes this many times as long as the first vote shows a slow partition, even in a slow cluster. */
    private static final int MUCH_SLOWER = 4;

    private static final int[] NONE = {};

    private final TwoPhaseCommit attempt;
    private final Coordinator.Settings settings;
    private final long beganNanos;
    private final boolean asksInTurn;
    private final boolean followsWithdrawal;

    /** Empty until a participant has answered. */
    private OptionalLong withdrawAtNanos = OptionalLong.empty();

    // How long the first and the last answer have taken, to within a tick of the coordinator
    private long firstVoteNanos;
    private long lastVoteNanos;

    /** The partitions that had not answered at the first withdrawal. */
    private int[] late = NONE;

    /**
     * @param asksInTurn whether the attempt asks some participants only after other participants have voted
     * @param earlier the timer of the previous attempt of this transaction; null if there is none
     */
    VoteTimer(
            TwoPhaseCommit attempt,
            Coordinator.Settings settings,
            long nowNanos,
            boolean asksInTurn,
            VoteTimer earlier) {
        this.attempt = attempt;
        this.settings = settings;
        this.asksInTurn = asksInTurn;
        beganNanos = nowNanos;
        followsWithdrawal = earlier != null && earlier.hasWithdrawnLate();
    }

    /** Called regularly. Returns true if the attempt must withdraw now. */
    boolean tick(long nowNanos) {
        lastVoteNanos = attempt.isPreparing() ? nowNanos - beganNanos : lastVoteNanos;
        if (!attempt.canWithdraw()) {
            return false;
        }
        if (withdrawAtNanos.isEmpty()) {
            firstVoteNanos = nowNanos - beganNanos;
            withdrawAtNanos = OptionalLong.of(nowNanos + waitNanos());
        }
        if (nowNanos < withdrawAtNanos.getAsLong() && !keepsRivalWaiting(nowNanos)) {
            return false;
        }
        withdrawAtNanos = OptionalLong.of(nowNanos + settings.voteWaitNanos());
        late = late.length == 0 ? attempt.unanswered() : late;
        return true;
    }

    /**
     * Returns whether the attempt is wounded, and a participant is much slower than the first. That participant may have lost its
     * majority. A transaction gives way like this only once, so that it can commit beside a slow participant.
     */
    private boolean keepsRivalWaiting(long nowNanos) {
        return attempt.isWounded()
                && attempt.isPreparing()
                && !hasWithdrawnLate()
                && nowNanos - beganNanos > MUCH_SLOWER * firstVoteNanos;
    }

    private boolean hasWithdrawnLate() {
        return followsWithdrawal || late.length > 0;
    }

    /**
     * A participant that is asked only after the first vote may take a little longer than that vote, even beyond the limit.
     * Otherwise a slow cluster could never commit in this order.
     */
    private long waitNanos() {
        long mostNanos = LockTimes.voteWait(settings.timeoutNanos());
        long moreNanos = followsWithdrawal ? mostNanos : Math.min(mostNanos, firstVoteNanos);
        long nextVoteNanos = asksInTurn ? firstVoteNanos * 9 / 8 : 0;
        return Math.min(Math.max(limitNanos(), nextVoteNanos), settings.voteWaitNanos() + moreNanos);
    }

    private long limitNanos() {
        return isOfProxy()
                ? LockTimes.proxyWithdraws(settings.timeoutNanos())
                : LockTimes.commandsFail(settings.timeoutNanos());
    }

    private boolean isOfProxy() {
        return ChannelIds.mayBeProxy(settings.self());
    }

    /**
     * Returns the partitions that would probably be too slow for the next attempt, too. The next PREPARE of a slow partition waits
     * behind an ABORT, and a proxy may not keep other locks for that long. Returns none if all partitions were slow, because asking
     * them in turn would take nearly twice as long.
     */
    int[] tooSlow(long nowNanos) {
        boolean wereAllSlow =
                firstVoteNanos >= settings.voteWaitNanos() && lastVoteNanos < MUCH_SLOWER * firstVoteNanos;
        boolean mayWaitLonger = !isOfProxy() && nowNanos - beganNanos < limitNanos();
        return wereAllSlow || mayWaitLonger ? NONE : late;
    }
}
