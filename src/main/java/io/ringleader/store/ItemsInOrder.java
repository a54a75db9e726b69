package io.ringleader.store;

import io.ringleader.store.command.LargeValue;
import io.ringleader.store.item.CapturePins;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemPages;
import io.ringleader.store.item.ItemTable;
import io.ringleader.store.item.Items;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * The items of a capture in the order of their hashes, which nodes and tools of release 1.3.0 require. This order jumps
 * between all pages, so the capture keeps all old versions of items until it is released.
 */
final class ItemsInOrder {
    private static final int LINE_BYTES = 64;
    /** How many bytes of each item {@link #prefetch} loads. An item of usual length fits into them. */
    private static final int NEAR_BYTES = 3 * LINE_BYTES;

    final CapturePins.Pin tablePin;
    private final long[][] shards;
    private final byte[][] pages;
    private final LargeValue[] largeValues;

    /** Sum of the bytes that {@link #prefetch} has read. Without it the compiler would remove the reads. */
    private int lastRead;

    ItemsInOrder(Items items) {
        shards = items.shareTable();
        pages = items.sharePages();
        largeValues = items.shareLargeValues();
        tablePin = items.pinTable();
    }

    /** Passes all items once, and then returns null. */
    final class Cursor implements Supplier<Item> {
        private final ArrayDeque<Item> ofShard = new ArrayDeque<>();
        private int nextShard;

        @Override
        public Item get() {
            while (ofShard.isEmpty() && nextShard < shards.length) {
                long[] shard = shards[nextShard++];
                if (shard != null) {
                    read(ItemTable.sorted(shard));
                }
            }
            return ofShard.poll();
        }

        private void read(long[] sorted) {
            prefetch(sorted);
            for (int from = 0, to; from < sorted.length; from = to) {
                to = ItemTable.endOfEqual(sorted, from);
                if (to == from + 1) {
                    ofShard.add(itemIn(sorted[from]));
                } else {
                    Arrays.stream(sorted, from, to)
                            .mapToObj(ItemsInOrder.this::itemIn)
                            .sorted(Item::compareKeys)
                            .forEachOrdered(ofShard::add);
                }
            }
        }
    }

    private Item itemIn(long slot) {
        return ItemPages.itemAt(pages, largeValues, ItemTable.addressIn(slot));
    }

    /**
     * Loads items into the processor's cache shortly before they are read. The items are scattered in memory, so
     * loading them together is much faster than waiting for each in turn.
     */
    private void prefetch(long[] slots) {
        int read = 0;
        for (long slot : slots) {
            long address = ItemTable.addressIn(slot);
            byte[] page = ItemPages.pageOf(pages, address);
            int at = ItemPages.offsetOf(address);
            int end = Math.min(at + NEAR_BYTES, page.length);
            for (int line = at; line < end; line += LINE_BYTES) {
                read += page[line];
            }
        }
        lastRead = read;
    }
}
