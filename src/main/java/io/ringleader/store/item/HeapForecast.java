package io.ringleader.store.item;

import io.ringleader.budget.Regions;
import io.ringleader.store.command.LargeValue;
import java.util.Arrays;

/** Calculates {@link Items#heapBytes} of a partition that will load certain items from a snapshot, without loading them. */
public final class HeapForecast {
    /** An expiry takes two numbers in the {@link ExpiryIndex}, whose blocks are about two thirds full. */
    private static final int EXPIRY_BYTES = 3 * Long.BYTES;

    private final int[] itemsByShard = new int[ItemTable.SHARDS];
    private long items;
    private long pageBytes;
    private int freeInPage;
    private long otherBytes = (long) ItemTable.SHARDS * ItemTable.BYTES_PER_SHARD;

    public void add(Item item) {
        items++;
        itemsByShard[ItemTable.shardOf(item.hash(), ItemTable.SHARDS)]++;
        otherBytes += item.expiresAtMillis() == Item.NEVER ? 0 : EXPIRY_BYTES;
        if (item.large() != null) {
            pageBytes += ItemPages.cellBytes(Item.HEADER_BYTES + item.keyLength());
            otherBytes += LargeValue.heapBytes(item.valueLength());
            return;
        }
        int cellBytes = ItemPages.cellBytes(Item.HEADER_BYTES + item.keyLength() + item.valueLength());
        if (cellBytes > freeInPage) {
            freeInPage = ItemPages.nextPageBytes(pageBytes, cellBytes);
            pageBytes += freeInPage;
            otherBytes += Regions.of(freeInPage) - freeInPage;
        }
        freeInPage -= cellBytes;
    }

    public long items() {
        return items;
    }

    public long heapBytes() {
        long slots = Arrays.stream(itemsByShard).mapToLong(ItemTable::slotsFor).sum();
        return pageBytes + pageBytes / (ItemPages.HOLES_SHARE - 1) + slots * Long.BYTES + otherBytes;
    }
}
