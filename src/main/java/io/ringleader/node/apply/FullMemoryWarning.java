package io.ringleader.node.apply;

import io.ringleader.store.item.CachedItems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a warning to the node's log when commands are answered "out of memory". If a node is full, all its partitions
 * refuse commands, so one warning is enough for all of them. Only the store loop uses this class.
 */
final class FullMemoryWarning {
    private static final Logger log = LoggerFactory.getLogger(FullMemoryWarning.class);
    /** While commands are still refused, the warning is repeated at this interval. */
    private static final long LOG_INTERVAL_NANOS = 600_000_000_000L;
    /** The warning names the cache prefixes if they match less than 1 / FEW_SHARE of the bytes. */
    private static final int FEW_SHARE = 20;

    private boolean isLogged;
    private long loggedNanos;

    /**
     * Called when a partition has refused a command.
     *
     * @param maxBytes how much the partition may hold now
     * @param nodeBytes how much all partitions of this node hold
     */
    void refused(int partition, long usedBytes, long maxBytes, long nodeBytes, StoreCache cache, long nowNanos) {
        if (isLogged && nowNanos - loggedNanos < LOG_INTERVAL_NANOS) {
            return;
        }
        isLogged = true;
        loggedNanos = nowNanos;
        log.warn(
                "A node is full. Partition {} holds {} bytes of items and may hold {} now. All partitions of this node hold {} bytes."
                        + "{} Commands that need more are answered \"out of memory\". \"ringleader keys\" shows which keys"
                        + " take the room, and \"ringleader delete --prefix\" deletes them. Or let items expire, name"
                        + " caches under [cache] prefixes, or give all nodes more memory.",
                partition,
                usedBytes,
                maxBytes,
                nodeBytes,
                aboutPrefixes(cache, nodeBytes));
    }

    /** Suppose the prefix is "pages:", but a framework writes keys such as "pagesHome". Then nothing is evicted. */
    private static String aboutPrefixes(StoreCache cache, long nodeBytes) {
        long cachedBytes = cache.countedBytes();
        if (cachedBytes == CachedItems.UNKNOWN || cachedBytes >= nodeBytes / FEW_SHARE) {
            return "";
        }
        return " The cache prefixes " + cache.prefixes() + " match only " + cachedBytes
                + " of these bytes, so almost nothing can be evicted. Compare the prefixes with your keys.";
    }
}
