package io.ringleader.cli.importer;

import io.ringleader.store.item.ItemRecord;
import java.io.IOException;

/** Lists the items that are to be imported. */
interface ItemSource {
    /** Receives the items, one after the other. */
    interface Taker {
        /**
         * @param item the item; its value is empty if the source lists only keys
         * @param bytes approximate size of the item; 0 if the source does not tell it
         * @param done how much of the source has been read; at the end, this is equal to {@code all}
         */
        void take(ItemRecord item, long bytes, long done, long all) throws IOException, InterruptedException;

        /** Returns when all items that were taken are counted in the tally. */
        default void await() throws IOException, InterruptedException {}
    }

    /** Gives all items to the taker. */
    void list(Taker taker) throws IOException, InterruptedException;
}
