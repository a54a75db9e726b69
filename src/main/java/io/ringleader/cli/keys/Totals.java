package io.ringleader.cli.keys;

import io.ringleader.store.item.KeyRecord;
import java.util.Locale;

/**
 * The sums over some items.
 *
 * @param bytes how much the items count against the memory limit of a node that has all of them
 */
record Totals(long items, long bytes, long neverExpire) {
    static final Totals NONE = new Totals(0, 0, 0);

    Totals plus(KeyRecord item) {
        return new Totals(items + 1, bytes + item.sizeBytes(), neverExpire + (item.expires() ? 0 : 1));
    }

    Totals minus(Totals part) {
        return new Totals(items - part.items, bytes - part.bytes, neverExpire - part.neverExpire);
    }

    /** For example: 12 keys (3,400 bytes, 2 without expiry). */
    String describe() {
        return String.format(
                Locale.ROOT,
                "%,d %s (%,d bytes, %,d without expiry)",
                items,
                items == 1 ? "key" : "keys",
                bytes,
                neverExpire);
    }
}
