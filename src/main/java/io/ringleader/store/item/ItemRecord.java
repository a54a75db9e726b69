package io.ringleader.store.item;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.MalformedBytesException;
import io.ringleader.store.command.Part;
import java.nio.ByteBuffer;

/**
 * An item in a backup. A backup does not contain the cas ids of items, and does not say whether a client has won the
 * right to renew an item. The format of a backup does not depend on the format of the store. {@code docs/formats.md}
 * describes the bytes.
 *
 * @param flags the client's flags
 * @param expiresAtMillis Unix time, or {@link #NEVER}
 * @param stale whether the value is out of date and should be renewed
 * @param isName whether the item may be the name of a transaction, see {@link Item#isName}
 */
public record ItemRecord(byte[] key, int flags, long expiresAtMillis, boolean stale, byte[] value, boolean isName) {
    public static final long NEVER = Item.NEVER;

    private static final int HEADER_BYTES = 19;
    private static final int STALE = 1;
    private static final int NO_NAME = 2;

    /** Creates an item that is no name of a transaction. */
    public ItemRecord(byte[] key, int flags, long expiresAtMillis, boolean stale, byte[] value) {
        this(key, flags, expiresAtMillis, stale, value, false);
    }

    /** Returns the size with which the item counts against the memory limit. */
    public long sizeBytes() {
        return Item.sizeBytes(key.length, value.length);
    }

    /** Returns how much heap a store needs for the item at least: its cell and its slot in the hash table. */
    public long leastHeapBytes() {
        return ItemPages.mostBytesOf(ItemPages.cellBytes(Item.HEADER_BYTES + key.length + value.length)) + Long.BYTES;
    }

    /**
     * Appends the item.
     *
     * @param aheadMillis see {@link Item#expiresAtUnixMillis}
     */
    public static void write(Item item, long aheadMillis, ByteWriter out) {
        out.putByte(item.keyLength() >> 8);
        out.putByte(item.keyLength());
        out.putInt(item.clientFlags());
        out.putLong(item.expiresAtUnixMillis(aheadMillis));
        out.putByte((item.has(ItemAttributes.STALE) ? STALE : 0) | (item.has(ItemAttributes.NO_NAME) ? NO_NAME : 0));
        out.putInt(item.valueLength());
        out.putBytes(item.data(), item.keyOffset(), item.keyLength());
        item.writeValueTo(out);
    }

    /** @throws MalformedBytesException if the buffer does not contain a whole record */
    public static ItemRecord read(ByteBuffer in) {
        if (in.remaining() < HEADER_BYTES) {
            throw new MalformedBytesException("An item has " + in.remaining() + " bytes, too few for its header.");
        }
        int keyLength = in.getShort() & 0xffff;
        int flags = in.getInt();
        long expiresAtMillis = in.getLong();
        int attributes = in.get();
        int valueLength = in.getInt();
        if (valueLength < 0 || in.remaining() < (long) keyLength + valueLength) {
            throw new MalformedBytesException("An item announces " + keyLength + " + " + valueLength
                    + " bytes, and there are " + in.remaining() + ".");
        }
        byte[] key = new byte[keyLength];
        byte[] value = new byte[valueLength];
        in.get(key).get(value);
        boolean isName = attributes == 0 && flags == 0 && Part.isDone(value, 0, valueLength);
        return new ItemRecord(key, flags, expiresAtMillis, (attributes & STALE) != 0, value, isName);
    }
}
