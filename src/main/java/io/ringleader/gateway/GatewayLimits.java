package io.ringleader.gateway;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.Limits;
import io.ringleader.loop.Clock;

/**
 * The timeouts and sizes of a gateway. A node has them in its file, and a proxy learns them from a node.
 *
 * @param electionMaxMillis the longest election timeout of the nodes
 * @param sizes the limits for values, batches, connections and buffers
 * @param resultMaxBytes the limit for the results of a batch of writes, unless the batch has only one command
 * @param rememberedMaxBytes the largest results that the gateway leaves in the replicas until its next batch
 * @param cut where nodes cut the batches of this gateway
 */
public record GatewayLimits(
        long commandTimeoutMillis,
        long electionMaxMillis,
        Limits sizes,
        long resultMaxBytes,
        int rememberedMaxBytes,
        BatchCut cut) {
    public static final int REMEMBERED_OF_NODE_MAX_BYTES = 64 << 10;

    /** A frame needs at most this many bytes in addition to the results of a batch. */
    private static final int FRAME_OVERHEAD_BYTES = 256;

    /** The results of a batch may take at most 1 / RESULT_SHARE of the memory for items. */
    private static final int RESULT_SHARE = 128;

    public static GatewayLimits ofNode(ClusterConfig config) {
        Limits sizes = config.limits();
        return new GatewayLimits(
                config.timeouts().commandTimeoutMillis(),
                config.timeouts().electionTimeoutMaxMillis(),
                sizes,
                Math.min(sizes.frameMaxBytes() - FRAME_OVERHEAD_BYTES, sizes.memoryBytes() / RESULT_SHARE),
                REMEMBERED_OF_NODE_MAX_BYTES,
                BatchCut.NEVER);
    }

    public long commandTimeoutNanos() {
        return commandTimeoutMillis * Clock.NANOS_PER_MILLI;
    }

    public long electionMaxNanos() {
        return electionMaxMillis * Clock.NANOS_PER_MILLI;
    }
}
