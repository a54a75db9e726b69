package io.ringleader.cli.serve;

import static io.ringleader.cli.serve.Machine.MIB;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.ringleader.budget.BlockPool;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Lets a node keep its items outside the heap, in direct buffers. All limits of the node follow from
 * {@link #limitBytes()}, so they are the same as with items in the heap.
 *
 * <p>Only a garbage collection frees a direct buffer, but the collector does not notice how much memory such buffers take.
 * So this class requests a concurrent collection when one is due.
 */
final class DirectMemory {
    private static final String PROPERTY = "ringleader.direct";
    private static final long LOOK_MILLIS = 50;
    /** A collection is worthwhile if it may free this much, and 1 / GARBAGE_SHARE of the memory in use. */
    private static final long GARBAGE_LEAST_BYTES = 8 * MIB;

    private static final int GARBAGE_SHARE = 64;
    /** The old generation may grow by this much between two collections, or by 1 / GROWTH_SHARE if that is more. */
    private static final long GROWTH_LEAST_BYTES = 16 * MIB;

    private static final int GROWTH_SHARE = 4;
    /**
     * After a request, G1 gets this many young collections, or the next number of looks. A new request would cancel the mixed
     * collections, and the garbage in the old generation would stay.
     */
    private static final int REST_COLLECTIONS = 6;

    private static final int REST_LOOKS = 100;

    private final long limitBytes;
    /** See {@link BlockPool#droppedBytes}, at the last collection. */
    private long collectedBytes;
    /** The least memory in use since the last collection. */
    private long leastBytes;
    /** The least size of the old generation since the last collection. */
    private long leastOldBytes;

    private long restUntilCollections;
    private int restLooks;

    DirectMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns the flags of Java for a node with this limit. They replace some flags of {@code bin/ringleader}. */
    static List<String> javaFlags(long limitBytes, long heapBytes, long directBytes) {
        List<String> flags = new ArrayList<>(List.of(
                "-Xmx" + heapBytes / MIB + "m",
                "-D" + PROPERTY + "=" + limitBytes,
                "-XX:MaxDirectMemorySize=" + directBytes / MIB + "m",
                "-XX:+ExplicitGCInvokesConcurrent",
                // G1 would rather let the heap grow than collect it, because the heap is far below its limit.
                "-Xms64m",
                "-XX:MaxHeapFreeRatio=35",
                "-XX:NewSize=24m",
                "-XX:MaxNewSize=24m",
                "-XX:GCTimeRatio=1",
                // A small heap is always nearly full, so G1 would mark it all the time. See isCollectionDue.
                "-XX:-G1UseAdaptiveIHOP",
                "-XX:InitiatingHeapOccupancyPercent=95"));
        if (Runtime.version().feature() <= 25) { // a later Java may refuse this experimental flag
            flags.addAll(List.of("-XX:+UnlockExperimentalVMOptions", "-XX:G1ExpandByPercentOfAvailable=0"));
        }
        if (hasOption("TrimNativeHeapInterval")) { // otherwise the C library may keep freed blocks for later
            flags.addAll(List.of("-XX:TrimNativeHeapInterval=1000", "-Xlog:trimnative=off"));
        }
        return flags;
    }

    private static boolean hasOption(String name) {
        try {
            return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                            .getVMOption(name)
                    != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    static boolean isOn() {
        return Long.getLong(PROPERTY) != null;
    }

    /** Returns the memory for the heap and the items together. It is rounded up as Java rounds a heap. */
    static long limitBytes() {
        return Math.max(Runtime.getRuntime().maxMemory(), (Long.getLong(PROPERTY, 0) + MIB) & -(2 * MIB));
    }

    /** Returns the pool for a node in this process. With the {@link #javaFlags}, a thread watches it from now on. */
    static BlockPool newPool() {
        if (!isOn()) {
            return BlockPool.inHeap();
        }
        BlockPool pool = new BlockPool(true);
        Runtime java = Runtime.getRuntime();
        DirectMemory memory = new DirectMemory(limitBytes());
        List<BufferPoolMXBean> buffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class);
        List<MemoryPoolMXBean> old = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(each -> each.getName().equals("G1 Old Gen"))
                .toList();
        List<GarbageCollectorMXBean> young = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(each -> each.getName().equals("G1 Young Generation"))
                .toList();
        Runnable look = () -> {
            long directBytes = buffers.stream()
                    .mapToLong(BufferPoolMXBean::getTotalCapacity)
                    .sum();
            long oldBytes =
                    old.stream().mapToLong(each -> each.getUsage().getUsed()).sum();
            if (!memory.rests(count(young))
                    && memory.isCollectionDue(java.totalMemory() + directBytes, oldBytes, pool.droppedBytes())) {
                System.gc();
                memory.beginRest(count(young));
            }
        };
        Executors.newSingleThreadScheduledExecutor(task -> NodeProcess.daemon("direct-memory", task))
                .scheduleWithFixedDelay(look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        return pool;
    }

    private static long count(List<GarbageCollectorMXBean> collectors) {
        return collectors.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    void beginRest(long collections) {
        restUntilCollections = collections + REST_COLLECTIONS;
        restLooks = REST_LOOKS;
    }

    /** Called at each look. */
    boolean rests(long collections) {
        restLooks = Math.max(0, restLooks - 1);
        return restLooks > 0 && collections < restUntilCollections;
    }

    /**
     * Returns true if the pool has dropped many blocks since the last collection, if the old generation has grown
     * much, or if the memory has grown beyond the limit.
     *
     * @param usedBytes the heap and all direct buffers, including garbage
     */
    boolean isCollectionDue(long usedBytes, long oldBytes, long droppedBytes) {
        long garbageBytes = Math.max(GARBAGE_LEAST_BYTES, usedBytes / GARBAGE_SHARE);
        boolean isDue = droppedBytes - collectedBytes >= garbageBytes
                || oldBytes - leastOldBytes >= Math.max(GROWTH_LEAST_BYTES, leastOldBytes / GROWTH_SHARE)
                || (usedBytes > limitBytes && usedBytes - leastBytes >= garbageBytes);
        collectedBytes = isDue ? droppedBytes : collectedBytes;
        leastBytes = isDue ? usedBytes : Math.min(leastBytes, usedBytes);
        leastOldBytes = isDue ? oldBytes : Math.min(leastOldBytes, oldBytes);
        return isDue;
    }
}
