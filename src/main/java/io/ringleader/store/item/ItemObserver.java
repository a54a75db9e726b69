package io.ringleader.store.item;

/** Learns of changes while an entry is applied. It must not use the items, because the change may be unfinished. */
public interface ItemObserver {
    /** Called when an item is stored or removed. A transaction may still undo this change. */
    void onChange(long keyHash);

    /** Called when a flush is planned, and when it takes effect. */
    void onFlush();
}
