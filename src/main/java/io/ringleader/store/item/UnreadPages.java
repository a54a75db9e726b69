package io.ringleader.store.item;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.store.command.LargeValue;
import java.util.ArrayDeque;
import java.util.BitSet;

/**
 * The pages of one {@code SnapshotCapture} that its reader still needs. A capture <em>by page</em> passes its items once
 * ({@link #next}), and releases each page that it has passed. It needs no hash table, because it notes which cells have
 * died since the capture. A capture <em>in order</em> only pins its pages here, until it is released.
 *
 * <p>The <em>cost</em> of a capture is the memory that old versions of items take in its unread pages. The reader gets the
 * costly pages first. So a reader that keeps pace with the writes needs little memory, however large the partition is.
 *
 * <p>One thread at a time may call {@link #next}. Any thread may call the other methods, see {@link PagePins}.
 */
public final class UnreadPages {
    private static final int NONE = 0;

    /** Tells a reader that the rest of its items is gone, see {@link #revoke}. */
    public static final class Revoked extends RuntimeException {
        /** What the client of the reader gets. */
        public static final String ANSWER =
                "ended early: this node has no memory for the old values that were still to be read";

        private static final long serialVersionUID = 1;

        public Revoked() {
            super(ANSWER);
        }
    }

    public final boolean isByPage;
    /** See {@link PagePins#isSpared}. Only the store thread uses this field. */
    boolean isSpared;

    private final PagePins pins;
    /** By number; null once this capture has released the page. */
    private final byte[][] pages;

    private final LargeValue[] largeValues;
    private final int[] filledBytes;
    private final BitSet onlyCached;
    /** By page: the cells that have died since the capture; null if there are none. */
    private final BitSet[] diedLater;
    /** By page. A page that the store has dropped costs its whole heap. */
    private final long[] costs;

    private final BitSet dropped = new BitSet();
    private final ArrayDeque<Integer> costly = new ArrayDeque<>();
    private int lastInTurn;
    /** The page that the reader is in. Only {@link #next} and {@link #release} may release it. */
    private int reading = NONE;
    /** The offset of the reader's next cell. */
    private int at;

    private volatile long costBytes;
    private volatile long allowedBytes = Long.MAX_VALUE;
    private volatile boolean omitsCached;
    private volatile boolean isRevoked;
    private volatile boolean isReleased;

    /** The arguments are copies that belong to this object. */
    UnreadPages(
            PagePins pins, boolean isByPage, byte[][] pages, LargeValue[] large, int[] filledBytes, BitSet onlyCached) {
        this.pins = pins;
        this.isByPage = isByPage;
        isSpared = isByPage;
        this.pages = pages;
        largeValues = large;
        this.filledBytes = filledBytes;
        this.onlyCached = onlyCached;
        diedLater = new BitSet[pages.length];
        costs = new long[pages.length];
    }

    // ---- for the reader

    /**
     * Returns the next item, or null after the last. The item is valid only until the next call.
     *
     * @throws Revoked if items are missing because the capture was revoked
     */
    public Item next() {
        require(isByPage && !isReleased, "nobody reads a released capture");
        while ((reading != NONE && at < filledBytes[reading]) || turnPage()) {
            byte[] page = pages[reading];
            int cell = at;
            at += largeValues[reading] == null ? Item.cellBytes(page, cell) : page.length;
            // The store may mark the cell as dead at any moment. But it notes the death in diedLater first.
            if (!Item.isDead(page, cell) || hasDiedLater(cell)) {
                return new Item(page, ItemPages.addressOf(reading, cell), largeValues[reading]);
            }
        }
        return null;
    }

    /** Releases the present page, and begins the next page. Returns false if no page is left. */
    private boolean turnPage() {
        synchronized (pins) {
            letGo(reading);
            reading = NONE;
            at = 0;
            while (reading == NONE && (!costly.isEmpty() || lastInTurn + 1 < pages.length)) {
                int number = costly.isEmpty() ? ++lastInTurn : costly.poll();
                reading = pages[number] == null ? NONE : number;
            }
            if (isRevoked) {
                throw new Revoked();
            }
            require(reading == NONE || filledBytes[reading] > 0, "each page has a cell");
            return reading != NONE;
        }
    }

    private boolean hasDiedLater(int cell) {
        synchronized (pins) {
            return diedLater[reading] != null && diedLater[reading].get(cell / Item.HEADER_BYTES);
        }
    }

    /** Releases all pages. Nobody may be reading an item. */
    public void release() {
        isReleased = true;
        letGoOfAll();
    }

    public boolean isReleased() {
        return isReleased;
    }

    // ---- if memory is short

    /** Returns the memory that this capture would free if it were the only capture and ended now. */
    public long costBytes() {
        return costBytes;
    }

    /** Makes compaction spare the pages even of a capture in order, because its reader may be slow. Called on the store thread. */
    public void spare() {
        isSpared = true;
    }

    /** Sets the cost above which the writes must wait for the reader. Only a snapshot has such a limit. */
    public void allow(long bytes) {
        allowedBytes = bytes;
    }

    /** Returns whether the reader must go on without pauses. */
    public boolean isHurried() {
        return isRevoked || costBytes > allowedBytes / 2;
    }

    /** Returns whether the store must get no more entries until the reader has released some pages. */
    public boolean isCrowded() {
        return !isRevoked && costBytes > allowedBytes;
    }

    /** Releases the pages that have only cached items. */
    public void omitCached() {
        require(isByPage, "a capture in order has all items");
        synchronized (pins) {
            omitsCached = true;
            onlyCached.stream().filter(number -> number != reading).forEach(this::letGo);
        }
    }

    public boolean omitsCached() {
        return omitsCached;
    }

    /**
     * Frees the memory at once, even if the reader hangs. The reader keeps only its present page, and then gets
     * {@link Revoked}. Returns false for a capture in order, which keeps all its pages.
     */
    public boolean revoke() {
        synchronized (pins) {
            isRevoked = isByPage;
            for (int number = 1; isByPage && number < pages.length; number++) {
                letGo(number == reading ? NONE : number);
            }
            return isByPage;
        }
    }

    public boolean isRevoked() {
        return isRevoked;
    }

    void letGoOfAll() {
        synchronized (pins) {
            for (int number = 1; number < pages.length; number++) {
                letGo(number);
            }
            pins.remove(this);
        }
    }

    // ---- only inside the monitor

    /**
     * Compares the objects, because the store gives the number of a dropped page to a new page.
     *
     * @param page the array, or the large value. A touch of a large value replaces the array
     */
    boolean has(int number, Object page) {
        return number < pages.length && (pages[number] == page || largeValues[number] == page);
    }

    /** @param bytes what the new hole costs */
    void onFreed(int number, Object page, int cell, int bytes) {
        if (isByPage && has(number, page)) {
            diedLater[number] = diedLater[number] == null ? new BitSet() : diedLater[number];
            diedLater[number].set(cell / Item.HEADER_BYTES); // each cell is longer than its header
            addCost(number, bytes);
        }
    }

    /** Returns whether this capture keeps the page. */
    boolean onDropped(int number, Object page, long heapBytes) {
        boolean keeps = has(number, page);
        if (keeps) {
            dropped.set(number);
            addCost(number, heapBytes - costs[number]);
        }
        return keeps;
    }

    private void addCost(int number, long bytes) {
        if (costs[number] == 0 && bytes > 0) {
            costly.add(number);
        }
        costs[number] += bytes;
        costBytes = costBytes + bytes;
    }

    private void letGo(int number) {
        Object page = largeValues[number] == null ? pages[number] : largeValues[number];
        if (page != null) {
            pages[number] = null;
            largeValues[number] = null;
            diedLater[number] = null;
            costBytes = costBytes - costs[number];
            if (dropped.get(number)) {
                pins.onLetGo(number, page, costs[number]);
            }
        }
    }
}
