package io.ringleader.store;

import static io.ringleader.store.StoreSnapshot.CACHE_VERSION;
import static io.ringleader.store.StoreSnapshot.CHUNK_BYTES;
import static io.ringleader.store.StoreSnapshot.CLOSED_VERSION;
import static io.ringleader.store.StoreSnapshot.ITEM_HEADER_BYTES;
import static io.ringleader.store.StoreSnapshot.MAGIC;
import static io.ringleader.store.StoreSnapshot.UNORDERED;
import static io.ringleader.store.StoreSnapshot.VERSION;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.ChannelIds;
import io.ringleader.store.command.Closure;
import io.ringleader.store.command.CommandBatch;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.SnapshotInput;
import io.ringleader.store.command.SnapshotSource;
import io.ringleader.store.item.CacheFlush;
import io.ringleader.store.item.CacheState;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemDraft;
import io.ringleader.store.item.ItemTable;
import io.ringleader.store.item.Items;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads a {@link StoreSnapshot}. Throws {@link MalformedBytesException} if the bytes are not exactly one legal snapshot. */
public final class SnapshotDecoder {
    private static final int HEADER_BYTES = 8 + 2 + 4 + 8 + 8 + 8 + 8 + 4 + 8;
    private static final int RING_HEADER_BYTES = 8 + 4;
    private static final int LAST_BATCH_HEADER_BYTES = 4 + 8 + 8 + 4;

    private final int partition;
    private final int partitions;
    private final SnapshotInput in;
    private final int version;
    private final boolean isOrdered;
    private final long appliedIndex;
    private final long timeMillis;
    private final long lastCas;
    private final long flushAtMillis;
    private final long itemCount;
    private final StoredRing ring;
    private final List<LastBatch> lastBatches;
    private final byte[] transactions;
    // Null if the version has none.
    private final CacheState cacheState;
    private final Closure closure;

    /** Reads all that precedes the items. */
    public SnapshotDecoder(int partition, int partitions, SnapshotSource source) throws IOException {
        this.partition = partition;
        this.partitions = partitions;
        in = new SnapshotInput(source);
        byte[] header = in.read(HEADER_BYTES, "header");
        long magic = ByteWriter.getLong(header, 0);
        if (magic != MAGIC) {
            throw new MalformedBytesException("This is not a snapshot of a partition: it begins with "
                    + Long.toHexString(magic) + " instead of " + Long.toHexString(MAGIC) + ".");
        }
        int number = ((header[8] & 0xff) << 8) | (header[9] & 0xff);
        version = number & ~UNORDERED;
        if (version < VERSION || version > CLOSED_VERSION) {
            throw new MalformedBytesException("The snapshot of a partition has format version " + number
                    + "; this release reads versions " + VERSION + " to " + CLOSED_VERSION + " and "
                    + (UNORDERED + VERSION) + " to " + (UNORDERED + CLOSED_VERSION) + ".");
        }
        int actualPartition = ByteWriter.getInt(header, 10);
        if (actualPartition != partition) {
            throw new MalformedBytesException(
                    "The snapshot is of partition " + actualPartition + ", not of partition " + partition + ".");
        }
        appliedIndex = in.notNegative("applied index", ByteWriter.getLong(header, 14));
        timeMillis = in.notNegative("time", ByteWriter.getLong(header, 22));
        in.require(timeMillis <= CommandBatch.MAX_TIME_MILLIS, "time", timeMillis);
        lastCas = in.notNegative("cas id", ByteWriter.getLong(header, 30));
        flushAtMillis = ByteWriter.getLong(header, 38);
        in.require(flushAtMillis >= 0, "pending flush", flushAtMillis);
        long channelCount = in.notNegative("number of sessions", ByteWriter.getInt(header, 46));
        itemCount = in.notNegative("number of items", ByteWriter.getLong(header, 50));

        ring = readRing(in);
        lastBatches = readLastBatches(in, channelCount);
        int transactionBytes =
                (int) in.notNegative("length of transactions", ByteWriter.getInt(in.read(4, "transactions"), 0));
        transactions = in.read(transactionBytes, "transactions");
        cacheState = version >= CACHE_VERSION ? CacheState.read(in) : null;
        closure =
                version == CLOSED_VERSION ? Closure.decode(in.read(Closure.BYTES, "closure"), 0, Closure.BYTES) : null;
        isOrdered = number == version;
    }

    /** Returns a new store with the transactions of the snapshot, but without its items. */
    public PartitionStore withoutItems() {
        return storeOf(newItems());
    }

    /**
     * Reads the items with little memory. The taker gets each visible item whose key no transaction locks.
     *
     * @return a store with the transactions of the snapshot, and with the items of their keys
     */
    public PartitionStore readUnlocked(Consumer<Item> taker) throws IOException {
        PartitionStore locks = withoutItems();
        CacheFlush flush = cacheState == null ? null : cacheState.flush();
        return read((heapBytes, itemBytes) -> {}, draft -> {
            Item item = draft.toItem();
            boolean isLocked = locks.isLocked(item.hash());
            if (!isLocked && item.isVisibleAt(timeMillis) && (flush == null || !flush.hides(item))) {
                taker.accept(item);
            }
            return isLocked;
        });
    }

    PartitionStore read(StoreSnapshot.Growth growth, Predicate<ItemDraft> isKept) throws IOException {
        Items items = newItems();
        readItems(items, growth, isKept);
        in.requireEnd();
        return storeOf(items);
    }

    private Items newItems() {
        Items items = new Items(partition, partitions, timeMillis, lastCas, flushAtMillis);
        if (closure != null) {
            items.close(closure);
        }
        return items;
    }

    private PartitionStore storeOf(Items items) {
        if (cacheState != null) {
            items.restore(cacheState);
        }
        PartitionStore store = new PartitionStore(partition, appliedIndex, items, ring);
        store.restoreLastBatches(lastBatches);
        store.restoreTransactions(transactions, version);
        return store;
    }

    private static StoredRing readRing(SnapshotInput in) throws IOException {
        byte[] header = in.read(RING_HEADER_BYTES, "header of the ring record");
        long version = in.notNegative("version of the ring record", ByteWriter.getLong(header, 0));
        int length = (int) in.notNegative("length of the ring record", ByteWriter.getInt(header, 8));
        return new StoredRing(version, in.read(length, "ring record"));
    }

    private static List<LastBatch> readLastBatches(SnapshotInput in, long count) throws IOException {
        List<LastBatch> lastBatches = new ArrayList<>();
        int previousNode = 0;
        for (long i = 0; i < count; i++) {
            byte[] header = in.read(LAST_BATCH_HEADER_BYTES, "session");
            int node = ByteWriter.getInt(header, 0);
            in.require(node > previousNode && ChannelIds.isLegal(node), "session node", node);
            long incarnation = in.notNegative("session incarnation", ByteWriter.getLong(header, 4));
            long sequence = in.notNegative("session sequence", ByteWriter.getLong(header, 12));
            int length = (int) in.notNegative("length of results", ByteWriter.getInt(header, 20));
            byte[] results = in.read(length, "results of a session");
            lastBatches.add(new LastBatch(node, incarnation, sequence, results));
            previousNode = node;
        }
        return lastBatches;
    }

    private void readItems(Items items, StoreSnapshot.Growth growth, Predicate<ItemDraft> isKept) throws IOException {
        long reportedBytes = 0;
        Item previous = null;
        long previousRank = -1;
        ItemDraft draft = new ItemDraft();
        byte[] header = new byte[ITEM_HEADER_BYTES];
        byte[] data = new byte[CHUNK_BYTES];
        for (long i = 0; i < itemCount; i++) {
            in.read(header, ITEM_HEADER_BYTES, "item");
            int keyLength = header[0] & 0xff;
            in.require(keyLength >= 1 && keyLength <= CommandWriter.MAX_KEY_BYTES, "key length", keyLength);
            int flags = ByteWriter.getInt(header, 1);
            long cas = ByteWriter.getLong(header, 5);
            long expiresAtMillis = in.notNegative("expiry", ByteWriter.getLong(header, 13));
            int attributes = header[21];
            in.require((attributes & ~ItemAttributes.ALL) == 0, "mark", attributes);
            int valueLength = (int) in.notNegative("value length", ByteWriter.getInt(header, 22));
            in.require(valueLength <= CommandBatch.MAX_ITEM_MAX_BYTES, "value length", valueLength);
            data = in.read(data, keyLength + valueLength, "key and value");
            draft.begin(data, 0, keyLength, items.timeMillis())
                    .value(data, keyLength, valueLength)
                    .clientFlags(flags)
                    .cas(cas)
                    .expiresAtMillis(expiresAtMillis)
                    .attributes(attributes);
            if (!isKept.test(draft)) {
                continue;
            }
            long countBefore = items.count();
            Item item = items.itemAt(items.put(draft));
            long rank = ItemTable.rankOf(draft.hash());
            boolean isMisplaced = isOrdered
                    && (rank < previousRank || (rank == previousRank && Item.compareKeys(previous, item) >= 0));
            if (isMisplaced || items.count() == countBefore) {
                throw new MalformedBytesException(
                        "Two items of the snapshot are equal or in the wrong order, the second ends at offset "
                                + in.offset() + ".");
            }
            previous = item;
            previousRank = rank;
            if (items.usedBytes() - reportedBytes >= 1 << 20 || i == itemCount - 1) {
                reportedBytes = items.usedBytes();
                growth.onLoaded(items.heapBytes(), reportedBytes);
            }
        }
    }
}
