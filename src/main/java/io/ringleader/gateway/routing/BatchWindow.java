package io.ringleader.gateway.routing;

import io.ringleader.loop.Clock;
import io.ringleader.store.command.ChannelIds;

/**
 * Lets a {@link PartitionQueue} have several batches of any size in flight if the cluster has few partitions. A gateway may have
 * {@link #GATEWAY_BATCHES} such batches of each kind, and each partition gets an equal share, but at least one. So large
 * values fill the links with one partition as well as with 16.
 */
final class BatchWindow {
    private static final int GATEWAY_BATCHES = 16;

    /** Small commands are cheaper in long batches, so a small batch uses the window only this long after the last batch. */
    private static final long GAP_NANOS = 2 * Clock.NANOS_PER_MILLI;

    /** Half of a proxy's largest batch, and half of the results that a node gives for one batch of reads. */
    private static final int HALF_FULL_BYTES = 512 << 10;

    private final int batchesMax;
    /** The expected size of a read's result. It stays 0 for writes, whose {@link Batch#mostBytes} include the results. */
    private long bytesPerRead;

    BatchWindow(int partitions, boolean write) {
        batchesMax = Math.clamp(GATEWAY_BATCHES / partitions, 1, write ? ChannelIds.CHANNELS : GATEWAY_BATCHES);
    }

    boolean hasSeveralBatches() {
        return batchesMax > 1;
    }

    /**
     * Returns whether the batch fits beside so many batches and bytes in flight. The bytes are limited to what a leader with
     * a heap of 1 GiB accepts for one partition, because a refused batch delays all later batches.
     */
    boolean admits(Batch next, int batches, long bytes, Batch last, Clock clock, RouterSettings settings) {
        return batches < batchesMax
                && bytes + next.mostBytes <= settings.batchMaxBytes() * 3L / 2
                && (expectedBytes(next) >= settings.joiningMaxBytes()
                        || next.commandCount() > PartitionQueue.JOINING_MAX_COMMANDS
                        || last.attempts.ageNanos(clock.monotonicNanos()) >= GAP_NANOS);
    }

    /**
     * A half full batch takes no further client. Suppose each pipeline began in one batch and ended in the next: each batch
     * would have to wait for the batch before it.
     */
    boolean isFullFor(Batch batch, ResultHandler client) {
        return hasSeveralBatches()
                && (batch.commandCount() >= PartitionQueue.MAX_COMMANDS / 2 || expectedBytes(batch) >= HALF_FULL_BYTES)
                && batch.lastHandler() != client;
    }

    private long expectedBytes(Batch batch) {
        return batch.mostBytes + batch.commandCount() * bytesPerRead;
    }

    /** The expected size rises at once, and falls by at most half with each answer. */
    void onReadsAnswered(int count, int resultBytes) {
        bytesPerRead = Math.max(resultBytes / Math.max(1, count), bytesPerRead / 2);
    }
}
