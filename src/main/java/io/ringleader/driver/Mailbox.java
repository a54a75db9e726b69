package io.ringleader.driver;

import java.util.ArrayList;
import java.util.List;

/** A queue between threads with a limit in bytes. One thread takes all items at once. */
final class Mailbox<T> {
    private static final int ITEM_OVERHEAD_BYTES = 128;

    private final long maxBytes;
    private List<T> items = new ArrayList<>();
    private long bytes;

    Mailbox(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    synchronized boolean isFull() {
        return bytes >= maxBytes;
    }

    /** Returns false if the mailbox is full. Never waits. */
    synchronized boolean offer(T item, long itemBytes) {
        if (isFull()) {
            return false;
        }
        add(item, itemBytes);
        return true;
    }

    /** Adds the item even if the mailbox is full. The caller limits such items. */
    synchronized void add(T item, long itemBytes) {
        items.add(item);
        bytes += itemBytes + ITEM_OVERHEAD_BYTES;
        notifyAll();
    }

    /** Returns all items. If there are none, first waits for an item, at most for the given time. */
    synchronized List<T> takeAll(long millis) {
        if (items.isEmpty()) {
            try {
                wait(millis);
            } catch (InterruptedException _) {
                // A callback of the program has set the flag, which is now cleared.
            }
        }
        List<T> taken = items;
        items = new ArrayList<>();
        bytes = 0;
        return taken;
    }
}
