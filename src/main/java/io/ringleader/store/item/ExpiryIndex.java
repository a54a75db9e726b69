package io.ringleader.store.item;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.mark.Marks;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.Predicate;

/**
 * Finds the items that expire next. The items are ordered by expiry, and items with the same expiry by key. The index
 * is a B+ tree of two levels: sorted blocks contain the expiries and the addresses of the items, and a sorted directory
 * contains the blocks.
 *
 * <p>A search reads mostly a few cache lines of numbers. A red-black tree would read an item somewhere else in memory
 * at every level. With millions of items, this would take most of the time of a write.
 *
 * <p>An insertion moves the entries of at most one block. If the block is full, which is rare, the insertion adds a
 * block, and also moves entries of the directory. The directory is short, because a block usually contains dozens of
 * items.
 *
 * <p>This class is not thread-safe.
 */
final class ExpiryIndex {
    /** Returned by {@link #nextAfter} when no item expires later. */
    static final long NONE = Long.MAX_VALUE;

    /**
     * A block takes only 2 KiB, because an insertion or removal can move all entries of a block. With smaller blocks,
     * the directory would be longer, and inserting a block into it would take more time.
     */
    private static final int DEFAULT_BLOCK_ITEMS = 128;

    private final ItemPages pages;
    private final int blockItems;
    /**
     * The blocks. Item {@code i} of a block has its expiry at index {@code 2 * i}, and its address at the next index.
     */
    private long[][] blocks = new long[4][];
    /** Number of items in each block. */
    private int[] counts = new int[4];
    /**
     * The first expiry of each block. With this array, a search for a block rarely has to read the blocks themselves.
     */
    private long[] firstExpiries = new long[4];

    private int blockCount;

    ExpiryIndex(ItemPages pages) {
        this(pages, Marks.size("items in a block of the index of expiry", 4, DEFAULT_BLOCK_ITEMS));
    }

    /** @param blockItems the most items in one block; at least 4 */
    ExpiryIndex(ItemPages pages, int blockItems) {
        this.pages = pages;
        this.blockItems = blockItems;
    }

    boolean isEmpty() {
        return blockCount == 0;
    }

    /** The memory of all blocks. */
    long bytes() {
        return 2L * Long.BYTES * blockItems * blockCount;
    }

    /** The item that expires first; null if there is none. */
    Item first() {
        return blockCount == 0 ? null : item(blocks[0][1]);
    }

    /**
     * Returns the first wanted item that does not come before {@code from}. If there is none, returns the last item of the index,
     * or null if the index is empty.
     *
     * @param from null to begin with the first item. It need not be in the index
     */
    Item find(Item from, Predicate<Item> isWanted) {
        if (isEmpty()) {
            return null;
        }
        int b = from == null ? 0 : blockOf(from);
        for (int at = from == null ? 0 : positionOf(b, from); b < blockCount; b++, at = 0) {
            for (; at < counts[b]; at++) {
                Item item = item(blocks[b][2 * at + 1]);
                if (isWanted.test(item)) {
                    return item;
                }
            }
        }
        return item(blocks[blockCount - 1][2 * counts[blockCount - 1] - 1]);
    }

    /** Estimates how many items expire at this time or earlier. The result is exact if they are all in one block. */
    long countUpTo(long timeMillis) {
        int later = firstBlockAfter(timeMillis);
        return later == 0
                ? 0
                : (later - 1L) * blockItems / 2 + firstNotBefore(blocks[later - 1], counts[later - 1], timeMillis + 1);
    }

    private int firstBlockAfter(long timeMillis) {
        int low = 0;
        int high = blockCount;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (firstExpiries[middle] <= timeMillis) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The earliest expiry later than {@code timeMillis}, or {@link #NONE}. */
    long nextAfter(long timeMillis) {
        int low = firstBlockAfter(timeMillis);

        // Block "low" is the first block that begins after the time. But the previous block may end with expiries that
        // are also later than the time.
        if (low > 0 && blocks[low - 1][2 * counts[low - 1] - 2] > timeMillis) {
            long[] block = blocks[low - 1];
            return block[2 * firstNotBefore(block, counts[low - 1], timeMillis + 1)];
        }
        return low < blockCount ? firstExpiries[low] : NONE;
    }

    void add(Item item) {
        if (blockCount == 0) {
            insertBlock(0);
        }
        int b = blockOf(item);
        int at = positionOf(b, item);
        if (counts[b] == blockItems) {
            // Suppose all items have the same time to live. Then each new item expires last, and belongs at the end of
            // the last block. If this block were split whenever it is full, its first half would get no more items, and
            // all blocks would stay half empty. So begin a new block after it instead.
            int keep = at == blockItems && b == blockCount - 1 ? blockItems : blockItems / 2;
            insertBlock(b + 1);
            move(b, keep, b + 1);
            if (at > keep || keep == blockItems) {
                b++;
                at -= keep;
            }
        }
        long[] block = blocks[b];
        System.arraycopy(block, 2 * at, block, 2 * at + 2, 2 * (counts[b] - at));
        block[2 * at] = item.expiresAtMillis();
        block[2 * at + 1] = item.address();
        counts[b]++;
        firstExpiries[b] = block[0];
    }

    /** Removes an item, which must be in the index. */
    void remove(Item item) {
        int b = blockOf(item);
        int at = positionOfAdded(b, item, item.address());
        long[] block = blocks[b];
        counts[b]--;
        System.arraycopy(block, 2 * at + 2, block, 2 * at, 2 * (counts[b] - at));
        firstExpiries[b] = block[0];
        if (counts[b] == 0) {
            deleteBlock(b);
        } else if (counts[b] < blockItems / 4) {
            mergeIfSmall(b);
            mergeIfSmall(b - 1);
        }
    }

    /** Called when an item has moved to another address. */
    void replace(long oldAddress, Item item) {
        int b = blockOf(item);
        blocks[b][2 * positionOfAdded(b, item, oldAddress) + 1] = item.address();
    }

    /**
     * Returns the position of an item that is in the block. Looks for the item's address among the items with the same
     * expiry. To compare keys instead would take longer, because the keys are somewhere else in memory.
     */
    private int positionOfAdded(int b, Item item, long address) {
        long[] block = blocks[b];
        long time = item.expiresAtMillis();
        int end = blockCount == 0 ? 0 : counts[b];
        int at = firstNotBefore(block, end, time);
        while (at < end && block[2 * at] == time && block[2 * at + 1] != address) {
            at++;
        }
        require(at < end && block[2 * at] == time, "the index of expiries has each item that is moved or removed");
        return at;
    }

    /** Returns the position of the first of {@code count} items that expires at this time or later. */
    private static int firstNotBefore(long[] block, int count, long time) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (block[2 * middle] < time) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the position in the block at which the item has to be inserted. */
    private int positionOf(int b, Item item) {
        long[] block = blocks[b];
        long time = item.expiresAtMillis();
        int low = 0;
        int high = counts[b];
        while (low < high) {
            int middle = (low + high) >>> 1;
            long expiry = block[2 * middle];
            if (expiry < time || (expiry == time && Item.compareKeys(item(block[2 * middle + 1]), item) < 0)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private Item item(long address) {
        return pages.itemAt(address);
    }

    /** Joins block {@code b} and the next block, if both exist and together fill at most half a block. */
    private void mergeIfSmall(int b) {
        if (b >= 0 && b + 1 < blockCount && counts[b] + counts[b + 1] <= blockItems / 2) {
            move(b + 1, 0, b);
            deleteBlock(b + 1);
        }
    }

    /** Moves the last items of block {@code from}, beginning at this position, to the end of block {@code to}. */
    private void move(int from, int position, int to) {
        int moved = counts[from] - position;
        System.arraycopy(blocks[from], 2 * position, blocks[to], 2 * counts[to], 2 * moved);
        counts[from] = position;
        counts[to] += moved;
        firstExpiries[to] = blocks[to][0];
    }

    private int blockOf(Item item) {
        long time = item.expiresAtMillis();
        int low = 0;
        int high = blockCount - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            long expiry = firstExpiries[middle];
            // Keys are compared only when expiries are equal, because reading a key is slow.
            if (expiry < time || (expiry == time && Item.compareKeys(item(blocks[middle][1]), item) <= 0)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Inserts an empty block. */
    private void insertBlock(int at) {
        if (blockCount == blocks.length) {
            blocks = Arrays.copyOf(blocks, 2 * blockCount);
            counts = Arrays.copyOf(counts, 2 * blockCount);
            firstExpiries = Arrays.copyOf(firstExpiries, 2 * blockCount);
        }
        shift(at, at + 1);
        blocks[at] = new long[2 * blockItems];
        counts[at] = 0;
        blockCount++;
    }

    private void deleteBlock(int at) {
        shift(at + 1, at);
        blockCount--;
        blocks[blockCount] = null;
    }

    /** Moves block {@code from} and all later blocks to the place {@code to}. */
    private void shift(int from, int to) {
        System.arraycopy(blocks, from, blocks, to, blockCount - from);
        System.arraycopy(counts, from, counts, to, blockCount - from);
        System.arraycopy(firstExpiries, from, firstExpiries, to, blockCount - from);
    }

    /** Checks the order, and returns the number of items. See {@code StoreAudit}. */
    long recount() {
        Comparator<Item> order = Comparator.comparingLong(Item::expiresAtMillis).thenComparing(Item::compareKeys);
        long count = 0;
        Item previous = null;
        for (int b = 0; b < blockCount; b++) {
            require(counts[b] > 0 && firstExpiries[b] == blocks[b][0], "the directory has the first expiry of a block");
            for (int at = 0; at < counts[b]; at++, count++) {
                Item item = item(blocks[b][2 * at + 1]);
                require(!item.isDead() && item.expiresAtMillis() == blocks[b][2 * at], "an expiry matches its item");
                require(previous == null || order.compare(previous, item) < 0, "all replicas expire in one order");
                previous = item;
            }
        }
        return count;
    }
}
