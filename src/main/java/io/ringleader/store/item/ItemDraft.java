package io.ringleader.store.item;

import io.ringleader.store.command.CommandReader;
import io.ringleader.store.command.Hash64;
import io.ringleader.store.command.ItemAttributes;
import io.ringleader.store.command.LargeValue;
import io.ringleader.store.command.Part;
import java.util.Arrays;

/**
 * Collects the content of an item until {@link Items#put} writes it into the item's cell. The store uses the same draft
 * again for the next item, so a write allocates nothing. This class is not thread-safe.
 */
public final class ItemDraft {
    public int keyLength;
    public int clientFlags;
    public long cas;
    public long expiresAtMillis;
    int attributes;
    /** See {@link Item#access(long, int)}. */
    public int access;

    int accessedAtSeconds;
    /** {@link Items#put} sets this field, see {@link Item#isExpiryPending}. */
    boolean isExpiryPending;

    private byte[] key;
    private int keyOffset;
    /** The first part of the value. */
    private final Source first = new Source();
    /** The second part of the value; usually empty. */
    private final Source second = new Source();
    /** How many spaces follow the two parts of the value. */
    private int spaces;

    /** Bytes of an array, or the first bytes of a large value. */
    private static final class Source {
        private byte[] bytes;
        private int offset;
        private int length;
        private LargeValue large;

        void set(byte[] newBytes, int newOffset, int newLength) {
            bytes = newBytes;
            offset = newOffset;
            length = newLength;
            large = null;
        }

        void setToValueOf(Item item) {
            set(item.data(), item.valueOffset(), item.valueLength());
            large = item.large();
        }

        void copyTo(byte[] page, int at) {
            if (large != null) {
                large.copyTo(page, at);
            } else if (length > 0 && (bytes != page || offset != at)) {
                System.arraycopy(bytes, offset, page, at, length);
            }
        }

        /** Does nothing if the bytes are already there, for example if a touch keeps a value of 1 MiB. */
        void copyTo(LargeValue target, int at) {
            if (large == null) {
                target.write(at, bytes, offset, length);
            } else if (large != target || at != 0) {
                large.copyTo(target, at, length);
            }
        }
    }

    /**
     * Begins an item that never expires and has an empty value.
     *
     * @param timeMillis the time of the partition. The item takes it as the time of its last access
     */
    public ItemDraft begin(byte[] newKey, int newKeyOffset, int newKeyLength, long timeMillis) {
        key = newKey;
        keyOffset = newKeyOffset;
        keyLength = newKeyLength;
        clientFlags = 0;
        cas = 0;
        expiresAtMillis = Item.NEVER;
        attributes = 0;
        access = Item.access(timeMillis, 0);
        accessedAtSeconds = Item.seconds(timeMillis);
        return value(null, 0, 0);
    }

    /** Drops the references to the arrays of the key and the value. */
    public void release() {
        key = null;
        value(null, 0, 0);
    }

    public ItemDraft begin(CommandReader c, long timeMillis) {
        return begin(c.buffer(), c.keyOffset(), c.keyLength(), timeMillis);
    }

    /** Begins with a copy of the item. */
    public ItemDraft beginLike(Item item) {
        key = item.data();
        keyOffset = item.keyOffset();
        keyLength = item.keyLength();
        clientFlags = item.clientFlags();
        cas = item.cas();
        expiresAtMillis = item.expiresAtMillis();
        attributes = item.attributes();
        return valueOf(item).hintsOf(item);
    }

    public ItemDraft clientFlags(int newClientFlags) {
        clientFlags = newClientFlags;
        return this;
    }

    public ItemDraft cas(long newCas) {
        cas = newCas;
        return this;
    }

    public ItemDraft expiresAtMillis(long newExpiresAtMillis) {
        expiresAtMillis = newExpiresAtMillis;
        return this;
    }

    public ItemDraft attributes(int newAttributes) {
        attributes = newAttributes;
        return this;
    }

    /** Copies the {@code AccessHints} of the item that this draft replaces. */
    public ItemDraft hintsOf(Item item) {
        access = item.access();
        accessedAtSeconds = item.accessedAtSeconds();
        return this;
    }

    public ItemDraft value(byte[] bytes, int offset, int length) {
        first.set(bytes, offset, length);
        second.set(null, 0, 0);
        spaces = 0;
        return this;
    }

    public ItemDraft valueOf(CommandReader c) {
        return value(c.buffer(), c.valueOffset(), c.valueLength());
    }

    /** Copies the value of the item that this draft replaces. */
    public ItemDraft valueOf(Item old) {
        value(null, 0, 0);
        first.setToValueOf(old);
        return this;
    }

    /**
     * Joins the value of the replaced item and the value of the command.
     *
     * @param append whether the command's value comes last
     */
    public ItemDraft joined(Item old, CommandReader c, boolean append) {
        value(null, 0, 0);
        (append ? first : second).setToValueOf(old);
        (append ? second : first).set(c.buffer(), c.valueOffset(), c.valueLength());
        return this;
    }

    /** Adds spaces until the value has this length. */
    public ItemDraft padTo(int valueLength) {
        spaces += Math.max(0, valueLength - valueLength());
        return this;
    }

    public int valueLength() {
        return first.length + second.length + spaces;
    }

    /** Returns whether the draft has exactly this value, as after a touch. */
    boolean keeps(LargeValue value) {
        return value != null && first.large == value && valueLength() == value.length();
    }

    /** Returns an item outside the store. */
    public Item toItem() {
        byte[] cell = new byte[cellBytes()];
        writeTo(cell, 0, null);
        return new Item(cell, 0, null);
    }

    /** Returns whether the value is that of a transaction's name. */
    boolean isDone() {
        if (valueLength() != Part.DONE.length) {
            return false;
        }
        byte[] value = new byte[Part.DONE.length];
        first.copyTo(value, 0);
        second.copyTo(value, first.length);
        return Part.isDone(value, 0, value.length);
    }

    /** See {@link Item#isName}. */
    boolean isName() {
        return isDone() && (attributes & ItemAttributes.NO_NAME) == 0;
    }

    /** Seconds until the item expires, rounded up and never negative; -1 if it never expires. */
    public long ttlSeconds(long timeMillis) {
        return Item.ttlSeconds(expiresAtMillis, timeMillis);
    }

    public int cellBytes() {
        return ItemPages.cellBytes(Item.HEADER_BYTES + keyLength + valueLength());
    }

    public long hash() {
        return Hash64.hash(key, keyOffset, keyLength);
    }

    public byte[] key() {
        return key;
    }

    public int keyOffset() {
        return keyOffset;
    }

    /**
     * Writes the item into a cell. This may be the cell of the replaced item, whose value this draft may contain.
     *
     * @param large receives the value; null if the cell receives it
     */
    public void writeTo(byte[] page, int at, LargeValue large) {
        Item.writeHeader(page, at, this);
        System.arraycopy(key, keyOffset, page, at + Item.HEADER_BYTES, keyLength);
        // Suppose a prepend writes into the old item: the old value must move before the first part overwrites it.
        if (large != null) {
            second.copyTo(large, first.length);
            first.copyTo(large, 0);
            large.fillFrom(first.length + second.length, (byte) ' ');
            return;
        }
        int valueAt = at + Item.HEADER_BYTES + keyLength;
        int secondAt = valueAt + first.length;
        second.copyTo(page, secondAt);
        first.copyTo(page, valueAt);
        int end = secondAt + second.length;
        Arrays.fill(page, end, end + spaces, (byte) ' ');
    }
}
