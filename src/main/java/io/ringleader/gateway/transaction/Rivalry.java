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
 * <li>When it is old, it insists after each loss, and keeps its locks while it waits for further keys.
 * </ol>
 *
 * <p>Pauses are counted in rounds. A round is the duration of the transaction's fastest attempt.
 */
final class Rivalry {
    /** Insisting leaves a key unused for a round. So a rival may use the key for this many rounds in between. */
    private static final int TURN_ROUNDS = 16;
    /** Within this time, a gateway with several clients of the key ends its streak by itself. */
    private static final long TURN_MIN_NANOS = 3 * KeyQueues.STREAK_NANOS;

    /** After this time, a replica answers a waiting command even if its key is still locked; see {@code LockWaiters}. */
    private static final long REPLICA_WAITS_NANOS = 60 * Clock.NANOS_PER_MILLI;

    // Shares of the timeout
    private static final double RECHECK_MAX = 0.1;
    private static final double TURN_MAX = 0.2;
    private static final double OLD = 0.3;
    private static final double OLDEST = 0.8;
    private static final double ROUND_MAX = 0.02;

    /** Rivals learn at the same moment that a key is free. The oldest rival tries this much earlier than a new rival. */
    private static final double HEAD_START_ROUNDS = 0.3;

    // The random part of a pause
    private static final double INSISTING_ROUNDS = 0.03;
    private static final double AWAITED_ROUNDS = 0.1;
    private static final double FIRST_BACKOFF_ROUNDS = 0.125;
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

    Rivalry(long beganNanos, long timeoutNanos) {
        this.beganNanos = beganNanos;
        this.timeoutNanos = timeoutNanos;
    }

    void onLost(long attemptBeganNanos, long nowNanos) {
        roundNanos = Math.min(roundNanos, nowNanos - attemptBeganNanos);
        if (++losses == 1) {
            turnBeganNanos = attemptBeganNanos;
        }
        double turnNanos = Math.min(TURN_MAX * timeoutNanos, Math.max(TURN_MIN_NANOS, TURN_ROUNDS * roundNanos));
        insists = losses > 1 && (isOld(nowNanos) || nowNanos - turnBeganNanos >= turnNanos);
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

    boolean isOld(long nowNanos) {
        return nowNanos - beganNanos >= OLD * timeoutNanos;
    }

    /**
     * Returns how long the transaction waits for a {@link Recheck}. A reservation ends when the router repeats the read, so
     * the PREPARE must follow directly. Suppose a round takes 240 ms, and the transaction waited for the result of the
     * repeated read: the rival would always take the key first.
     */
    long recheckMaxNanos() {
        return insists ? roundNanos + REPLICA_WAITS_NANOS : (long) (RECHECK_MAX * timeoutNanos);
    }

    /** @param isAwaited whether other transactions of this gateway wait for this transaction */
    long pauseNanos(long nowNanos, boolean isAwaited, RandomGenerator random) {
        double youth = Math.max(0, 1 - (nowNanos - beganNanos) / (OLDEST * timeoutNanos));
        double backoff = isAwaited ? AWAITED_ROUNDS : FIRST_BACKOFF_ROUNDS * (1 << Math.min(losses - 1, DOUBLINGS_MAX));
        double rounds = HEAD_START_ROUNDS * youth + random.nextDouble() * (insists ? INSISTING_ROUNDS : backoff);
        return Clock.NANOS_PER_MILLI + (long) (rounds * Math.min(roundNanos, ROUND_MAX * timeoutNanos));
    }

    void onFound(Recheck.Finding finding) {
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
