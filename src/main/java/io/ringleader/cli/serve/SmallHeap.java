package io.ringleader.cli.serve;

/**
 * Makes G1 collect the old garbage of a node with a small {@code -m} early. The heap of such a node has room for all budgets
 * at once, and G1 would fill this room with garbage. G1 has no soft limit, but it begins to mark at a percentage of the
 * present heap. So the heap gets a fixed size. It takes memory only as far as the node has used it.
 *
 * @param memoryMiB the value of {@code -m}
 */
record SmallHeap(long heapMiB, long memoryMiB) {
    /** Enough for {@code -m 256}. A larger node that is half empty would keep too much garbage. */
    static final long MAX_MIB = 600;

    /** Classes, buffers, the newest and the spare pages, and a little garbage. */
    private static final long BESIDE_ITEMS_MIB = 32;

    /**
     * With {@code SurvivorRatio}, the requests in flight stay in the young generation. With {@code G1HeapWastePercent}, a
     * collection leaves little garbage behind.
     */
    String flags() {
        long withHolesMiB = memoryMiB * 8 / 7;
        long percent = Math.ceilDiv((withHolesMiB + BESIDE_ITEMS_MIB) * 100, heapMiB);
        String sizes = "-Xms" + heapMiB + "m -Xmn20m -XX:SurvivorRatio=3 -XX:G1HeapWastePercent=1";
        return sizes + " -XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=" + percent;
    }
}
