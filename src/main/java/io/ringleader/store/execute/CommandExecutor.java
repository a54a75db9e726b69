package io.ringleader.store.execute;

import static io.ringleader.invariant.Invariant.expect;
import static io.ringleader.invariant.Invariant.require;

import io.ringleader.store.command.BatchReader;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Result;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemDraft;
import io.ringleader.store.item.Items;
import java.util.Arrays;

/**
 * Executes commands on the items of a partition and writes their results, with memcached's semantics. A refused command
 * changes nothing, except with {@link Options#REMOVE_IF_REFUSED}. This class is not thread-safe.
 */
public final class CommandExecutor {
    /**
     * Limit for the total size of the values in the results of a batch that goes through the log. The partition
     * remembers these values in case the batch is repeated. A command whose value would exceed this limit returns
     * OUT_OF_MEMORY. The first value of a batch is always returned.
     */
    public static final long MAX_BATCH_VALUE_BYTES = 32L << 20;

    private final Items items;
    private final StoreCounters counters;
    private final NumericText numeric = new NumericText();
    private long partitionMaxBytes;
    private int itemMaxBytes;
    /** Total size of the values in the results of the current batch so far. */
    private long valueBytes;

    /** The number that the last {@link #compute} computed. */
    private long computed;

    private final WriteExecutor general;
    private final ItemDraft draft = new ItemDraft();

    public CommandExecutor(Items items, StoreCounters counters) {
        this.items = items;
        this.counters = counters;
        general = new WriteExecutor(this, items, counters);
    }

    /** See {@code PartitionStore.release}. */
    public void release() {
        draft.release();
    }

    /** Called before the first command of a batch, with the limits that the leader has stamped on the batch. */
    public void begin(long newPartitionMaxBytes, int newItemMaxBytes) {
        partitionMaxBytes = newPartitionMaxBytes;
        itemMaxBytes = newItemMaxBytes;
        valueBytes = 0;
        general.hintsReturned = false;
    }

    public void begin(BatchReader batch) {
        items.begin(batch.mostFreeBytes(), batch.rules());
        begin(batch.partitionMaxBytes(), batch.itemMaxBytes());
    }

    int itemMaxBytes() {
        return itemMaxBytes;
    }

    /**
     * Returns whether a result of this batch contains {@link AccessHints}. AccessHints differ between replicas, so they must be
     * removed from the results that the partition remembers.
     */
    boolean hintsReturned() {
        return general.hintsReturned;
    }

    /** Returns the results of this batch as all replicas remember them, without {@link #hintsReturned hints}. */
    public byte[] copyResults(ByteWriter results, int resultsAt) {
        byte[] copy = Arrays.copyOfRange(results.array(), resultsAt, results.length());
        if (hintsReturned()) {
            ResultWriter.forgetHints(copy, 0, copy.length);
        }
        return copy;
    }

    /** Executes a plain command. Returns false if it must wait for evictions; then it has no effect and no result. */
    public boolean executeIfRoom(CommandReader c, ByteWriter results) {
        int resultAt = results.length();
        execute(c, results);
        if (items.awaitsRoom()) {
            results.truncate(resultAt);
            return false;
        }
        items.compact();
        return true;
    }

    /** Returns about how much free memory the command that has found no room and all later commands of its batch need. */
    public long takeLackingBytes(BatchReader batch, int answered) {
        long laterCommands = batch.commandCount() - answered - 1L;
        return items.takeAwaitedBytes() + batch.unreadBytes() + laterCommands * Item.OVERHEAD_BYTES;
    }

    /**
     * Executes the command at which the reader {@code c} is placed, and appends its result. If {@link Items#awaitsRoom}
     * is true afterwards, the command has changed nothing, and the caller must discard its result.
     */
    public void execute(CommandReader c, ByteWriter results) {
        if (isOverLimit(c)) {
            ResultWriter.code(results, Result.OVER_LIMIT);
            return;
        }
        long usedBefore = items.usedBytes();
        long casBefore = items.lastCas();
        switch (c.op()) {
            case Op.GET, Op.GAT -> get(c, results);
            case Op.SET, Op.ADD, Op.REPLACE, Op.CAS, Op.APPEND, Op.PREPEND, Op.STORE -> general.store(c, results);
            case Op.DELETE, Op.REMOVE -> ResultWriter.code(results, general.remove(c));
            case Op.INCR, Op.DECR, Op.ARITHMETIC -> general.arithmetic(c, results);
            case Op.TOUCH -> ResultWriter.code(results, touch(c));
            case Op.FLUSH_ALL, Op.FLUSH_CACHE -> {
                items.flush(c.exptime(), c.op() == Op.FLUSH_CACHE ? c.prefixes() : null);
                ResultWriter.code(results, Result.OK);
            }
            case Op.FETCH -> general.fetch(c, results);
            case Op.LOOK -> look(c, results);
            default -> throw new IllegalStateException("There is no execution for " + Op.name(c.op()) + ".");
        }
        boolean hasGrown = items.usedBytes() > usedBefore;
        expect(
                !hasGrown || items.usedBytes() + items.reservedBytes() <= partitionMaxBytes,
                "items grow only into free room");
        expect(!items.awaitsRoom() || (!hasGrown && items.lastCas() == casBefore), "a waiting command has no effect");
    }

    /** Appends the result of a read that does not go through the log. The item is null if the key is missing. */
    public void read(CommandReader c, Item item, long readMillis, ByteWriter results) {
        long nowMillis = Math.max(readMillis, items.timeMillis());
        require(item == null || item.isVisibleAt(nowMillis), "a read returns no expired item");
        require(item == null || !items.isFlushDueAt(nowMillis), "a read returns no item after its flush is due");
        if (item != null && c.op() != Op.LOOK && !c.has(Options.UNSEEN)) {
            items.cached.onRead(item, nowMillis);
        }
        if (c.op() == Op.FETCH) {
            WriteExecutor.look(c, item, nowMillis, results);
        } else if (item == null) {
            ResultWriter.code(results, Result.MISS);
        } else if (c.op() == Op.LOOK) {
            ResultWriter.looked(results, item);
        } else {
            item.accessedAt(nowMillis);
            write(item, results);
        }
    }

    private boolean isOverLimit(CommandReader c) {
        Item item = c.valueLimit() == Integer.MAX_VALUE ? null : visible(c);
        return item != null && item.valueLength() > c.valueLimit();
    }

    private void get(CommandReader c, ByteWriter results) {
        Item item = visible(c);
        if (item == null) {
            ResultWriter.code(results, Result.MISS);
        } else if (answer(item, results)) {
            item.accessedAt(items.timeMillis());
            if (c.op() == Op.GAT) {
                expire(item, c.exptime());
            }
        }
    }

    private void look(CommandReader c, ByteWriter results) {
        Item item = visible(c);
        if (item == null) {
            ResultWriter.code(results, Result.MISS);
        } else if (admitValue(ResultWriter.fetchedBytes(item.keyLength(), item.valueLength()))) {
            ResultWriter.looked(results, item);
        } else {
            ResultWriter.code(results, counted(Result.OUT_OF_MEMORY));
        }
    }

    /**
     * Appends the item with its value and returns true. If the results of this batch have no room for the value (see
     * {@link #admitValue}), appends OUT_OF_MEMORY instead and returns false.
     */
    private boolean answer(Item item, ByteWriter results) {
        if (!admitValue(ResultWriter.valueBytes(item.keyLength(), item.valueLength()))) {
            ResultWriter.code(results, counted(Result.OUT_OF_MEMORY));
            return false;
        }
        write(item, results);
        return true;
    }

    /**
     * Returns whether the results of this batch have room for another value of this size. If so, adds the size to the
     * total size of the values, which is limited by {@link #MAX_BATCH_VALUE_BYTES}.
     */
    boolean admitValue(long bytes) {
        if (valueBytes > 0 && valueBytes + bytes > MAX_BATCH_VALUE_BYTES) {
            return false;
        }
        valueBytes += bytes;
        return true;
    }

    static void write(Item item, ByteWriter results) {
        ResultWriter.value(results, item);
    }

    private byte touch(CommandReader c) {
        Item item = visible(c);
        if (item == null) {
            return Result.NOT_FOUND;
        }
        // A touch counts as an access, as in memcached.
        item.accessedAt(items.timeMillis());
        expire(item, c.exptime());
        return Result.TOUCHED;
    }

    /**
     * Computes the new number for an incr, a decr or arithmetic. Returns 0 if the number can be stored, otherwise the
     * {@link Result} that says why not.
     */
    byte compute(CommandReader c, Item old) {
        if (!numeric.parse(old)) {
            return Result.NON_NUMERIC;
        }
        boolean subtract = c.has(Options.SUBTRACT);
        computed = subtract ? decremented(numeric.number(), c.delta()) : numeric.number() + c.delta();
        int length = Math.max(numeric.format(computed), old.valueLength());
        if (length > old.valueLength() && length > itemMaxBytes) {
            return Result.TOO_LARGE;
        }
        return makeRoom(c, length) ? 0 : Result.OUT_OF_MEMORY;
    }

    long computed() {
        return computed;
    }

    /**
     * Begins a draft of the item in which the computed number replaces the old number. If the new number is shorter
     * than the old value, spaces follow it, so that the length of the value stays the same.
     */
    ItemDraft numbered(CommandReader c, Item old, long cas, long expiresAtMillis) {
        ItemDraft next = number(c, computed)
                .padTo(old.valueLength())
                .clientFlags(old.clientFlags())
                .cas(cas)
                .expiresAtMillis(expiresAtMillis)
                .attributes(old.attributes());
        // If the new number is not longer than the old text, memcached writes it into the same item, which keeps its
        // hints about earlier accesses. Otherwise memcached makes a new item. No client has read the new item yet, so
        // it does not get the old hints.
        return next.valueLength() > old.valueLength() ? next : next.hintsOf(old);
    }

    /** Begins a draft whose value consists of the digits of this number. */
    ItemDraft number(CommandReader c, long number) {
        int digits = numeric.format(number);
        return draft(c).value(numeric.digits(), NumericText.MAX_DIGITS - digits, digits);
    }

    private static long decremented(long number, long delta) {
        return Long.compareUnsigned(delta, number) > 0 ? 0 : number - delta;
    }

    /** Begins a draft with the command's key. The previous draft can no longer be used. */
    ItemDraft draft(CommandReader c) {
        return draft.begin(c, items.timeMillis());
    }

    /** Begins a draft that is a copy of the item. The previous draft can no longer be used. */
    ItemDraft draftLike(Item item) {
        return draft.beginLike(item);
    }

    private void expire(Item item, long exptime) {
        long expiresAtMillis = items.expiryOf(exptime);
        if (items.isPast(expiresAtMillis)) {
            items.remove(item);
        } else {
            items.put(draftLike(item).expiresAtMillis(expiresAtMillis));
        }
    }

    public Item visible(CommandReader c) {
        return items.visible(c.buffer(), c.keyOffset(), c.keyLength());
    }

    boolean makeRoom(CommandReader c, long valueLength) {
        return items.makeRoom(c.buffer(), c.keyOffset(), c.keyLength(), valueLength, partitionMaxBytes);
    }

    byte counted(byte result) {
        if (result == Result.OUT_OF_MEMORY) {
            counters.countIf(!items.awaitsRoom(), Counter.OUT_OF_MEMORY);
        } else if (result == Result.TOO_LARGE) {
            counters.count(Counter.TOO_LARGE);
        }
        return result;
    }
}
