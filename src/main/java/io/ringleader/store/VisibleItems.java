package io.ringleader.store;

import static java.util.stream.Collectors.groupingBy;

import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemTable;
import io.ringleader.store.item.Items;
import io.ringleader.store.transaction.TransactionSnapshot;
import io.ringleader.store.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Like {@link CaptureItems}, but reads the store itself, one shard of its hash table at a time. A key never moves to another
 * shard. So a reader that passes each shard once gets each lasting key once, even if clients write between two shards.
 */
public final class VisibleItems {
    public static final int SHARDS = ItemTable.SHARDS;

    private final Items items;
    private final long timeMillis;
    /** By key: the old version of each item that a prepared run has changed; null if there was no item. */
    private final Map<ByteBuffer, Item> saved;

    private final Map<Integer, List<Item>> savedByShard;

    VisibleItems(Items items, Transactions transactions, long nowMillis) {
        this.items = items;
        timeMillis = Math.max(items.timeMillis(), nowMillis);
        saved = TransactionSnapshot.savedByRuns(transactions);
        savedByShard = saved.values().stream()
                .filter(Objects::nonNull)
                .filter(item -> item.isVisibleAt(timeMillis))
                .collect(groupingBy(item -> ItemTable.shardOf(item.hash(), SHARDS)));
    }

    public void read(int shard, Consumer<Item> taker) {
        items.readShard(shard, item -> {
            if (item.isVisibleAt(timeMillis) && !items.isFlushed(item) && !CaptureItems.isSaved(item, saved)) {
                taker.accept(item);
            }
        });
        savedByShard.getOrDefault(shard, List.of()).forEach(taker);
    }
}
