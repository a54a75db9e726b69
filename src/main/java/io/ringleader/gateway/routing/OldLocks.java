package io.ringleader.gateway.routing;

import io.ringleader.loop.Clock;
import java.util.Arrays;

/**
 * Decides whether a command fails after a partition has refused it for an old lock. A partition refuses commands once a
 * lock is older than half of the command timeout. But a lock also ages while no leader can end it, as after a crash of all
 * nodes. So commands fail only after this router itself has watched the partition's old locks for that time.
 */
final class OldLocks {
    /** A partition refuses such a command at once, so the router pauses between its tries. */
    static final long PAUSE_NANOS = 50 * Clock.NANOS_PER_MILLI;

    private final RouterSettings settings;
    /** By partition: since when this router has watched its old locks. */
    private final long[] sinceNanos;
    /** By partition: a refusal after this time belongs to another outage. */
    private final long[] untilNanos;

    OldLocks(int partitions, RouterSettings settings) {
        this.settings = settings;
        sinceNanos = new long[partitions];
        untilNanos = new long[partitions];
        Arrays.fill(untilNanos, Long.MIN_VALUE);
    }

    /** Called when the first unanswered command of the batch was refused. Returns whether the router should try it again. */
    boolean onRefusal(Batch batch, long nowNanos) {
        int partition = batch.partition();
        long timeoutNanos = settings.commandTimeoutNanos();
        long watchedSinceNanos = batch.queue.deferred.keys.onRefused(batch.keyHash(), nowNanos);
        if (nowNanos > untilNanos[partition]) {
            sinceNanos[partition] = watchedSinceNanos;
        }
        untilNanos[partition] = nowNanos + timeoutNanos;
        // A write that timed out during another try would have an unknown outcome.
        long neededNanos = 2 * (PAUSE_NANOS + batch.attemptAgeNanos(nowNanos)) + timeoutNanos / 20;
        boolean hasTime = nowNanos + neededNanos < batch.askedNanos() + timeoutNanos;
        return hasTime && nowNanos - sinceNanos[partition] < timeoutNanos / 2;
    }
}
