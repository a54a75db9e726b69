package io.ringleader.node.admin;

import io.ringleader.memcached.UrlKeys;
import io.ringleader.store.command.ByteWriter;
import io.ringleader.store.item.Item;
import java.nio.charset.StandardCharsets;

/** Writes lines about items, in the formats of memcached's {@code lru_crawler metadump} and {@code stats cachedump}. */
final class ItemLines {
    private static final long MILLIS_PER_SECOND = 1000;

    private ItemLines() {}

    /**
     * Writes the line of {@code lru_crawler metadump} for one item. The line ends in a space and a newline. In
     * memcached, the fields {@code la} and {@code fetch} describe the accesses to the item. Here, a replica does not
     * know all accesses. So {@code la} is always 0, and {@code fetch} is always {@code no}.
     */
    static boolean metadump(Item item, long expiresAtMillis, ByteWriter out) {
        text("key=", out);
        UrlKeys.write(item.data(), item.keyOffset(), item.valueOffset(), out);
        long exp = expiresAtMillis == Item.NEVER ? -1 : expiresAtMillis / MILLIS_PER_SECOND;
        text(
                " exp=" + exp + " la=0 cas=" + Long.toUnsignedString(item.cas()) + " fetch=no cls=1 size="
                        + item.sizeBytes() + " flags=" + Integer.toUnsignedString(item.clientFlags()) + " \n",
                out);
        return true;
    }

    /**
     * Writes the line of {@code stats cachedump} for one item: the key, the length of the value, and when the item
     * expires (0 is never). If the key contains blanks or control characters, this method writes nothing and returns
     * false, because a client could not parse the line.
     */
    static boolean cachedump(Item item, long expiresAtMillis, ByteWriter out) {
        for (int i = item.keyOffset(); i < item.valueOffset(); i++) {
            int b = item.data()[i] & 0xff;
            if (b <= ' ' || b == 0x7f) {
                return false;
            }
        }
        long expiresAtSeconds = expiresAtMillis == Item.NEVER ? 0 : expiresAtMillis / MILLIS_PER_SECOND;
        text("ITEM ", out);
        out.putBytes(item.data(), item.keyOffset(), item.keyLength());
        text(" [" + item.valueLength() + " b; " + expiresAtSeconds + " s]\r\n", out);
        return true;
    }

    static void text(String text, ByteWriter out) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        out.putBytes(bytes, 0, bytes.length);
    }
}
