package io.ringleader.node.replica;

import io.ringleader.store.CachedItems;
import java.util.List;

/**
 * How much memory one node lacks, and how much of it this leader must free. The partitions of that node may have
 * several leaders. Each of them makes the same calculation, so they need not negotiate.
 *
 * @param roomBytes how many bytes of items the node may hold
 * @param partitions all partitions that have a replica on the node
 */
record Shortage(long roomBytes, List<Partition> partitions) {
    /** Leaders keep 1 / SPARE_SHARE of the size of the cached items free, so that writes rarely have to wait. */
    private static final int SPARE_SHARE = 32;
    /** Unless a write waits, leaders evict only when 1 / STEP_SHARE of the size of the cached items is missing. */
    private static final int STEP_SHARE = 128;

    /**
     * @param bytes the size of all items, without the victims that this leader has chosen already
     * @param durableBytes may be {@link CachedItems#UNKNOWN}
     * @param wantedBytes how much free memory the writes need that wait for evictions
     */
    record Partition(int number, boolean isLed, long bytes, long durableBytes, long wantedBytes) {
        /** While the durable items are unknown, any item may turn out to be a cached item. */
        long cachedBytes() {
            return Math.max(0, bytes - Math.max(0, durableBytes));
        }
    }

    /** Returns how much memory would be free after evicting all cached items. */
    long mostFreeBytes() {
        long durableBytes = partitions.stream()
                .mapToLong(each -> Math.max(0, each.durableBytes))
                .sum();
        return Math.max(0, roomBytes - durableBytes);
    }

    private long freeBytes() {
        return roomBytes - partitions.stream().mapToLong(Partition::bytes).sum();
    }

    /** Each partition may grow into all the free memory, so the largest wish is enough for all. */
    private long wantedBytes() {
        return partitions.stream().mapToLong(Partition::wantedBytes).max().orElse(0);
    }

    /** Whether a write waits for more memory than is free. */
    boolean isUrgent() {
        return wantedBytes() > Math.max(0, freeBytes());
    }

    List<Partition> led() {
        return partitions.stream().filter(Partition::isLed).toList();
    }

    /**
     * Returns how many bytes this leader must evict. Each leader may keep cached items in proportion to the number of
     * its partitions. So a fast leader does not evict its items in place of a slow leader, unless a write waits.
     */
    long ownBytes() {
        long countedBytes = cachedBytes(partitions.stream()
                .filter(each -> each.durableBytes != CachedItems.UNKNOWN)
                .toList());
        long lackingBytes = countedBytes / SPARE_SHARE + wantedBytes() - freeBytes();
        long ledBytes = cachedBytes(led());
        if (ledBytes == 0 || lackingBytes <= (isUrgent() ? 0 : countedBytes / STEP_SHARE)) {
            return 0;
        }
        long allBytes = cachedBytes(partitions);
        long fairBytes = Math.max(0, allBytes - lackingBytes) * led().size() / partitions.size();
        long leastBytes = isUrgent() ? (long) Math.ceil((double) lackingBytes * ledBytes / allBytes) : 0;
        return Math.max(leastBytes, Math.min(lackingBytes, ledBytes - fairBytes));
    }

    private static long cachedBytes(List<Partition> some) {
        return some.stream().mapToLong(Partition::cachedBytes).sum();
    }
}
