package io.ringleader.store.item;

import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.command.MalformedBytesException;
import java.nio.ByteBuffer;

/**
 * An item without its value, in a list of keys. {@code backup/README.md} describes the bytes.
 *
 * @param sizeBytes how much the item counts against the memory limit
 * @param expiresAtMillis Unix time, or {@link Item#NEVER}
 */
public record KeyRecord(byte[] key, int sizeBytes, long expiresAtMillis) {
    private static final int HEADER_BYTES = 14;

    /**
     * Appends the record of the item.
     *
     * @param aheadMillis see {@link Item#expiresAtUnixMillis}
     */
    public static void write(Item item, long aheadMillis, ByteWriter out) {
        out.putByte(item.keyLength() >> 8);
        out.putByte(item.keyLength());
        out.putInt((int) item.sizeBytes());
        out.putLong(item.expiresAtUnixMillis(aheadMillis));
        out.putBytes(item.data(), item.keyOffset(), item.keyLength());
    }

    /** @throws MalformedBytesException if the buffer does not contain a whole record */
    public static KeyRecord read(ByteBuffer in) {
        if (in.remaining() < HEADER_BYTES || in.remaining() < HEADER_BYTES + in.getChar(in.position())) {
            throw new MalformedBytesException("The record of a key ends after " + in.remaining() + " bytes.");
        }
        byte[] key = new byte[in.getChar()];
        int sizeBytes = in.getInt();
        long expiresAtMillis = in.getLong();
        in.get(key);
        return new KeyRecord(key, sizeBytes, expiresAtMillis);
    }

    public boolean expires() {
        return expiresAtMillis != Item.NEVER;
    }
}
