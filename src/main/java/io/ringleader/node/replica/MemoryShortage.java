package io.ringleader.node.replica;

import io.ringleader.store.item.CachedItems;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * How much memory one node lacks, and how much of it this leader must free. The partitions of that node may have
 * several leaders. Each of them makes the same calculation, so they need not negotiate.
 *
 * <p>Each leader may keep cached items in proportion to the number of its partitions, its <em>fair share</em>. If a write
 * waits, a leader evicts more than that, so new items replace old items even while other leaders are slow or silent. But
 * if other leaders overfill the node, each leader stops at its fair share. Suppose a move gives the node twice as many
 * items as it can hold, and two leaders are cut apart: otherwise each would evict all its items.
 *
 * @param roomBytes how many bytes of items the node may hold
 * @param partitions all partitions that have a replica on the node
 */
record MemoryShortage(long roomBytes, List<Partition> partitions) {
    /** Leaders keep 1 / SPARE_SHARE of the size of the cached items free, so that writes rarely have to wait. */
    private static final int SPARE_SHARE = 32;
    /** Unless a write waits, leaders evict only when 1 / STEP_SHARE of the size of the cached items is missing. */
    private static final int STEP_SHARE = 128;
    /** Partitions that grow at the same time may exceed the room by 1 / SLACK_SHARE, see {@link MemoryShares}. */
    private static final int SLACK_SHARE = 16;

    /**
     * @param isSilent whether the partition cannot evict, as far as this node knows
     * @param bytes the size of all items, without the victims that this leader has chosen already
     * @param durableBytes may be {@link CachedItems#UNKNOWN}
     * @param wantedBytes how much free memory the writes need that wait for evictions
     */
    record Partition(int number, boolean isLed, boolean isSilent, long bytes, long durableBytes, long wantedBytes) {
        /** While the durable items are unknown, any item may turn out to be a cached item. */
        long cachedBytes() {
            return Math.max(0, bytes - Math.max(0, durableBytes));
        }

        /** Counts all items of a silent partition as durable, so that no write waits for their eviction. */
        Partition asEvictable() {
            return isSilent ? new Partition(number, false, true, bytes, bytes, 0) : this;
        }
    }

    /** Returns how much memory would be free after all evictions that can happen. */
    long mostFreeBytes() {
        if (isOverfilledBy(Partition::isSilent) && isOverfilledBy(each -> !each.isLed)) {
            return 0;
        }
        long durableBytes = partitions.stream()
                .map(Partition::asEvictable)
                .mapToLong(each -> Math.max(0, each.durableBytes))
                .sum();
        return Math.max(0, roomBytes - durableBytes);
    }

    private long freeBytes() {
        return roomBytes - partitions.stream().mapToLong(Partition::bytes).sum();
    }

    /** Each partition may grow into all the free memory, so the largest wish is enough for all. */
    private long wantedBytes() {
        return partitions.stream()
                .filter(each -> !each.isSilent)
                .mapToLong(Partition::wantedBytes)
                .max()
                .orElse(0);
    }

    /** Whether a write waits for more memory than is free. */
    boolean isUrgent() {
        return wantedBytes() > Math.max(0, freeBytes());
    }

    List<Partition> led() {
        return partitions.stream().filter(each -> each.isLed && !each.isSilent).toList();
    }

    /** Returns whether the node has too many items, and these partitions have as many more than their fair share. */
    private boolean isOverfilledBy(Predicate<Partition> some) {
        long slackBytes = roomBytes / SLACK_SHARE;
        return -freeBytes() > slackBytes
                && aboveShareBytes(partitions.stream().filter(some).toList()) > slackBytes;
    }

    private long aboveShareBytes(List<Partition> some) {
        long cacheBytes = Math.max(0, cachedBytes(partitions) + freeBytes());
        return Math.max(0, cachedBytes(some) - cacheBytes * some.size() / partitions.size());
    }

    /**
     * Leaves out the partitions whose sizes are only guessed, as after a restart, because evicted items never come back. But
     * a write may wait because of such a guess, and then the guess counts.
     */
    MemoryShortage withoutGuesses(IntPredicate isKnown) {
        return wantedBytes() > 0
                ? this
                : new MemoryShortage(
                        roomBytes,
                        partitions.stream()
                                .filter(each -> isKnown.test(each.number))
                                .toList());
    }

    /** Returns how many bytes this leader must evict. */
    long ownBytes() {
        if (isOverfilledBy(each -> !each.isLed)) {
            return Math.min(-freeBytes(), aboveShareBytes(led()));
        }
        List<Partition> evictable =
                partitions.stream().map(Partition::asEvictable).toList();
        long countedBytes = cachedBytes(evictable.stream()
                .filter(each -> each.durableBytes != CachedItems.UNKNOWN)
                .toList());
        long lackingBytes = countedBytes / SPARE_SHARE + wantedBytes() - freeBytes();
        long ledBytes = cachedBytes(led());
        if (ledBytes == 0 || lackingBytes <= (isUrgent() ? 0 : countedBytes / STEP_SHARE)) {
            return 0;
        }
        long allBytes = cachedBytes(evictable);
        long fairBytes = Math.max(0, allBytes - lackingBytes) * led().size() / partitions.size();
        long leastBytes = isUrgent() ? (long) Math.ceil((double) lackingBytes * ledBytes / allBytes) : 0;
        return Math.max(leastBytes, Math.min(lackingBytes, ledBytes - fairBytes));
    }

    private static long cachedBytes(List<Partition> some) {
        return some.stream().mapToLong(Partition::cachedBytes).sum();
    }
}
