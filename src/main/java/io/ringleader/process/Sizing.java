package io.ringleader.process;

import static io.ringleader.process.Machine.MIB;

import io.ringleader.config.HeapLimits;
import io.ringleader.config.Limits;

/** Whether {@code -m} has chosen the heap. {@code Launch} tells the node by a system property. */
public enum Sizing {
    /** The heap does not follow from {@code -m}. */
    NONE,
    /** The heap has room for all items and clients, and for transactions of the full size. */
    FULL,
    /** The machine or container is too small for {@link #FULL}. */
    LIMITED;

    private static final String PROPERTY = "ringleader.sizing";
    /** Without full transactions, a process with {@code -m} may take this much more than one and a half times {@code -m}. */
    private static final long SIZED_EXTRA_BYTES = 200 * MIB;
    /** In the small pages of a small node, values of 50 KB take two fifths more than their size, but at most this much. */
    private static final long SMALL_PAGES_EXTRA_BYTES = 48 * MIB;

    static Sizing ofThisProcess() {
        return valueOf(System.getProperty(PROPERTY, NONE.name()));
    }

    /**
     * Returns the heap of {@link #FULL}. The room for full transactions comes on top, so that the items lose nothing.
     *
     * @param storedBytes see {@link HeapNote}
     */
    public static long fullHeapMiB(Limits written, long storedBytes, long partitions) {
        // Calculate as for a cache. Otherwise the items would borrow the room of the transactions.
        HeapLimits limits = new HeapLimits(written, partitions, 0, true);
        long memoryBytes = written.memoryBytes();
        long neededBytes = Math.max(
                limits.configuredHeapBytes(), memoryBytes + Math.min(memoryBytes * 2 / 5, SMALL_PAGES_EXTRA_BYTES));
        long allowedBytes = limits.fit(Machine.heapWithin(memoryBytes * 3 / 2 + SIZED_EXTRA_BYTES))
                .itemHeapBytes();
        long itemHeapBytes = Math.max(neededBytes, allowedBytes);
        boolean hasHeldMore =
                storedBytes > itemHeapBytes + itemHeapBytes / 8; // a restart may exceed the limit a little
        HeapLimits full = limits.withFullTransactions();
        return Math.max(full.heapMiBFor(hasHeldMore ? storedBytes : itemHeapBytes), full.heapMiBForConnections());
    }

    public HeapLimits adapt(HeapLimits heap) {
        return switch (this) {
            case NONE -> heap;
            case FULL -> heap.withFullTransactions();
            case LIMITED -> heap.inSmallContainer();
        };
    }

    public String javaFlag() {
        return "-D" + PROPERTY + "=" + name();
    }

    /** Returns how a node gets this heap, as the beginning of a sentence. */
    public String adviceFor(long heapMiB, Machine machine) {
        if (heapMiB * MIB <= machine.largestHeapBytes()) {
            return "Start the node with -Xmx" + heapMiB + "m";
        }
        return "Give the machine or container " + Machine.memoryMiBFor(heapMiB) + " MiB instead of "
                + machine.memoryBytes() / MIB
                + (this == LIMITED ? "" : " and start the node with -Xmx" + heapMiB + "m");
    }
}
