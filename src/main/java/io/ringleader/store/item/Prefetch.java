package io.ringleader.store.item;

import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;

/**
 * Brings the items of many keys into the caches of the processor before the commands for these keys are executed. This
 * makes the commands faster, and does not change their results.
 *
 * <p>A search for an item waits for the main memory several times: for the hash table, and then for the item. The
 * processor can wait for several reads at the same time, but only if no read depends on another read. So this class
 * first reads the hash table for all keys, and then all items. This class is not thread-safe.
 */
public final class Prefetch {
    /** Further keys are ignored. Otherwise the last items could push the first items out of the caches. */
    private static final int MAX_KEYS = 256;

    private final Items items;
    private final long[] hashes = new long[MAX_KEYS];
    private final long[] addresses = new long[MAX_KEYS];
    private int count;
    /** The sum of the bytes that were read. Without it, the Java compiler would leave out the reads. */
    @SuppressWarnings("unused")
    private long sum;

    public Prefetch(Items items) {
        this.items = items;
    }

    /** Adds the hash of a key. There may be no item with this key. */
    public void add(long hash) {
        if (count < MAX_KEYS) {
            hashes[count++] = hash;
        }
    }

    /** Reads the items of all these plain commands. */
    public void run(CommandReader command) {
        while (command.next()) {
            if (!Op.isFlush(command.op())) {
                add(command.keyHash());
            }
        }
        run();
    }

    /** Reads the items of all added keys, and forgets the keys. */
    public void run() {
        for (int i = 0; i < count; i++) {
            addresses[i] = items.firstAddress(hashes[i]);
        }
        for (int i = 0; i < count; i++) {
            sum += addresses[i] == 0 ? 0 : items.itemAt(addresses[i]).readAhead();
        }
        count = 0;
    }
}
