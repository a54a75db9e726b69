package io.ringleader.store.item;

import io.ringleader.invariant.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Keeps the last dropped pages of a partition for its next pages. Otherwise the garbage collector would pause the node to
 * copy each new page, and a full cache would fill its heap with dropped pages. This class is not thread-safe.
 */
final class SparePages {
    /** A full partition drops and adds pages almost in turn, so more pages would rarely help. */
    static final int MAX_PAGES = 2;
    /** Tests and the simulator fill a page with this byte as soon as it may be reused, so a late reader gets wrong data. */
    private static final byte POISON = 0x5a;

    /** The oldest page is first. */
    private final List<byte[]> pages = new ArrayList<>();
    /** How many of the first pages nobody reads. Suppose a command has removed an item: it may still read the item. */
    private int unread;

    private long bytes;

    /** No capture may have the page. */
    void add(byte[] page) {
        pages.add(page);
        bytes += page.length;
    }

    /** Called when no command reads a removed item any more. */
    void onCommandEnded() {
        for (; unread < pages.size(); unread++) {
            if (Invariant.isAudited()) {
                Arrays.fill(pages.get(unread), POISON);
            }
        }
    }

    /** Returns an array with undefined bytes. */
    byte[] take(int length) {
        for (int i = 0; i < unread; i++) {
            if (pages.get(i).length == length) {
                return remove(i);
            }
        }
        return new byte[length];
    }

    /** Leaves the oldest pages to the garbage collector, until the rest fits. */
    void trim(long maxBytes) {
        while (pages.size() > MAX_PAGES || bytes > maxBytes) {
            remove(0);
        }
    }

    long bytes() {
        return bytes;
    }

    private byte[] remove(int index) {
        byte[] page = pages.remove(index);
        unread -= index < unread ? 1 : 0;
        bytes -= page.length;
        return page;
    }
}
