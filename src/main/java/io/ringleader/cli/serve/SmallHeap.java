package io.ringleader.cli.serve;

import static io.ringleader.process.Machine.MIB;

import java.util.Optional;

/**
 * Makes G1 collect the old garbage of a node with a small {@code -m} early. The heap of such a node has room for all budgets
 * at once, and G1 would fill this room with garbage. G1 has no soft limit, but it begins to mark at a percentage of the
 * present heap. So the heap begins with the size that a full node needs, and takes memory only as far as the node uses it.
 * The heap still grows if the live data needs more.
 *
 * @param oldMiB G1 begins to mark when the old generation has this size
 */
record SmallHeap(long oldMiB) {
    /** A larger node that is half empty would keep too much garbage. */
    private static final long MEMORY_MAX_MIB = 256;
    /** Classes, buffers, the newest and the spare pages, and a little garbage. */
    private static final long BESIDE_ITEMS_MIB = 32;

    private static final long YOUNG_MIB = 20;

    /** Returns the heap for this {@code -m}; empty if the node is not small. */
    static Optional<SmallHeap> of(long memoryBytes) {
        long memoryMiB = memoryBytes / MIB;
        long withHolesMiB = memoryMiB * 8 / 7;
        return memoryMiB > MEMORY_MAX_MIB
                ? Optional.empty()
                : Optional.of(new SmallHeap(withHolesMiB + BESIDE_ITEMS_MIB));
    }

    /** Leaves some of the heap free. Otherwise G1 would enlarge the heap after each marking, and begin the next one later. */
    long initialMiB() {
        return (oldMiB + YOUNG_MIB) * 6 / 5;
    }

    /**
     * With {@code SurvivorRatio}, the requests in flight stay in the young generation. With {@code GCTimeRatio}, G1 does not
     * enlarge the heap on a busy machine. With {@code G1HeapWastePercent}, a collection leaves little garbage behind.
     */
    String flags() {
        return "-Xms" + initialMiB() + "m -Xmn" + YOUNG_MIB + "m -XX:SurvivorRatio=3 -XX:GCTimeRatio=1"
                + " -XX:G1HeapWastePercent=1 -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent="
                + Math.ceilDiv(oldMiB * 100, initialMiB());
    }
}
