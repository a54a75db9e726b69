package io.ringleader.gateway.transaction;

import io.ringleader.gateway.transaction.TransactionPlan.Key;
import io.ringleader.loop.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Decides how one transaction competes with the transactions of other gateways. Partitions have no queue for locks, and
 * gateways do not talk to each other. So each transaction presses harder as it ages, and the oldest rival usually wins:
 *
 * <ol>
 * <li>At first, the transaction tries again after growing pauses.
 * <li>From time to time, it {@linkplain Recheck#begin insists}, which interrupts a gateway that uses a key without a break.
 * <li>When it is old, it insists after each loss, and keeps its locks while it waits for keys in higher partitions.
 * </ol>
 *
 * <p>Pauses are counted in rounds. A round is the duration of the transaction's fastest attempt.
 */
final class Rivalry {
    /** Insisting leaves a key unused for a round. So a rival may use the key for this many rounds in between. */
    private static final int TURN_ROUNDS = 16;
    /** Within this time, a gateway with several clients of the key ends its streak by itself. */
    private static final long TURN_MIN_NANOS = 3 * KeyQueues.STREAK_NANOS;

    private static final int VAIN_TRIES_MAX = 3;
    /** A transaction also counts as old after this many losses. With short rounds, it would otherwise lose hundreds of times. */
    private static final int OLD_LOSSES = 12;
    /** Losses count only from this age, because a younger transaction may just wait for the turns of two gateways. */
    private static final long OLD_MIN_NANOS = 2 * TURN_MIN_NANOS;

    // Shares of the timeout
    private static final double RECHECK_MAX = 0.1;
    private static final double TURN_MAX = 0.2;
    private static final double OLD = 0.3;
    private static final double LAST_ATTEMPTS = 0.7;
    private static final double OLDEST = 0.8;
    private static final double ROUND_MAX = 0.02;

    /** Within this time, the router repeats a command that a partition has stopped. */
    private static final long FOLLOW_NANOS = 100_000;
    /** Insisting rivals learn at the same moment that a key is free. The oldest tries this much before the youngest. */
    private static final double INSISTING_ROUNDS = 0.1;
    /** Other transactions pause for at least this long, so that the insisting transactions go first. */
    private static final double YIELDING_ROUNDS = 0.25;

    // The random part of the first pause
    private static final double BACKOFF_ROUNDS = 0.125;
    private static final long BACKOFF_MIN_NANOS = 2 * Clock.NANOS_PER_MILLI;
    private static final int DOUBLINGS_MAX = 5;

    private final long beganNanos;
    private final long timeoutNanos;
    private long roundNanos = Long.MAX_VALUE;
    private int losses;
    private long turnBeganNanos;
    private boolean insists;

    /** The cas ids that reads have found. */
    private final Map<Key, Long> versions = new HashMap<>();

    private boolean hasSeenRival;
    /** How many more rechecks have found all keys free than have not. */
    private int freeLead;
    /** How often in a row the transaction has insisted without reserving a key. */
    private int vainTries;

    Rivalry(long beganNanos, long timeoutNanos) {
        this.beganNanos = beganNanos;
        this.timeoutNanos = timeoutNanos;
        turnBeganNanos = beganNanos;
    }

    void onLost(long attemptBeganNanos, long nowNanos) {
        roundNanos = Math.min(roundNanos, nowNanos - attemptBeganNanos);
        losses++;
        double turnNanos = Math.min(TURN_MAX * timeoutNanos, Math.max(TURN_MIN_NANOS, TURN_ROUNDS * roundNanos));
        // If rounds are short, insisting costs little. So the transaction goes on as long as it meets locks.
        boolean goesOn = insists && TURN_ROUNDS * roundNanos < TURN_MIN_NANOS && vainTries < VAIN_TRIES_MAX;
        insists = losses > 1 && (goesOn || isOld(nowNanos) || nowNanos - turnBeganNanos >= turnNanos);
        if (insists) {
            turnBeganNanos = nowNanos;
        }
    }

    boolean hasLost() {
        return losses > 0;
    }

    /** Returns whether the transaction insists before its next attempt. */
    boolean insists() {
        return insists;
    }

    /**
     * Returns whether the transaction also reserves the keys that it only checks. That keeps other checks of these keys
     * out, so the transaction reserves them only after the changed keys were free.
     */
    boolean reservesChecks() {
        return vainTries > 0;
    }

    boolean isOld(long nowNanos) {
        long ageNanos = nowNanos - beganNanos;
        return (losses >= OLD_LOSSES && ageNanos >= OLD_MIN_NANOS) || ageNanos >= OLD * timeoutNanos;
    }

    /** Returns whether only a few attempts may be left. An attempt and its {@link Recheck} can take two rounds and a tenth of the timeout. */
    boolean mayTimeOut(long nowNanos) {
        return hasLost() && nowNanos - beganNanos + 2 * roundNanos >= LAST_ATTEMPTS * timeoutNanos;
    }

    /** Returns how long the transaction waits for a {@link Recheck}. */
    long recheckMaxNanos() {
        return (insists ? roundNanos : 0) + (long) (RECHECK_MAX * timeoutNanos);
    }

    /**
     * Returns how long the transaction waits before it insists. Only a locked key can be reserved. Suppose a rival leaves
     * the key free in every third round: without a random shift, each try might hit that round. The shift grows, because
     * insisting does not help against a hold or a full partition.
     */
    long shiftNanos(RandomGenerator random) {
        double mostNanos = Math.max(limitedRoundNanos(), BACKOFF_MIN_NANOS << Math.min(vainTries, DOUBLINGS_MAX));
        return vainTries == 0 ? 0 : (long) (random.nextDouble() * mostNanos);
    }

    /** @param isAwaited whether other transactions of this gateway wait for this transaction */
    long pauseNanos(long nowNanos, boolean isAwaited, RandomGenerator random) {
        double round = limitedRoundNanos();
        long ageNanos = nowNanos - beganNanos;
        if (insists) {
            double youth = Math.max(0, 1 - ageNanos / (OLDEST * timeoutNanos));
            return FOLLOW_NANOS + (long) (INSISTING_ROUNDS * youth * round);
        }
        int doublings = Math.min(losses - 1, isAwaited ? 1 : DOUBLINGS_MAX);
        boolean isOverdue = isAwaited && ageNanos > TURN_MIN_NANOS;
        double backoff = isOverdue
                ? BACKOFF_ROUNDS * round
                : Math.max(BACKOFF_ROUNDS * round, BACKOFF_MIN_NANOS) * (1 << doublings);
        return (long) (Math.max(Clock.NANOS_PER_MILLI, YIELDING_ROUNDS * round) + random.nextDouble() * backoff);
    }

    private double limitedRoundNanos() {
        return Math.min(roundNanos, ROUND_MAX * timeoutNanos);
    }

    void onFound(Recheck.Finding finding) {
        vainTries = insists && !finding.hasReserved() ? vainTries + 1 : 0;
        freeLead += finding.wereFree() ? 1 : -1;
        finding.versions().forEach((key, cas) -> {
            Long before = versions.put(key, cas);
            hasSeenRival |= before != null && !before.equals(cas);
        });
    }

    /**
     * Returns why the transaction has timed out. The vote BUSY has no reason. But if reads have mostly found the keys free
     * and never changed, the likely cause is a {@linkplain TransactionHolds hold}.
     */
    String reason() {
        return hasSeenRival || freeLead <= 0
                ? "busy, other transactions hold its keys"
                : "busy, its keys were free, so probably gets of several keys, flush_all or backups have paused transactions";
    }
}
