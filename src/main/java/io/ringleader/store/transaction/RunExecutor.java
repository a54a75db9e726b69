package io.ringleader.store.transaction;

import static io.ringleader.invariant.Invariant.expect;

import io.ringleader.mark.Marks;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Hash64;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Part;
import io.ringleader.store.command.PartReader;
import io.ringleader.store.execute.AccessHints;
import io.ringleader.store.execute.CommandExecutor;
import io.ringleader.store.execute.ResultWriter;
import io.ringleader.store.execute.StoreCounters;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.execute.WriteExecutor;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemDraft;
import io.ringleader.store.item.Items;
import io.ringleader.store.item.Prefetch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Executes this partition's commands of a run. A run consists of commands from a client's pipeline, usually for several
 * partitions, and takes effect only when all these partitions have agreed.
 *
 * <p>This class executes the commands immediately, and saves the old version of each item that they change. The keys
 * are locked until the run ends, so nobody sees the changes before that. If the run commits, the changes simply stay.
 * If it aborts, {@link #rollBack} puts the old versions back. This suits pipelines, because nearly all runs commit.
 *
 * <p>This class is not thread-safe.
 */
public final class RunExecutor {
    /**
     * Limit for the results of a run in one partition, because the partition remembers them and sends them to other
     * nodes in one frame.
     */
    public static final int RESULTS_MAX_BYTES = 64 << 10;
    /**
     * Limit for the total size of the items that a run changes in one partition. This includes their old and their new
     * versions, because the partition keeps both until the run ends.
     */
    static final int CHANGES_MAX_BYTES = 2 << 20;

    /** Returned by {@link #execute} if it has executed all commands. */
    static final int NONE = -1;

    /** The largest buffer that stays for the next run. It is small, because each partition has two and no budget counts them. */
    private static final int KEPT_BYTES = 8 << 10;

    private static final byte[] NOTHING = {};

    /**
     * Checks whether something prevents a command from being part of a run now: a transaction has locked the key of the
     * command, or a plain command waits for this key.
     */
    interface Obstacles {
        boolean areInTheWay(long keyHash, boolean write, boolean visible);
    }

    /** A key of the run. */
    private static final class Touched {
        final int keyOffset;
        final int keyLength;
        /** Whether there was an item with this key when the run began. */
        final boolean wasThere;
        /** Whether the old version of the item is saved, because a command may change the item. */
        boolean isSaved;

        Touched(CommandReader command, boolean wasThere) {
            keyOffset = command.keyOffset();
            keyLength = command.keyLength();
            this.wasThere = wasThere;
        }
    }

    private final Items items;
    private final StoreCounters counters = new StoreCounters();
    private final CommandExecutor executor;
    private final CommandReader reader = new CommandReader();
    private final ItemDraft draft = new ItemDraft();
    private final Part part = new Part();
    /** The keys of the run by their hashes, in the order in which the run first used them. */
    private final Map<Long, Touched> touched = new LinkedHashMap<>();
    /** A {@link Part} for each saved item, which would restore the item. */
    private final ByteWriter saved = ByteWriter.keeping(KEPT_BYTES);

    private final ByteWriter parts = ByteWriter.keeping(KEPT_BYTES);

    private byte[] commands = NOTHING;
    private long changedBytes;
    private long changesMaxBytes;
    private long growthBytes;

    RunExecutor(Items items) {
        this.items = items;
        executor = new CommandExecutor(items, counters);
    }

    /** See {@code PartitionStore.release}. */
    void release() {
        executor.release();
        reader.release();
        draft.release();
        part.release();
    }

    /** Adds the keys of the commands at [from, end). */
    void prefetch(byte[] buffer, int from, int end, Prefetch prefetch) {
        reader.reset(buffer, from, end - from);
        while (reader.next()) {
            prefetch.add(Hash64.hash(buffer, reader.keyOffset(), reader.keyLength()));
        }
    }

    /**
     * Executes the commands at [from, end) in order, and appends their results. If a command cannot be part of a run
     * now, nothing changes.
     *
     * @param savedMaxBytes limit for the old versions of the items that the run changes
     * @param isAlone whether this partition has all keys of the run, so that the run takes effect now
     * @return the index of the first command that cannot be part of the run, or {@link #NONE} if all were executed
     */
    int execute(
            byte[] buffer,
            int from,
            int end,
            long partitionMaxBytes,
            int itemMaxBytes,
            long savedMaxBytes,
            boolean isAlone,
            Obstacles obstacles,
            ByteWriter results) {
        expect(touched.isEmpty() && saved.length() == 0, "a run inherits no keys from the previous run");
        long usedBefore = items.usedBytes();
        commands = buffer;
        changedBytes = 0;
        changesMaxBytes = Math.min(Marks.size("bytes that a run may change", 512, CHANGES_MAX_BYTES), savedMaxBytes);
        counters.clear();
        executor.begin(partitionMaxBytes, itemMaxBytes);
        int resultsAt = results.length();
        items.deferNewExpiries(!isAlone);
        int obstacle = executeAll(from, end, obstacles, results);
        items.deferNewExpiries(false);
        if (obstacle != NONE) {
            rollBack(saved.array(), saved.length());
            forget();
            expect(items.usedBytes() <= usedBefore, "a run that is cut leaves no items");
        }
        ResultWriter.forgetHints(results.array(), resultsAt, results.length());
        return obstacle;
    }

    private int executeAll(int from, int end, Obstacles obstacles, ByteWriter results) {
        int resultsAt = results.length();
        reader.reset(commands, from, end - from);
        for (int index = 0; reader.next(); index++) {
            long hash = Hash64.hash(commands, reader.keyOffset(), reader.keyLength());
            Item item = executor.visible(reader);
            Touched key = touched.get(hash);
            if (key == null) {
                key = new Touched(reader, item != null);
                touched.put(hash, key);
            }
            // Every command except GET may change its item. For example, a FETCH may win the right to renew a stale
            // item.
            boolean write = reader.op() != Op.GET;
            if (!isKeyOf(key)
                    || obstacles.areInTheWay(hash, write, key.wasThere)
                    || !admit(item, write, results.length() - resultsAt)) {
                return index;
            }
            if (write && !key.isSaved) {
                save(item);
                key.isSaved = true;
            }
            executor.execute(reader, results);
            if (items.awaitsRoom()) {
                return index;
            }
            items.compact();
        }
        return NONE;
    }

    /** Returns whether the command is for this key, and not for another key with the same hash. */
    private boolean isKeyOf(Touched key) {
        int from = reader.keyOffset();
        int to = from + reader.keyLength();
        return Arrays.equals(commands, key.keyOffset, key.keyOffset + key.keyLength, commands, from, to);
    }

    private boolean admit(Item item, boolean write, int resultBytes) {
        if (write) {
            int oldBytes = item == null ? 0 : item.valueLength();
            changedBytes += (long) oldBytes + reader.valueLength() + Item.OVERHEAD_BYTES;
        }
        long mostBytes = resultBytes
                + (item == null
                        ? ResultWriter.fetchedBytes(reader.keyLength(), 0)
                        : WriteExecutor.resultBytes(reader, item));
        return mostBytes <= Marks.size("bytes of the results of a run", 512, RESULTS_MAX_BYTES)
                && changedBytes <= changesMaxBytes;
    }

    private void save(Item item) {
        part.begin(commands, reader.keyOffset(), reader.keyLength());
        if (item == null) {
            part.remove();
        } else {
            item.storeExactlyBy(part, item.expiresAtMillis(), item.cas());
        }
        part.writeTo(saved);
    }

    /**
     * Returns a {@link Part} for each key of the run. If the run has changed the item, the part contains the old
     * version. A key that the run has only read gets a part, too. This part locks the key until the run ends. Otherwise
     * another client could change the item, and the results of the run would no longer be true.
     */
    byte[] takeParts(StoreCounters total) {
        growthBytes = 0;
        PartReader old = new PartReader().reset(saved.array(), 0, saved.length());
        for (int from = 0; old.next(); from = old.position()) {
            Item item = items.visible(old.buffer(), old.keyOffset, old.keyLength);
            if (item != null && item.isExpiryPending() && keepsExpiry(old, item)) {
                items.setExpiryPending(item, false); // the last command has restored the old expiry
            }
            if (isUnchanged(old, item)) {
                writeSeen(old.buffer(), old.keyOffset, old.keyLength, item != null);
            } else {
                parts.putBytes(old.buffer(), from, old.position() - from);
                long oldBytes = old.has(Part.STORE) ? Item.sizeBytes(old.keyLength, old.valueLength()) : 0;
                growthBytes += Math.max(0, oldBytes - (item == null ? 0 : item.sizeBytes()));
            }
        }
        for (Touched key : touched.values()) {
            if (!key.isSaved) {
                writeSeen(commands, key.keyOffset, key.keyLength, key.wasThere);
            }
        }
        // Stored items are counted later, when the run takes effect.
        total.add(Counter.OUT_OF_MEMORY, counters.get(Counter.OUT_OF_MEMORY));
        total.add(Counter.TOO_LARGE, counters.get(Counter.TOO_LARGE));
        byte[] taken = parts.toByteArray();
        forget();
        return taken;
    }

    /** Frees the memory for the run. Suppose a run has touched values of 1 MiB: each partition would keep some MiB. */
    private void forget() {
        touched.clear();
        saved.clear();
        parts.clear();
        commands = NOTHING;
        reader.reset(NOTHING, 0, 0);
    }

    private void writeSeen(byte[] buffer, int keyOffset, int keyLength, boolean isThere) {
        part.begin(buffer, keyOffset, keyLength);
        (isThere ? part.present() : part.absent()).writeTo(parts);
    }

    /** Returns whether the item is still as it was saved. */
    private static boolean isUnchanged(PartReader old, Item item) {
        if (item == null || !old.has(Part.STORE)) {
            return item == null && !old.has(Part.STORE);
        }
        // Compare the value, too: a client may have chosen the old cas id for a new value.
        return old.newCas == item.cas()
                && keepsExpiry(old, item)
                && old.attributes == item.attributes()
                && old.clientFlags == item.clientFlags()
                && item.hasValue(old.buffer(), old.valueOffset(), old.valueLength());
    }

    private static boolean keepsExpiry(PartReader old, Item item) {
        return old.has(Part.STORE) && old.exptime == item.expiresAtMillis();
    }

    /**
     * Returns by how many bytes the items may grow if the run aborts, because their old versions may be longer.
     * {@link #takeParts} computes this number.
     */
    long growthBytes() {
        return growthBytes;
    }

    /**
     * Called when a run commits. The times to live of its new items begin now. Suppose a client uses an item that lives
     * for a second as a lock, and another partition answers after two seconds. Otherwise the lock would have expired
     * before the client knows that it has the lock.
     *
     * @param parts what {@link #takeParts} has returned
     * @param waitedMillis time since the commands were executed
     */
    void commit(byte[] parts, long waitedMillis, StoreCounters total) {
        PartReader old = new PartReader().reset(parts, 0, parts.length);
        while (old.next()) {
            Item item = old.changes() ? items.find(parts, old.keyOffset, old.keyLength) : null;
            total.countIf(item != null, Counter.ITEMS_STORED);
            if (item != null && item.isExpiryPending()) {
                items.put(draft.beginLike(item).expiresAtMillis(item.expiresAtMillis() + waitedMillis));
                items.compact();
            }
        }
    }

    /**
     * Restores the old versions of all items that a run has changed. They keep the {@link AccessHints} of the new versions.
     *
     * @param parts what {@link #takeParts} has returned
     */
    void rollBack(byte[] parts, int length) {
        PartReader old = new PartReader().reset(parts, 0, length);
        while (old.next()) {
            if (old.has(Part.STORE) && !items.isPast(old.exptime)) {
                Item present = items.find(parts, old.keyOffset, old.keyLength);
                draftOf(old, draft, items.timeMillis());
                items.put(present == null ? draft : draft.hintsOf(present));
            } else if (old.changes()) {
                items.removeKey(parts, old.keyOffset, old.keyLength);
            }
            items.compact();
        }
    }

    /**
     * Adds the old version of each item that a prepared run has changed, by its key. The old version is null if the run
     * has made the item.
     */
    static void readSaved(byte[] parts, Map<ByteBuffer, Item> saved) {
        PartReader old = new PartReader().reset(parts, 0, parts.length);
        while (old.next()) {
            if (old.changes()) {
                ByteBuffer key = ByteBuffer.wrap(parts, old.keyOffset, old.keyLength);
                saved.put(
                        key,
                        old.has(Part.STORE) ? draftOf(old, new ItemDraft(), 0).toItem() : null);
            }
        }
    }

    private static ItemDraft draftOf(PartReader old, ItemDraft draft, long accessedAtMillis) {
        return draft.begin(old.buffer(), old.keyOffset, old.keyLength, accessedAtMillis)
                .value(old.buffer(), old.valueOffset(), old.valueLength())
                .clientFlags(old.clientFlags)
                .cas(old.newCas)
                .expiresAtMillis(old.exptime)
                .attributes(old.attributes);
    }

    /**
     * Called for each prepared run when a snapshot was loaded. Snapshots do not say which expiries are pending, see
     * {@link Items#deferNewExpiries}.
     */
    void deferExpiries(byte[] parts) {
        PartReader old = new PartReader().reset(parts, 0, parts.length);
        while (old.next()) {
            Item item = old.changes() ? items.find(parts, old.keyOffset, old.keyLength) : null;
            boolean isNew = item != null && item.expiresAtMillis() != Item.NEVER && !keepsExpiry(old, item);
            if (isNew && !item.isExpiryPending()) {
                items.setExpiryPending(item, true);
            }
        }
    }
}
