package io.ringleader.store.item;

import static io.ringleader.invariant.Invariant.isAudited;
import static io.ringleader.invariant.Invariant.require;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The hash table of one partition: it finds the address of an item by its key. It consists of {@value #SHARDS} small
 * tables, the shards, and the upper bits of the key's hash choose the shard. The shards use open addressing with linear
 * probing. When an item is removed, later items move back into the gap, so there are no tombstones.
 *
 * <p>A slot of a shard is a number. It contains the address of an item in {@link ItemPages} and a part of the key's
 * hash, so that a search rarely has to read an item with a different key.
 *
 * <p>Each shard grows and shrinks on its own. Even with tens of millions of items, a resize moves only some thousand
 * numbers, which takes far less than a millisecond.
 *
 * <p>A {@code SnapshotCapture} reads the same shards as the store, so {@link #share()} copies only {@value #SHARDS}
 * references. Before the store changes a shard, it copies the shard if {@link CapturePins} say that a capture may still
 * read it.
 *
 * <p>This class is not thread-safe.
 */
public final class ItemTable {
    static final int SHARD_BITS = 12;
    public static final int SHARDS = 1 << SHARD_BITS;
    private static final int MIN_CAPACITY = 4;
    private static final long[] NO_SLOTS = {};
    /** How many bytes each shard takes in {@link #slots}, {@link #counts} and {@link #madeIn}, even if it is empty. */
    static final int BYTES_PER_SHARD = 3 * Integer.BYTES;

    private static final long ADDRESS_MASK = (1L << ItemPages.ADDRESS_BITS) - 1;
    private static final int TAG_BITS = Long.SIZE - ItemPages.ADDRESS_BITS;
    private static final int TAG_MASK = (1 << TAG_BITS) - 1;
    /**
     * The most slots that a shard can have. The position of an item in its shard depends on only {@code TAG_BITS} bits
     * of the hash, so more slots would be useless.
     */
    private static final int MAX_CAPACITY = 1 << TAG_BITS;

    private final ItemPages pages;
    private final CapturePins pins;
    private final long[][] slots;
    private final int[] counts;
    /** For each shard, the generation in which its array was made, see {@link CapturePins}. */
    private final int[] madeIn;

    private long size;
    /** Slots of all shards together. */
    private long capacity;

    /** @param shards {@link #SHARDS}, or 1 for a few items that are never captured */
    ItemTable(ItemPages pages, CapturePins pins, int shards) {
        this.pages = pages;
        this.pins = pins;
        slots = new long[shards][];
        counts = new int[shards];
        madeIn = new int[shards];
    }

    private int shardOf(long hash) {
        return shardOf(hash, slots.length);
    }

    public static int shardOf(long hash, int shards) {
        return (int) (hash >>> (Long.SIZE - SHARD_BITS)) & (shards - 1);
    }

    /** Returns the slots of a shard, of which the free ones are 0. The caller must not change them. */
    long[] slotsOf(int shard) {
        return slots[shard] == null ? NO_SLOTS : slots[shard];
    }

    /** The address of an item whose key has this hash; 0 if there is none. */
    long find(long hash) {
        long[] shard = slotsOf(shardOf(hash));
        int mask = shard.length - 1;
        for (int at = tagOf(hash) & mask; shard.length > 0 && shard[at] != 0; at = (at + 1) & mask) {
            long address = addressIn(shard[at]);
            if (tagIn(shard[at]) == tagOf(hash) && pages.itemAt(address).hash() == hash) {
                return address;
            }
        }
        return 0;
    }

    public static long addressIn(long slot) {
        return slot & ADDRESS_MASK;
    }

    /** Returns the rank of an item whose key has this hash. In a snapshot, items with lower ranks come first. */
    public static long rankOf(long hash) {
        return hash >>> (Long.SIZE - SHARD_BITS) << TAG_BITS | tagOf(hash);
    }

    /** Returns the used slots of a shard, sorted by {@link #rankOf rank}. The order of equal ranks is undefined. */
    public static long[] sorted(long[] shard) {
        long[] taken = new long[shard.length];
        int count = 0;
        for (long slot : shard) {
            if (slot != 0) {
                // The highest bit is part of the hash, but Arrays.sort takes it as a sign. Inverting it gives the right
                // order.
                taken[count++] = slot ^ Long.MIN_VALUE;
            }
        }
        Arrays.sort(taken, 0, count);
        for (int i = 0; i < count; i++) {
            taken[i] ^= Long.MIN_VALUE;
        }
        return Arrays.copyOf(taken, count);
    }

    /**
     * Returns the index after the last slot that has the same rank as the slot at {@code from}.
     *
     * @param sorted a shard that {@link #sorted} has returned
     */
    public static int endOfEqual(long[] sorted, int from) {
        int end = from + 1;
        while (end < sorted.length && tagIn(sorted[end]) == tagIn(sorted[from])) {
            end++;
        }
        return end;
    }

    long size() {
        return size;
    }

    /** The memory of the table. An empty table takes 48 KiB, which matters if a node has a thousand partitions. */
    long bytes() {
        return capacity * Long.BYTES + (long) slots.length * BYTES_PER_SHARD;
    }

    /** The address of the item with this key; 0 if there is none. */
    long find(byte[] key, int offset, int length, long hash) {
        long[] shard = slots[shardOf(hash)];
        if (shard == null) {
            return 0;
        }
        int tag = tagOf(hash);
        int mask = shard.length - 1;
        int at = tag & mask;
        for (long slot = shard[at]; slot != 0; slot = shard[at]) {
            long address = slot & ADDRESS_MASK;
            if (tagIn(slot) == tag
                    && Item.hasKey(pages.pageOf(address), ItemPages.offsetOf(address), key, offset, length)) {
                require(
                        !isAudited() || !Item.isDead(pages.pageOf(address), ItemPages.offsetOf(address)),
                        "a search finds no hole");
                return address;
            }
            at = (at + 1) & mask;
        }
        return 0;
    }

    /**
     * Returns the address in the slot at which a search for this hash begins; 0 if the slot is free. This is usually
     * the item that the search will find, but it may have another key.
     */
    long firstAddress(long hash) {
        long[] shard = slots[shardOf(hash)];
        return shard == null ? 0 : addressIn(shard[tagOf(hash) & (shard.length - 1)]);
    }

    /** Adds an item whose key is not in the table. */
    void add(long hash, long address) {
        int s = shardOf(hash);
        long[] shard = writable(s);
        counts[s]++;
        size++;
        if (isCrowded(counts[s], shard.length)) {
            shard = resize(s, shard.length * 2);
        }
        insert(shard, slotOf(hash, address));
    }

    private static boolean isCrowded(int items, int slotCount) {
        return items * 5L > slotCount * 4L;
    }

    /** Returns how many slots a shard has after this many items were added. */
    static int slotsFor(int items) {
        int slotCount = items == 0 ? 0 : MIN_CAPACITY;
        while (isCrowded(items, slotCount)) {
            slotCount *= 2;
        }
        return slotCount;
    }

    /** Replaces the address of an item. */
    void replace(long hash, long oldAddress, long address) {
        long[] shard = writable(shardOf(hash));
        shard[positionOf(shard, hash, oldAddress)] = slotOf(hash, address);
    }

    void remove(long hash, long address) {
        int s = shardOf(hash);
        long[] shard = writable(s);
        closeGap(shard, positionOf(shard, hash, address));
        size--;
        counts[s]--;
        if (shard.length > MIN_CAPACITY && counts[s] * 8L < shard.length) {
            resize(s, shard.length / 2);
        }
    }

    /**
     * Returns all shards, for a {@code SnapshotCapture}; a shard without items may be null. The store does not change
     * these arrays until the capture is released.
     */
    long[][] share() {
        return slots.clone();
    }

    /** Called when the store drops all items at once. This object must not be used afterwards. */
    void dropAll() {
        for (int s = 0; s < slots.length; s++) {
            if (slots[s] != null) {
                pins.drop(madeIn[s], (long) slots[s].length * Long.BYTES);
            }
        }
    }

    private static int tagOf(long hash) {
        return (int) hash & TAG_MASK;
    }

    private static int tagIn(long slot) {
        return (int) (slot >>> ItemPages.ADDRESS_BITS);
    }

    private static long slotOf(long hash, long address) {
        return (long) tagOf(hash) << ItemPages.ADDRESS_BITS | address;
    }

    private static int positionOf(long[] shard, long hash, long address) {
        long wanted = slotOf(hash, address);
        int mask = shard.length - 1;
        int at = tagOf(hash) & mask;
        while (shard[at] != wanted) {
            require(shard[at] != 0, "the table has each item that is moved or removed");
            at = (at + 1) & mask;
        }
        return at;
    }

    /** The shard must have a free slot. */
    private static void insert(long[] shard, long slot) {
        int mask = shard.length - 1;
        int at = tagIn(slot) & mask;
        while (shard[at] != 0) {
            at = (at + 1) & mask;
        }
        shard[at] = slot;
    }

    /**
     * Empties a slot, and moves later items back into the gap if necessary. Otherwise a search for these items would
     * end at the gap, because a search ends at the first empty slot.
     */
    private static void closeGap(long[] shard, int slot) {
        int mask = shard.length - 1;
        int gap = slot;
        int next = (gap + 1) & mask;
        while (shard[next] != 0) {
            int home = tagIn(shard[next]) & mask;
            // The home of an item is the slot at which a search for it begins. The item at "next" moves into the gap,
            // unless its home is between the gap and "next". Such an item must stay: a search for it begins behind the
            // gap, and would not find it in the gap. After the last slot, the array continues with the first slot.
            if (((next - home) & mask) >= ((next - gap) & mask)) {
                shard[gap] = shard[next];
                gap = next;
            }
            next = (next + 1) & mask;
        }
        shard[gap] = 0;
    }

    private long[] writable(int s) {
        long[] shard = slots[s];
        if (shard == null) {
            shard = new long[MIN_CAPACITY];
            capacity += MIN_CAPACITY;
        } else if (!pins.mayChange(madeIn[s])) {
            pins.drop(madeIn[s], (long) shard.length * Long.BYTES);
            shard = shard.clone();
        } else {
            require(!pins.isPinned(madeIn[s]), "no capture pins a shard that changes");
            return shard;
        }
        slots[s] = shard;
        madeIn[s] = pins.generation();
        return shard;
    }

    /** Moves the items of a shard to a new array. The caller must have called {@link #writable} for this shard. */
    private long[] resize(int s, int slotCount) {
        require(slotCount <= MAX_CAPACITY, "the hash has enough bits for each slot of a shard");
        long[] to = new long[slotCount];
        capacity += slotCount - slots[s].length;
        for (long slot : slots[s]) {
            if (slot != 0) {
                insert(to, slot);
            }
        }
        slots[s] = to;
        return to;
    }

    /** Checks all sums against the slots, and passes each item to the visitor. See {@code StoreAudit}. */
    void recount(Consumer<Item> visitor) {
        long itemSum = 0;
        long slotSum = 0;
        for (int s = 0; s < slots.length; s++) {
            int count = 0;
            for (long slot : slotsOf(s)) {
                if (slot != 0) {
                    Item item = pages.itemAt(addressIn(slot));
                    long found = find(item.data(), item.keyOffset(), item.keyLength(), item.hash());
                    require(found == item.address(), "a search finds each item, and no key has two items");
                    visitor.accept(item);
                    count++;
                }
            }
            require(count == counts[s], "the items of a shard equal a recount");
            itemSum += count;
            slotSum += slotsOf(s).length;
        }
        require(itemSum == size && slotSum == capacity, "the size of the table equals a recount");
    }
}
