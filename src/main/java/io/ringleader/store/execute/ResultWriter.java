package io.ringleader.store.execute;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.CommandWriter;
import io.ringleader.store.command.Result;
import io.ringleader.store.command.ResultBits;
import io.ringleader.store.command.ResultReader;
import io.ringleader.store.item.Item;
import io.ringleader.store.item.ItemDraft;

/** Appends results, in the order of their commands. "Results" in store/README.md has their layout. */
public final class ResultWriter {
    private static final int VALUE_FIXED_BYTES = 1 + 1 + Integer.BYTES + Long.BYTES + Integer.BYTES;

    static final int ITEM_FIXED_BYTES =
            1 + 1 + 1 + Integer.BYTES + Long.BYTES + Long.BYTES + Integer.BYTES + Integer.BYTES;

    private static final byte[] NO_BYTES = {};
    private static final AccessHints NO_HINTS = new AccessHints(false, 0);

    private ResultWriter() {}

    /** Appends a result that consists only of a code. */
    public static void code(ByteWriter w, byte code) {
        if (!Result.isKnown(code) || hasMore(code)) {
            throw new IllegalArgumentException(Result.name(code) + " is not a result that is only a code.");
        }
        w.putByte(code);
    }

    private static boolean hasMore(byte code) {
        return switch (code) {
            case Result.VALUE, Result.NUMBER, Result.ITEM, Result.NEEDS_LOG, Result.VOTE, Result.LOOKED, Result.RAN ->
                true;
            default -> false;
        };
    }

    public static void vote(ByteWriter w, byte vote, int part) {
        w.putByte(Result.VOTE);
        w.putByte(vote);
        w.putInt(part);
    }

    /**
     * Begins a {@link Result#RAN}. The caller then appends the results of the commands, and passes the returned number
     * to {@link #endRun}.
     */
    public static int beginRun(ByteWriter w) {
        w.putByte(Result.RAN);
        w.putInt(0);
        return w.length();
    }

    public static void endRun(ByteWriter w, int resultsAt) {
        ByteWriter.setInt(w.array(), resultsAt - Integer.BYTES, w.length() - resultsAt);
    }

    /** Appends the result of a LOOK that found an item. */
    static void looked(ByteWriter w, Item item) {
        w.putByte(Result.LOOKED);
        w.putByte(item.keyLength());
        w.putBytes(item.data(), item.keyOffset(), item.keyLength());
        w.putInt(item.clientFlags());
        w.putLong(item.cas());
        w.putLong(item.expiresAtMillis());
        w.putByte(item.attributes());
        w.putInt(item.valueLength());
        item.writeValueTo(w);
    }

    /** @param number unsigned */
    public static void number(ByteWriter w, long number) {
        w.putByte(Result.NUMBER);
        w.putLong(number);
    }

    public static void value(
            ByteWriter w,
            byte[] key,
            int keyOffset,
            int keyLength,
            int clientFlags,
            long cas,
            byte[] value,
            int valueOffset,
            int valueLength) {
        beginValue(w, key, keyOffset, keyLength, clientFlags, cas);
        w.putInt(valueLength);
        w.putBytes(value, valueOffset, valueLength);
    }

    static void value(ByteWriter w, Item item) {
        beginValue(w, item.data(), item.keyOffset(), item.keyLength(), item.clientFlags(), item.cas());
        w.putInt(item.valueLength());
        item.writeValueTo(w);
    }

    private static void beginValue(ByteWriter w, byte[] key, int keyOffset, int keyLength, int clientFlags, long cas) {
        if (keyLength < 1 || keyLength > CommandWriter.MAX_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "A key has 1 to " + CommandWriter.MAX_KEY_BYTES + " bytes, but this one has " + keyLength + ".");
        }
        w.putByte(Result.VALUE);
        w.putByte(keyLength);
        w.putBytes(key, keyOffset, keyLength);
        w.putInt(clientFlags);
        w.putLong(cas);
    }

    /**
     * Appends a NEEDS_LOG with the {@link AccessHints} of the item. It says that the fetch must be repeated through the log.
     */
    static void needsLog(ByteWriter w, Item item, int idleSeconds) {
        w.putByte(Result.NEEDS_LOG);
        w.putByte(item.hitBefore() ? ResultBits.HIT_BEFORE : 0);
        w.putByte(item.keyLength());
        w.putBytes(item.data(), item.keyOffset(), item.keyLength());
        w.putInt(idleSeconds);
    }

    /** Appends the result of a fetch. The result contains the value if the bits include {@link ResultBits#VALUE}. */
    static void fetched(ByteWriter w, int bits, Item item, long ttlSeconds, int idleSeconds) {
        key(w, bits, item.data(), item.keyOffset(), item.keyLength());
        rest(w, item.clientFlags(), item.cas(), ttlSeconds, item.valueLength(), idleSeconds);
        if ((bits & ResultBits.VALUE) != 0) {
            w.putInt(item.valueLength());
            item.writeValueTo(w);
        }
    }

    /** Appends the result of a fetch that has created an empty item. */
    static void vivified(ByteWriter w, int bits, ItemDraft made, long ttlSeconds) {
        key(w, bits, made.key(), made.keyOffset(), made.keyLength);
        rest(w, made.clientFlags, made.cas, ttlSeconds, 0, 0);
        if ((bits & ResultBits.VALUE) != 0) {
            w.putInt(0);
        }
    }

    /** Appends the result of a change. */
    static void changed(ByteWriter w, int bits, ItemDraft made, long ttlSeconds) {
        key(w, bits, NO_BYTES, 0, 0);
        rest(w, made.clientFlags, made.cas, ttlSeconds, made.valueLength(), 0);
    }

    /** Appends the result of a successful store, without details of the item. */
    public static void stored(ByteWriter w) {
        key(w, 0, NO_BYTES, 0, 0);
        rest(w, 0, 0, -1, 0, 0);
    }

    /** Appends the result of arithmetic. */
    static void counted(ByteWriter w, int bits, ItemDraft made, long ttlSeconds, long number) {
        changed(w, bits | ResultBits.NUMBER, made, ttlSeconds);
        w.putLong(number);
    }

    private static void key(ByteWriter w, int bits, byte[] bytes, int offset, int length) {
        w.putByte(Result.ITEM);
        w.putByte(bits);
        w.putByte(length);
        w.putBytes(bytes, offset, length);
    }

    private static void rest(
            ByteWriter w, int clientFlags, long cas, long ttlSeconds, int valueLength, int idleSeconds) {
        w.putInt(clientFlags);
        w.putLong(cas);
        w.putLong(ttlSeconds);
        w.putInt(valueLength);
        w.putInt(idleSeconds);
    }

    /**
     * Removes the {@link AccessHints} from the results in the bytes [from, end). These results become part of the replicated
     * state, but hints differ between replicas.
     */
    public static void forgetHints(byte[] results, int from, int end) {
        ResultReader reader = new ResultReader().reset(results, from, end - from);
        int at = from;
        while (reader.next()) {
            if (reader.code() == Result.ITEM) {
                NO_HINTS.put(results, at, reader.keyLength());
            }
            at = reader.position();
        }
    }

    /** Returns the size of the result of a fetch that contains the value. */
    public static long fetchedBytes(int keyLength, int valueLength) {
        return (long) ITEM_FIXED_BYTES + keyLength + Integer.BYTES + valueLength;
    }

    /** Returns the size of a VALUE. */
    public static long valueBytes(int keyLength, int valueLength) {
        return (long) VALUE_FIXED_BYTES + keyLength + valueLength;
    }
}
