package io.ringleader.store.command;

/**
 * Appends commands to a batch. "Command" in store/README.md has their layout. {@link ItemCommand} writes the general
 * operations, and {@link TransactionCommands} the entries of transactions.
 *
 * <p>{@code exptime} says when an item expires, as in the memcached protocol. 0 means never. A number from 1 to 2592000
 * (30 days) means so many seconds from now, and "now" is the time stamped on the entry. A larger number is a Unix time
 * in seconds. A negative number means that the item has expired already. When the leader stamps a batch, it converts
 * Unix times to the time of the partition, see {@link CommandBatch#payload}.
 */
public final class CommandWriter {
    /** The first version of the protocol that has {@link Op#SET_OR_REMOVE}. */
    public static final int SET_OR_REMOVE_VERSION = 17;

    /** Longest key, in bytes. */
    public static final int MAX_KEY_BYTES = 250;

    public static final int LIMIT_BYTES = 1 + Integer.BYTES;

    private CommandWriter() {}

    public static void get(ByteWriter w, byte[] key, int keyOffset, int keyLength) {
        key(w, Op.GET, key, keyOffset, keyLength);
    }

    public static void look(ByteWriter w, byte[] key, int keyOffset, int keyLength) {
        key(w, Op.LOOK, key, keyOffset, keyLength);
    }

    public static void set(
            ByteWriter w,
            byte[] key,
            int keyOffset,
            int keyLength,
            int clientFlags,
            long exptime,
            byte[] value,
            int valueOffset,
            int valueLength) {
        store(w, Op.SET, key, keyOffset, keyLength, clientFlags, exptime, value, valueOffset, valueLength);
    }

    public static void cas(
            ByteWriter w,
            byte[] key,
            int keyOffset,
            int keyLength,
            int clientFlags,
            long exptime,
            long cas,
            byte[] value,
            int valueOffset,
            int valueLength) {
        key(w, Op.CAS, key, keyOffset, keyLength);
        w.putInt(clientFlags);
        w.putLong(exptime);
        w.putLong(cas);
        value(w, value, valueOffset, valueLength);
    }

    /** Appends an APPEND or a PREPEND. */
    public static void extend(
            ByteWriter w,
            byte op,
            byte[] key,
            int keyOffset,
            int keyLength,
            byte[] value,
            int valueOffset,
            int valueLength) {
        key(w, op, key, keyOffset, keyLength);
        value(w, value, valueOffset, valueLength);
    }

    public static void delete(ByteWriter w, byte[] key, int keyOffset, int keyLength) {
        key(w, Op.DELETE, key, keyOffset, keyLength);
    }

    /** Appends an {@link Op#LIMIT}. A GAT or FETCH must follow. */
    public static void limit(ByteWriter w, int valueBytes) {
        w.putByte(Op.LIMIT);
        w.putInt(valueBytes);
    }

    /** Appends a GAT or TOUCH with an exptime, an INCR or DECR with an unsigned delta, or an EVICT with a cas id. */
    public static void withNumber(ByteWriter w, byte op, byte[] key, int keyOffset, int keyLength, long number) {
        key(w, op, key, keyOffset, keyLength);
        w.putLong(number);
    }

    /**
     * Appends a RING with a new ring record. It replaces the present record only if the present
     * record has a lower version.
     *
     * @param version at least 1
     */
    public static void ring(ByteWriter w, long version, byte[] record) {
        w.putByte(Op.RING);
        w.putByte(0);
        w.putLong(version);
        w.putInt(record.length);
        w.putBytes(record, 0, record.length);
    }

    /** Appends a DIGEST that asks all replicas for a digest of their state after this entry. */
    public static void beginDigests(ByteWriter w) {
        w.putByte(Op.DIGEST);
        w.putByte(0);
        w.putLong(0);
        w.putInt(0);
    }

    public static void digest(ByteWriter w, StateDigest digest) {
        w.putByte(Op.DIGEST);
        w.putByte(0);
        w.putLong(digest.index());
        w.putInt(StateDigest.BYTES);
        w.putLong(digest.server());
        w.putLong(digest.value());
        w.putInt(digest.format());
    }

    /** Like {@link #flushAll}, for the items of these {@linkplain CachePrefixes#encode prefixes}. */
    public static void flushCache(ByteWriter w, long exptime, byte[] prefixes) {
        w.putByte(Op.FLUSH_CACHE);
        w.putByte(0);
        w.putLong(exptime);
        w.putInt(prefixes.length);
        w.putBytes(prefixes, 0, prefixes.length);
    }

    /** @param exptime when to remove all items; 0 or a negative number removes them immediately */
    public static void flushAll(ByteWriter w, long exptime) {
        w.putByte(Op.FLUSH_ALL);
        w.putByte(0);
        w.putLong(exptime);
    }

    /** Appends a SET, SET_OR_REMOVE, ADD or REPLACE. */
    public static void store(
            ByteWriter w,
            byte op,
            byte[] key,
            int keyOffset,
            int keyLength,
            int clientFlags,
            long exptime,
            byte[] value,
            int valueOffset,
            int valueLength) {
        key(w, op, key, keyOffset, keyLength);
        w.putInt(clientFlags);
        w.putLong(exptime);
        value(w, value, valueOffset, valueLength);
    }

    static void key(ByteWriter w, byte op, byte[] key, int offset, int length) {
        if (length < 1 || length > MAX_KEY_BYTES) {
            throw new IllegalArgumentException(
                    "A key has 1 to " + MAX_KEY_BYTES + " bytes, but this one has " + length + ".");
        }
        w.putByte(op);
        w.putByte(length);
        w.putBytes(key, offset, length);
    }

    private static void value(ByteWriter w, byte[] value, int offset, int length) {
        w.putInt(length);
        w.putBytes(value, offset, length);
    }
}
