package io.ringleader.store.item;

import java.util.ArrayList;
import java.util.List;

/**
 * Knows the {@link UnreadPages} of all captures of one partition. A page is <em>pinned</em> until each capture that has it
 * has released it. The store does not overwrite or recycle a pinned page.
 *
 * <p>The store thread and the readers of captures share this object. Its monitor also guards all its {@link UnreadPages}.
 * Nobody reads items or does I/O inside the monitor, and without a capture, the store does not enter it.
 */
final class PagePins {
    private final List<UnreadPages> captures = new ArrayList<>();
    private volatile boolean isEmpty = true;
    /** The heap of the pinned pages that the store has dropped. */
    private volatile long keptBytes;

    /** See {@link Items#beforeNewPage}. Only the store thread uses this field. */
    Runnable beforeNewPage = () -> {};

    synchronized void add(UnreadPages capture) {
        captures.add(capture);
        isEmpty = false;
    }

    synchronized void remove(UnreadPages capture) {
        captures.remove(capture);
        isEmpty = captures.isEmpty();
    }

    boolean isEmpty() {
        return isEmpty;
    }

    long keptBytes() {
        return keptBytes;
    }

    boolean isPinned(int number, Object page) {
        return !isEmpty && find(number, page, false);
    }

    /** Returns whether compaction must spare the page, because the node would keep both the page and the moved items. */
    boolean isSpared(int number, Object page) {
        return !isEmpty && find(number, page, true);
    }

    synchronized boolean sparesAny() {
        return captures.stream().anyMatch(capture -> capture.isSpared);
    }

    private synchronized boolean find(int number, Object page, boolean onlySpared) {
        for (int i = 0; i < captures.size(); i++) {
            if (captures.get(i).has(number, page) && (captures.get(i).isSpared || !onlySpared)) {
                return true;
            }
        }
        return false;
    }

    /** Called before a cell is marked as dead, see {@link UnreadPages#onFreed}. */
    synchronized void onFreed(int number, Object page, int at, int costBytes) {
        for (int i = 0; i < captures.size(); i++) {
            captures.get(i).onFreed(number, page, at, costBytes);
        }
    }

    /** Called when the store drops a page. Returns whether the page is pinned. */
    synchronized boolean onDropped(int number, Object page, long heapBytes) {
        boolean isKept = false;
        for (int i = 0; i < captures.size(); i++) {
            isKept |= captures.get(i).onDropped(number, page, heapBytes);
        }
        keptBytes = keptBytes + (isKept ? heapBytes : 0);
        return isKept;
    }

    /** Called when a capture has released a dropped page. */
    synchronized void onLetGo(int number, Object page, long heapBytes) {
        keptBytes = keptBytes - (isPinned(number, page) ? 0 : heapBytes);
    }

    /** Revokes or forgets all captures. The store must write no item from now on. */
    synchronized void clear() {
        beforeNewPage = () -> {};
        for (UnreadPages capture : List.copyOf(captures)) {
            if (!capture.revoke()) {
                capture.letGoOfAll(); // a capture in order has its own references to the pages
            }
        }
    }
}
