package io.ringleader.budget;

import static io.ringleader.invariant.Invariant.expect;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Notices that the data of a node does not fit into its heap, before the heap is full. Clients cannot cause this,
 * because leaders refuse their writes much earlier. But a node may restart with a smaller heap, or join a cluster with
 * more data than it can hold. Any thread may use this class.
 */
public final class ItemHeap {
    /** Ends the node, which must be started with a larger heap. */
    public static final class TooSmall extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** About how much heap the items need. */
        public final long neededBytes;

        TooSmall(long neededBytes, long maxBytes) {
            super("The items need about " + neededBytes + " bytes of heap, and there are only " + maxBytes + ".");
            this.neededBytes = neededBytes;
        }
    }

    private final long maxBytes;
    private final LongSupplier dataBytes;
    private final AtomicLong loadingBytes = new AtomicLong();
    private volatile long storedBytes;
    private volatile long keptBytes;
    private volatile Runnable whenLoading = () -> {};

    /**
     * @param maxBytes the most heap that the items can have without endangering the node
     * @param dataBytes returns about how many bytes of items the node will have when it has caught up
     */
    public ItemHeap(long maxBytes, LongSupplier dataBytes) {
        this.maxBytes = maxBytes;
        this.dataBytes = dataBytes;
    }

    public static ItemHeap unlimited() {
        return new ItemHeap(Long.MAX_VALUE, () -> 0);
    }

    /**
     * Called with the heap that the stores of all partitions take, the size of their items, and the heap of old versions.
     *
     * @throws TooSmall if they take too much
     */
    public void onStored(long heapBytes, long itemBytes, long oldBytes) {
        storedBytes = heapBytes;
        keptBytes = oldBytes;
        check(heapBytes, heapBytes, itemBytes);
    }

    /** Returns whether the items of a snapshot file fit beside the present items. Tiny items take three times their bytes. */
    public boolean hasRoomFor(long fileBytes) {
        return storedBytes + keptBytes + 3 * fileBytes <= maxBytes;
    }

    /** Returns the heap of the snapshots that are being loaded. */
    public long loadingBytes() {
        return loadingBytes.get();
    }

    /** Sets a task that runs on the loading thread whenever {@link #loadingBytes} has grown. */
    public void whenLoading(Runnable task) {
        whenLoading = task;
    }

    /** Begins to count a snapshot that is being loaded. */
    public Loading beginToLoad() {
        return new Loading();
    }

    private void check(long totalBytes, long sampleHeapBytes, long sampleItemBytes) {
        if (totalBytes > maxBytes) {
            double heapPerByte = Math.max(1, Math.min(2, (double) sampleHeapBytes / Math.max(1, sampleItemBytes)));
            long bytes = Math.max(totalBytes, (long) (heapPerByte * dataBytes.getAsLong()));
            throw new TooSmall(bytes + bytes / 3, maxBytes); // with room for old versions, and for growth
        }
    }

    /** One snapshot that is being loaded. */
    public final class Loading {
        private long countedBytes;

        /** @throws TooSmall if the items that were loaded so far take too much */
        public void onLoaded(long heapBytes, long itemBytes) {
            long totalBytes = storedBytes + loadingBytes.addAndGet(heapBytes - countedBytes);
            countedBytes = heapBytes;
            whenLoading.run();
            check(totalBytes, heapBytes, itemBytes);
        }

        /** Called when the items are dropped, or are about to be counted by {@link #onStored}. */
        public void end() {
            long restBytes = loadingBytes.addAndGet(-countedBytes);
            expect(restBytes >= 0, "a snapshot gives back only the heap that it has counted");
            countedBytes = 0;
        }
    }
}
