package io.ringleader.store.item;

import io.ringleader.store.command.CachePrefixes;
import java.util.BitSet;

/**
 * A flush of the cached items that has taken effect, but has not removed all of them yet. Removing millions of items at
 * once would stop the store thread for seconds. So clients just cannot see these items any more, and later entries
 * <em>sweep</em> the shards of the {@link ItemTable} one by one. A write of a cached key sweeps its shard first, so every
 * cached item in an unswept shard is older than the flush.
 *
 * <p>This object is part of the replicated state. The hash of a key decides its shard, so all replicas remove the same
 * items at the same entry.
 */
public record CacheFlush(CachePrefixes prefixes, BitSet unswept) {
    /** Returns a flush that hides all cached items. */
    public static CacheFlush of(CachePrefixes prefixes) {
        BitSet all = new BitSet();
        all.set(0, ItemTable.SHARDS);
        return new CacheFlush(prefixes, all);
    }

    public boolean hides(Item item) {
        return item.isCachedBy(prefixes) && unswept.get(ItemTable.shardOf(item.hash(), ItemTable.SHARDS));
    }

    /** Returns a copy that later sweeps do not change. */
    CacheFlush copy() {
        return new CacheFlush(prefixes, (BitSet) unswept.clone());
    }
}
