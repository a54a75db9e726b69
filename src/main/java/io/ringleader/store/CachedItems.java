package io.ringleader.store;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The items of one replica that may be evicted. This class keeps no data for single items: it counts their bytes, and
 * finds them by walking through the hash table. Nothing here is replicated, so nothing here may influence how an entry
 * is applied. This class is not thread-safe.
 */
public final class CachedItems {
    /** Returned by {@link #durableBytes} until all items are counted. */
    public static final long UNKNOWN = -1;

    private final Items items;
    private CachePrefixes prefixes = CachePrefixes.NONE;
    private LongConsumer uses = hash -> {};
    /** The size of the cached items in the first {@link #countedShards} shards of the hash table. */
    private long bytes;

    private int countedShards = ItemTable.SHARDS;
    /** The shard at which the search for victims continues. */
    private int hand;

    CachedItems(Items items) {
        this.items = items;
    }

    /**
     * Sets which items may be evicted. Afterwards, the caller must {@link #count} the items.
     *
     * @param newUses receives the hash of a cached item's key if the other replicas should learn that it was read
     */
    public void use(CachePrefixes newPrefixes, LongConsumer newUses) {
        prefixes = newPrefixes;
        uses = newUses;
        bytes = 0;
        countedShards = isOn() && items.count() > 0 ? 0 : ItemTable.SHARDS;
    }

    boolean isOn() {
        return !prefixes.isEmpty();
    }

    /**
     * Returns whether the item may be evicted. The name of a transaction must stay even if it has one of the prefixes.
     * Otherwise a client that repeats the transaction would execute it twice.
     */
    private boolean contains(Item item) {
        return prefixes.matches(item.data(), item.keyOffset(), item.keyLength()) && !Part.isDone(item);
    }

    /** Counts about this many more items, because counting millions at once would keep clients waiting. */
    public void count(int mostItems) {
        for (int left = mostItems; left > 0 && !isCounted(); countedShards++) {
            left -= visit(countedShards, item -> bytes += item.sizeBytes());
        }
    }

    public boolean isCounted() {
        return countedShards == ItemTable.SHARDS;
    }

    /** Returns the size of the cached items that were counted so far. */
    public long bytes() {
        return bytes;
    }

    /** Returns the size of all items that must not be evicted, or {@link #UNKNOWN}. */
    public long durableBytes() {
        return isCounted() ? items.usedBytes() - bytes : UNKNOWN;
    }

    /** Called with 1 for an item that was stored, and with -1 for an item that is removed or replaced. */
    void onChange(Item item, int sign) {
        if (contains(item) && (isCounted() || ItemTable.shardOf(item.hash(), ItemTable.SHARDS) < countedShards)) {
            bytes += sign * item.sizeBytes();
        }
    }

    void onCleared() {
        bytes = 0;
    }

    /** Called before a read without the log notes its access in the item. */
    void onRead(Item item, long nowMillis) {
        if (isOn() && item.isNewUse(nowMillis) && contains(item)) {
            uses.accept(item.hash());
        }
    }

    /** Called when a client has read the item with this hash at another replica. */
    public void onReadElsewhere(long hash, long nowMillis) {
        Item item = items.find(hash);
        if (item != null) {
            item.accessedAt(nowMillis);
        }
    }

    /** Passes the cached items of the next shard to the visitor. Returns the number of all items in this shard. */
    int visitNextShard(Consumer<Item> visitor) {
        hand = (hand + 1) % ItemTable.SHARDS;
        return visit(hand, visitor);
    }

    private int visit(int shard, Consumer<Item> visitor) {
        int found = 0;
        for (long slot : items.slotsOf(shard)) {
            if (slot != 0) {
                found++;
                Item item = items.itemAt(ItemTable.addressIn(slot));
                if (contains(item)) {
                    visitor.accept(item);
                }
            }
        }
        return found;
    }
}
