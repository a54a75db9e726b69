package io.ringleader.store.execute;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.Op;
import io.ringleader.store.command.Options;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultBits;
import io.ringleader.store.execute.StoreCounters.Counter;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemDraft;
import io.ringleader.store.item.Items;

/**
 * Executes the general operations: fetch, store, remove and arithmetic. Classic commands such as add, delete and incr
 * run here, too, as general operations with few {@link Options} and a shorter result. A command that is refused changes
 * nothing, except with {@link Options#REMOVE_IF_REFUSED}. This class is not thread-safe.
 */
public final class WriteExecutor {
    private final CommandExecutor shared;
    private final Items items;
    private final StoreCounters counters;
    /**
     * Whether a result of this batch contains {@link AccessHints}. They differ between replicas, so they must not become part
     * of the replicated state.
     */
    boolean hintsReturned;

    WriteExecutor(CommandExecutor shared, Items items, StoreCounters counters) {
        this.shared = shared;
        this.items = items;
        this.counters = counters;
    }

    /**
     * Answers a fetch without the log. If the client could win the right to renew a stale item, the result is
     * NEEDS_LOG, because all replicas must remember that a client has won.
     *
     * @param item null if there is none
     * @param nowMillis the time of the partition; the item must not have expired by then
     */
    static void look(CommandReader c, Item item, long nowMillis, ByteWriter results) {
        if (item == null) {
            ResultWriter.code(results, Result.MISS);
            return;
        }
        if (c.has(Options.WIN_STALE) && item.has(ItemAttributes.STALE) && !item.has(ItemAttributes.TAKEN)) {
            ResultWriter.needsLog(results, item, item.idleSeconds(nowMillis));
        } else {
            int bits = bitsOf(item) | (returnsValue(c, item) ? ResultBits.VALUE : 0);
            ResultWriter.fetched(results, bits, item, item.ttlSeconds(nowMillis), item.idleSeconds(nowMillis));
        }
        noteAccess(c, item, nowMillis);
    }

    /** Returns an upper bound for the size of the command's result if the command finds this item. */
    public static long resultBytes(CommandReader c, Item item) {
        boolean value = switch (c.op()) {
            case Op.GET, Op.GAT, Op.LOOK -> true;
            case Op.FETCH -> returnsValue(c, item);
            default -> false;
        };
        return ResultWriter.fetchedBytes(item.keyLength(), value ? item.valueLength() : 0);
    }

    void fetch(CommandReader c, ByteWriter results) {
        Item item = shared.visible(c);
        if (item != null) {
            fetch(c, item, results);
        } else if (c.has(Options.VIVIFY)) {
            vivify(c, results);
        } else {
            ResultWriter.code(results, Result.MISS);
        }
    }

    private void fetch(CommandReader c, Item item, ByteWriter results) {
        boolean value = returnsValue(c, item);
        if (value && !shared.admitValue(ResultWriter.fetchedBytes(item.keyLength(), item.valueLength()))) {
            ResultWriter.code(results, shared.counted(Result.OUT_OF_MEMORY));
            return;
        }
        long nowMillis = items.timeMillis();
        long newExpiry = c.has(Options.TOUCH) ? items.expiryOf(c.exptime()) : item.expiresAtMillis();
        boolean won = !item.has(ItemAttributes.TAKEN)
                && ((c.has(Options.WIN_STALE) && item.has(ItemAttributes.STALE))
                        || isToBeRenewed(c, c.has(Options.RECACHE_BEFORE) ? item.expiresAtMillis() : newExpiry));
        long ttlSeconds = Item.ttlSeconds(c.has(Options.TTL_BEFORE) ? item.expiresAtMillis() : newExpiry, nowMillis);
        int bits = bitsOf(item) | (value ? ResultBits.VALUE : 0) | (won ? ResultBits.WON : 0);
        ResultWriter.fetched(results, bits, item, ttlSeconds, item.idleSeconds(nowMillis));
        hintsReturned = true;
        noteAccess(c, item, nowMillis);
        if (won || c.has(Options.TOUCH)) {
            replace(
                    item,
                    shared.draftLike(item)
                            .expiresAtMillis(newExpiry)
                            .attributes(won ? item.attributes() | ItemAttributes.TAKEN : item.attributes()));
        }
    }

    private boolean isToBeRenewed(CommandReader c, long expiresAtMillis) {
        long wantedMillis = items.expiryOf(c.recacheExptime());
        return c.has(Options.RECACHE)
                && wantedMillis != Item.NEVER
                && expiresAtMillis != Item.NEVER
                && Item.ttlSeconds(expiresAtMillis, items.timeMillis())
                        < Item.ttlSeconds(wantedMillis, items.timeMillis());
    }

    private void vivify(CommandReader c, ByteWriter results) {
        long expiresAtMillis = items.expiryOf(exptimeOfMade(c));
        if (!items.isPast(expiresAtMillis) && !shared.makeRoom(c, 0)) {
            ResultWriter.code(results, shared.counted(Result.OUT_OF_MEMORY));
            return;
        }
        ItemDraft made =
                shared.draft(c).cas(nextCas(c)).expiresAtMillis(expiresAtMillis).attributes(ItemAttributes.TAKEN);
        made.access = Item.access(items.timeMillis(), c.has(Options.UNSEEN) ? 0 : 1);
        store(c, made);
        boolean value = c.has(Options.VALUE) && !(c.has(Options.COMPARE) && made.cas == c.cas());
        int bits = ResultBits.CREATED | ResultBits.WON | (value ? ResultBits.VALUE : 0);
        ResultWriter.vivified(results, bits, made, ttlOfMade(c, made));
    }

    private static int bitsOf(Item item) {
        return (item.hitBefore() ? ResultBits.HIT_BEFORE : 0)
                | (item.has(ItemAttributes.STALE) ? ResultBits.STALE : 0)
                | (item.has(ItemAttributes.TAKEN) ? ResultBits.TAKEN : 0);
    }

    private static boolean returnsValue(CommandReader c, Item item) {
        return c.has(Options.VALUE) && !(c.has(Options.COMPARE) && item.cas() == c.cas());
    }

    private static void noteAccess(CommandReader c, Item item, long nowMillis) {
        if (!c.has(Options.UNSEEN)) {
            item.accessedAt(nowMillis);
        }
    }

    void store(CommandReader c, ByteWriter results) {
        // A SET stores its value whether there is an old item or not, so there is no need to look for the old item.
        Item old = c.op() == Op.SET ? null : shared.visible(c);
        boolean extending = c.mode() == Op.APPEND || c.mode() == Op.PREPEND;
        byte refusal = refusal(c, old, extending);
        if (refusal != 0) {
            refuse(c, refusal == Result.TOO_LARGE ? old : null, refusal, results);
            return;
        }
        boolean joins = extending && old != null;
        boolean stale = !extending && old != null && mismatches(c, old);
        long expiresAtMillis;
        if (joins || stale) {
            expiresAtMillis = old.expiresAtMillis();
        } else {
            expiresAtMillis = items.expiryOf(extending ? c.vivifyExptime() : c.exptime());
        }
        long length = c.valueLength() + (joins ? (long) old.valueLength() : 0);
        if (!items.isPast(expiresAtMillis) && !shared.makeRoom(c, length)) {
            refuse(c, old, Result.OUT_OF_MEMORY, results);
            return;
        }
        int attributes = stale ? ItemAttributes.STALE | (old.attributes() & ItemAttributes.TAKEN) : 0;
        int clientFlags = joins ? old.clientFlags() : c.clientFlags();
        ItemDraft made = shared.draft(c);
        made = joins ? made.joined(old, c, c.mode() == Op.APPEND) : made.valueOf(c);
        store(
                c,
                items.asPlainValue(made.clientFlags(clientFlags)
                        .cas(nextCas(c))
                        .expiresAtMillis(expiresAtMillis)
                        .attributes(attributes)));
        if (!Op.isGeneral(c.op())) {
            ResultWriter.code(results, Result.STORED);
            return;
        }
        int bits = (stale ? ResultBits.STALE : 0) | (old == null ? ResultBits.CREATED : 0);
        ResultWriter.changed(results, bits, made, made.ttlSeconds(items.timeMillis()));
    }

    /**
     * Refuses a store. With {@link Options#REMOVE_IF_REFUSED}, also removes the old item. But if the command compares a
     * cas id, it removes only an item with this cas id. A command that waits for evictions removes nothing.
     *
     * @param old the item to remove; null if there is no old item, or if this refusal never removes it
     */
    private void refuse(CommandReader c, Item old, byte refusal, ByteWriter results) {
        if (items.awaitsRoom()) {
            return;
        }
        if (old != null && c.has(Options.REMOVE_IF_REFUSED) && !mismatches(c, old)) {
            items.remove(old);
        } else if (c.op() == Op.SET && c.has(Options.REMOVE_IF_REFUSED)) {
            removeForSet(c, results);
        }
        ResultWriter.code(results, shared.counted(refusal));
    }

    /** An {@link Op#SET_OR_REMOVE} looks for the old item only now that it is refused. */
    private void removeForSet(CommandReader c, ByteWriter results) {
        Item old = shared.visible(c);
        if (old != null) {
            items.remove(old);
            results.putByte(Result.REMOVED);
        }
    }

    /**
     * Returns the {@link Result} that says why the value must not be stored, or 0 if it may be stored. Does not check
     * whether there is room in the partition.
     */
    private byte refusal(CommandReader c, Item old, boolean extending) {
        if (c.valueLength() > shared.itemMaxBytes()) {
            return Result.TOO_LARGE;
        }
        if (c.mode() == Op.ADD) {
            return old == null ? 0 : Result.NOT_STORED;
        }
        if (old == null) {
            return refusalOfMissing(c, extending);
        }
        if (mismatches(c, old) && !mayBecomeStale(c, old, extending)) {
            return Result.EXISTS;
        }
        boolean tooLong = extending && (long) old.valueLength() + c.valueLength() > shared.itemMaxBytes();
        if (tooLong) {
            return Result.NOT_STORED;
        }
        return 0;
    }

    private byte refusalOfMissing(CommandReader c, boolean extending) {
        if (extending) {
            return c.has(Options.VIVIFY) ? 0 : Result.NOT_STORED;
        }
        if (c.has(Options.COMPARE)) {
            return Result.NOT_FOUND;
        }
        return c.mode() == Op.REPLACE ? Result.NOT_STORED : 0;
    }

    private static boolean mismatches(CommandReader c, Item item) {
        return c.has(Options.COMPARE) && item.cas() != c.cas();
    }

    private static boolean mayBecomeStale(CommandReader c, Item old, boolean extending) {
        return c.has(Options.STALE) && !extending && Long.compareUnsigned(c.cas(), old.cas()) < 0;
    }

    byte remove(CommandReader c) {
        Item old = shared.visible(c);
        if (old == null || mismatches(c, old)) {
            return old == null ? Result.NOT_FOUND : Result.EXISTS;
        }
        boolean stale = c.has(Options.STALE);
        boolean empty = c.has(Options.EMPTY);
        if (!stale && !empty) {
            items.remove(old);
            return Result.DELETED;
        }
        long expiresAtMillis = empty || c.has(Options.TOUCH) ? items.expiryOf(c.exptime()) : old.expiresAtMillis();
        long cas = stale || c.has(Options.NEW_CAS) ? nextCas(c) : old.cas();
        // An emptied item counts as a new item, so its hints say that no client has read it.
        ItemDraft kept = empty
                ? shared.draft(c)
                : shared.draft(c).valueOf(old).clientFlags(old.clientFlags()).hintsOf(old);
        int attributes = (stale ? ItemAttributes.STALE : 0) | (empty ? 0 : old.attributes() & ItemAttributes.NO_NAME);
        replace(old, kept.cas(cas).expiresAtMillis(expiresAtMillis).attributes(attributes));
        return Result.DELETED;
    }

    void arithmetic(CommandReader c, ByteWriter results) {
        Item old = shared.visible(c);
        if (old == null) {
            makeNumber(c, results);
            return;
        }
        // As in memcached, the result for an empty value is NON_NUMERIC, even if the cas id is wrong, too.
        boolean exists = old.valueLength() > 0 && mismatches(c, old);
        byte refusal = exists ? Result.EXISTS : shared.compute(c, old);
        if (refusal != 0) {
            ResultWriter.code(results, shared.counted(refusal));
            return;
        }
        long expiresAtMillis = c.has(Options.TOUCH) ? items.expiryOf(c.exptime()) : old.expiresAtMillis();
        long shownExpiry = c.has(Options.TTL_BEFORE) ? old.expiresAtMillis() : expiresAtMillis;
        ItemDraft next = shared.numbered(c, old, nextCas(c), expiresAtMillis);
        store(c, next);
        if (!Op.isGeneral(c.op())) {
            ResultWriter.number(results, shared.computed());
            return;
        }
        long ttlSeconds = Item.ttlSeconds(shownExpiry, items.timeMillis());
        ResultWriter.counted(results, 0, next, ttlSeconds, shared.computed());
    }

    private void makeNumber(CommandReader c, ByteWriter results) {
        if (!c.has(Options.VIVIFY)) {
            ResultWriter.code(results, Result.NOT_FOUND);
            return;
        }
        ItemDraft made = shared.number(c, c.initial());
        int length = made.valueLength();
        long expiresAtMillis = items.expiryOf(exptimeOfMade(c));
        if (length > shared.itemMaxBytes()) {
            ResultWriter.code(results, shared.counted(Result.TOO_LARGE));
        } else if (!items.isPast(expiresAtMillis) && !shared.makeRoom(c, length)) {
            ResultWriter.code(results, shared.counted(Result.OUT_OF_MEMORY));
        } else {
            store(c, made.cas(nextCas(c)).expiresAtMillis(expiresAtMillis));
            ResultWriter.counted(results, ResultBits.CREATED, made, ttlOfMade(c, made), c.initial());
        }
    }

    private static long exptimeOfMade(CommandReader c) {
        return c.has(Options.TTL_BETWEEN) && c.has(Options.TTL_BEFORE) ? c.exptime() : c.vivifyExptime();
    }

    private long ttlOfMade(CommandReader c, ItemDraft made) {
        if (c.has(Options.TTL_BETWEEN)) {
            long exptime = c.has(Options.TTL_BEFORE) ? c.vivifyExptime() : c.exptime();
            long expiresAtMillis = items.expiryOf(exptime);
            return Item.ttlSeconds(expiresAtMillis, items.timeMillis());
        }
        return c.has(Options.TTL_BEFORE) ? -1 : made.ttlSeconds(items.timeMillis());
    }

    private long nextCas(CommandReader c) {
        return c.has(Options.NEW_CAS) ? c.newCas() : items.nextCas();
    }

    /** Stores the new item. If it has expired already, removes the present item with this key instead. */
    private void store(CommandReader c, ItemDraft made) {
        counters.count(Counter.ITEMS_STORED);
        if (items.isPast(made.expiresAtMillis)) {
            items.removeKey(c.buffer(), c.keyOffset(), c.keyLength());
        } else {
            items.put(made);
        }
    }

    private void replace(Item old, ItemDraft next) {
        if (items.isPast(next.expiresAtMillis)) {
            items.remove(old);
        } else {
            items.put(next);
        }
    }
}
