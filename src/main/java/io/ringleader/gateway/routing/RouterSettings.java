package io.ringleader.gateway.routing;

import io.ringleader.gateway.BatchCut;
import io.ringleader.gateway.GatewayLimits;
import io.ringleader.mark.Marks;
import io.ringleader.store.command.ChannelIds;

/**
 * @param attemptNanos a small batch that is not answered within this time is sent again, see {@link #attemptNanos(int)}
 * @param resultMaxBytes the largest size that the results of a batch of writes can have, unless the batch has only one
 *     command. They must fit into one frame. Each replica remembers them until this gateway sends the next batch, so
 *     they may take only a small part of the memory
 * @param keptBytes how many bytes of arrays the queues of all partitions keep for their next batches
 * @param rememberedMaxBytes replicas remember larger results only for a moment, see {@link PartitionQueue#freeLargeResults}
 * @param cut where nodes cut the batches of this router
 */
public record RouterSettings(
        long commandTimeoutNanos,
        long attemptNanos,
        int batchMaxBytes,
        long resultMaxBytes,
        int keptBytes,
        int rememberedMaxBytes,
        BatchCut cut) {
    /** With the default timeouts, a proxy waits at most 200 ms for a follower. */
    private static final int ZONE_ATTEMPT_SHARE = 5;

    /** With the default timeouts, a link of 2 Mbit/s carries this much in the time of one attempt. */
    private static final int ATTEMPT_BYTES = 250_000;

    private static final int JOINING_MAX_BYTES = 16 << 10;

    public RouterSettings(
            long commandTimeoutNanos, long attemptNanos, int batchMaxBytes, long resultMaxBytes, int keptBytes) {
        this(
                commandTimeoutNanos,
                attemptNanos,
                batchMaxBytes,
                resultMaxBytes,
                keptBytes,
                GatewayLimits.REMEMBERED_OF_NODE_MAX_BYTES,
                BatchCut.NEVER);
    }

    /** After a wait of this length, a command or a partition is behind: a command that follows would probably time out. */
    long behindNanos() {
        return commandTimeoutNanos / 2;
    }

    int rememberedBytes() {
        return Math.min(
                rememberedMaxBytes,
                Marks.size(
                        "bytes of results that a session keeps for long",
                        256,
                        GatewayLimits.REMEMBERED_OF_NODE_MAX_BYTES));
    }

    /** Returns the size below which a batch may {@linkplain PartitionQueue#takeNext join} other batches in flight. */
    long joiningMaxBytes() {
        return Math.min(JOINING_MAX_BYTES, resultMaxBytes / ChannelIds.CHANNELS);
    }

    /**
     * Returns how long to wait for a result before a batch of this size is sent again. Suppose a client sets a value of
     * 1 MB, and the link or the disks need more than {@code attemptNanos} for it. If this gateway sent the value again after
     * each {@code attemptNanos}, the same megabyte would cross the network several times, and heartbeats would wait
     * behind them.
     */
    long attemptNanos(int batchBytes) {
        return attemptNanos + attemptNanos / ATTEMPT_BYTES * batchBytes;
    }

    /**
     * Returns the longest wait of a proxy for a follower in its zone, see {@link RoundTripTimes}. Suppose the follower has just
     * restarted, and has no connection to the leader yet: it would keep the read for longer than most clients wait.
     */
    long zoneAttemptNanos() {
        return attemptNanos / ZONE_ATTEMPT_SHARE;
    }

    public static RouterSettings of(GatewayLimits limits) {
        return new RouterSettings(
                limits.commandTimeoutNanos(),
                limits.electionMaxNanos(),
                (int) limits.sizes().batchMaxBytes(),
                limits.resultMaxBytes(),
                2 * limits.sizes().budgets().keptBytes(),
                limits.rememberedMaxBytes(),
                limits.cut());
    }
}
