package io.ringleader.cli.admin;

import io.ringleader.config.HeapLimits;
import io.ringleader.ring.Ring;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;

/**
 * The data of one node. The node also needs room for a copy of its largest partition, because a snapshot may keep old
 * versions of all items of a partition.
 *
 * @param bytes the size of all its partitions
 * @param largestBytes the size of its largest partition
 */
public record NodeLoad(long bytes, long largestBytes) {
    /** Returns the load of a node that has its partitions of all these rings at the same time. */
    public static NodeLoad of(int node, long[] partitionBytes, Ring... rings) {
        LongSummaryStatistics sizes = Stream.of(rings)
                .flatMap(ring -> ring.partitionsOf(node).stream())
                .distinct()
                .mapToLong(partition -> partitionBytes[partition])
                .summaryStatistics();
        return new NodeLoad(sizes.getSum(), Math.max(0, sizes.getMax()));
    }

    public long bytesWithCopy() {
        return bytes + largestBytes;
    }

    /**
     * Returns the share of the heap for items that the node can fill if all its partitions grow in proportion. The
     * reserve of {@link HeapLimits#LOG_SHARE} counts towards the room for the copy.
     */
    double fillableShare() {
        return bytes == 0 ? 1 : Math.min(1, (1 + 1.0 / HeapLimits.LOG_SHARE) * bytes / bytesWithCopy());
    }
}
