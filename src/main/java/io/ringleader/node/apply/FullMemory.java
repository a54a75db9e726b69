package io.ringleader.node.apply;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a warning to the node's log when commands are answered "out of memory". If a node is full, all its partitions
 * refuse commands, so one warning is enough for all of them. Only the store loop uses this class.
 */
final class FullMemory {
    private static final Logger log = LoggerFactory.getLogger(FullMemory.class);
    /** While commands are still refused, the warning is repeated at this interval. */
    private static final long LOG_INTERVAL_NANOS = 600_000_000_000L;

    private boolean isLogged;
    private long loggedNanos;

    /**
     * Called when a partition has refused a command.
     *
     * @param maxBytes how much the partition may hold now
     * @param nodeBytes how much all partitions of this node hold
     */
    void refused(int partition, long usedBytes, long maxBytes, long nodeBytes, long nowNanos) {
        if (isLogged && nowNanos - loggedNanos < LOG_INTERVAL_NANOS) {
            return;
        }
        isLogged = true;
        loggedNanos = nowNanos;
        log.warn(
                "A node is full. Partition {} holds {} bytes of items and may hold {} now. All partitions of this node hold {} bytes."
                        + " Commands that need more are answered \"out of memory\". \"ringleader keys\" shows which keys"
                        + " take the room, and \"ringleader delete --prefix\" deletes them. Or let items expire, name"
                        + " caches under [cache] prefixes, or give all nodes more memory.",
                partition,
                usedBytes,
                maxBytes,
                nodeBytes);
    }
}
