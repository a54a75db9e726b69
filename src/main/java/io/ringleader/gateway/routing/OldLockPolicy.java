package io.ringleader.gateway.routing;

import io.ringleader.gateway.LockTimes;
import io.ringleader.loop.Clock;
import java.util.Arrays;

/**
 * Decides whether a command fails after a partition has refused it for an old lock. A partition refuses commands once a
 * lock is older than {@link LockTimes#commandsFail}. But a lock also ages while no leader can end it, as after a crash of all
 * nodes. So commands fail only after this router itself has watched the partition's old locks for that time.
 */
final class OldLockPolicy {
    /** A partition refuses such a command at once, so the router pauses between its tries. */
    static final long PAUSE_NANOS = 50 * Clock.NANOS_PER_MILLI;

    private static final long NEVER = Long.MAX_VALUE;

    private final RouterSettings settings;
    /** By partition: since when this router has watched its old locks; {@link #NEVER} if it has met none. */
    private final long[] sinceNanos;
    /** A refusal of any partition after this time belongs to another outage. */
    private long untilNanos = Long.MIN_VALUE;

    OldLockPolicy(int partitions, RouterSettings settings) {
        this.settings = settings;
        sinceNanos = new long[partitions];
    }

    /** Called when the first unanswered command of the batch was refused. Returns whether the router should try it again. */
    boolean onRefusal(Batch batch, long nowNanos) {
        int partition = batch.partition();
        long timeoutNanos = settings.commandTimeoutNanos();
        long watchedSinceNanos = batch.queue.deferred.keys.onRefused(batch.keyHash(), nowNanos);
        if (nowNanos > untilNanos) {
            Arrays.fill(sinceNanos, NEVER);
        }
        untilNanos = nowNanos + timeoutNanos;
        sinceNanos[partition] = Math.min(sinceNanos[partition], watchedSinceNanos);
        // The first tries do not show how long another try takes: a restarted leader may have applied its log
        // meanwhile.
        long tookNanos = batch.attempts.ageNanos(nowNanos);
        long tryNanos = nowNanos - tookNanos < sinceNanos[partition] ? 0 : tookNanos;
        // A write that timed out during another try would have an unknown outcome.
        long neededNanos = 2 * (PAUSE_NANOS + tryNanos) + timeoutNanos / 20;
        boolean hasTime = nowNanos + neededNanos < batch.askedNanos() + timeoutNanos;
        return hasTime && nowNanos - sinceNanos[partition] < LockTimes.commandsFail(timeoutNanos);
    }
}
