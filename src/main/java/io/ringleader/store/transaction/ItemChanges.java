package io.ringleader.store.transaction;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CachePrefixes;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.command.TransactionId;
import io.ringleader.store.execute.StoreCounters;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.item.CacheFlush;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemDraft;
import io.ringleader.store.item.Items;

/**
 * Changes the items as the parts of a transaction say. It knows nothing about votes and locks: {@link Transactions} decides when
 * a part takes effect. This class is not thread-safe.
 */
final class ItemChanges {
    private final Items items;
    private final StoreCounters counters;
    private final LastChanges lastChanges;
    private final PartReader parts = new PartReader();
    private final ItemDraft draft = new ItemDraft();

    ItemChanges(Items items, StoreCounters counters, LastChanges lastChanges) {
        this.items = items;
        this.counters = counters;
        this.lastChanges = lastChanges;
    }

    /** See {@code PartitionStore.release}. */
    void release() {
        parts.release();
        draft.release();
    }

    // ---- a commit

    /** Stores or removes the item of this part. A part with only a condition changes nothing. */
    void apply(PartReader part, TransactionId id) {
        if (part.changes()) {
            lastChanges.changed(part.hash(), id);
        }
        if (part.has(Part.STORE)) {
            store(part);
        } else if (part.has(Part.REMOVE)) {
            items.removeKey(part.buffer(), part.keyOffset, part.keyLength);
        }
        items.compact();
    }

    private void store(PartReader part) {
        long expiresAtMillis = part.has(Part.EXACT) ? part.exptime : items.expiryOf(part.exptime);
        boolean hasNewCas = part.newCas == 0 && !part.has(Part.RENEW);
        long cas = hasNewCas ? items.nextCas() : part.newCas;
        counters.countIf(!part.has(Part.RENEW), Counter.ITEMS_STORED);
        if (items.isPast(expiresAtMillis)) {
            items.removeKey(part.buffer(), part.keyOffset, part.keyLength);
            return;
        }
        draft.begin(part.buffer(), part.keyOffset, part.keyLength, items.timeMillis())
                .value(part.buffer(), part.valueOffset(), part.valueLength())
                .clientFlags(part.clientFlags)
                .cas(cas)
                .expiresAtMillis(expiresAtMillis)
                .attributes(part.attributes);
        Item renewed = part.has(Part.RENEW) ? items.visible(part.buffer(), part.keyOffset, part.keyLength) : null;
        if (renewed != null) {
            renewed.accessedAt(items.timeMillis()); // a touch counts as an access, as in memcached
            draft.hintsOf(renewed);
        }
        boolean isNewValue = hasNewCas && !part.has(Part.ONCE);
        items.put(isNewValue ? items.asPlainValue(draft) : draft);
    }

    // ---- a flush between the vote and the commit

    /**
     * Removes the items of these keys that a {@link CacheFlush} hides. A run cannot find hidden items, so their expiry would
     * stay pending. But a replica that loads a snapshot would let them expire.
     */
    void removeFlushed(byte[] prepared) {
        parts.reset(prepared, 0, prepared.length);
        while (parts.next()) {
            items.removeIfFlushed(prepared, parts.keyOffset, parts.keyLength);
        }
    }

    /**
     * Returns these parts, but with a removal in place of each item that a flush would remove.
     *
     * @param cached the prefixes if the flush removes only cached items; otherwise null
     */
    byte[] withoutItems(byte[] prepared, CachePrefixes cached) {
        ByteWriter out = new ByteWriter();
        parts.reset(prepared, 0, prepared.length);
        for (int from = 0; parts.next(); from = parts.position()) {
            if (parts.has(Part.STORE) && (cached == null || isCached(parts, cached))) {
                new Part()
                        .begin(prepared, parts.keyOffset, parts.keyLength)
                        .remove()
                        .writeTo(out);
            } else {
                out.putBytes(prepared, from, parts.position() - from);
            }
        }
        return out.toByteArray();
    }

    private static boolean isCached(PartReader part, CachePrefixes cached) {
        boolean isCopyOfName = part.newCas != 0
                && (part.attributes & ItemAttributes.NO_NAME) == 0
                && Part.isDone(part.buffer(), part.valueOffset(), part.valueLength());
        return cached.matches(part.buffer(), part.keyOffset, part.keyLength) && !part.has(Part.ONCE) && !isCopyOfName;
    }
}
