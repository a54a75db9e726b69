package io.ringleader.node.apply;

import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.item.CachedItems;

/** What nodes send each other about caches. */
public sealed interface CacheMessage {
    /** The prefixes in the configuration file of one process of a node. */
    record Prefixes(int node, long incarnation, CachePrefixes prefixes) implements CacheMessage {}

    /**
     * How a partition uses its memory. Its leader sends this together with the size of the partition.
     *
     * @param durableBytes the size of the items that must not be evicted, or {@link CachedItems#UNKNOWN}
     * @param wantedBytes how much free memory the writes need that wait for evictions; 0 if none waits
     */
    record Usage(int partition, long durableBytes, long wantedBytes) implements CacheMessage {}

    /**
     * Cached items that clients have read at the sender's replica.
     *
     * @param hashes the hashes of their keys, eight bytes each
     */
    record Uses(int partition, byte[] hashes) implements CacheMessage {}
}
