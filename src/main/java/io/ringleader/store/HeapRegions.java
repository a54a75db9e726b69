package io.ringleader.store;

import io.ringleader.mark.Marks;
import java.lang.management.ManagementFactory;

/**
 * Computes how much heap an array takes. This can be much more than its length, because the garbage collector G1
 * divides the heap into regions of equal size. An array of more than half a region gets whole regions for itself.
 * Smaller arrays share a region, but no array continues in the next region.
 *
 * <p>Suppose regions have 1 MiB. Then an array of 600,000 bytes takes 1 MiB. Two arrays of 400,000 bytes together also
 * take 1 MiB, because a third array does not fit into their region.
 */
final class HeapRegions {
    private static final int ARRAY_HEADER_BYTES = 16;
    /** Java rounds the size of every object up to a multiple of this number. */
    private static final int ALIGNMENT_BYTES = 8;

    private static final String SIZE_FLAG = "-XX:G1HeapRegionSize=";
    private static final long MIN_BYTES = 1 << 20;
    /** If no flag sets the size of a region, Java divides the maximal size of the heap by this number. */
    private static final int USUAL_REGIONS = 2048;

    private static final long USUAL_MAX_BYTES = 32 << 20;

    /** The size of a region in this process; 0 if its garbage collector is not G1. */
    private static final long OF_THIS_PROCESS = ofThisProcess();

    private HeapRegions() {}

    /** Returns how much heap a byte array of this length takes in this process. */
    static long arrayBytes(int length) {
        return arrayBytes(length, regionBytes());
    }

    /** @param regionBytes the size of a region; 0 if the heap has no regions */
    static long arrayBytes(int length, long regionBytes) {
        long bytes = aligned((long) length + ARRAY_HEADER_BYTES + ALIGNMENT_BYTES - 1);
        if (regionBytes == 0) {
            return bytes;
        }
        return bytes > regionBytes / 2
                ? (bytes + regionBytes - 1) / regionBytes * regionBytes
                : regionBytes / (regionBytes / bytes);
    }

    /** Returns the length of the longest byte array that takes no more heap than an array of {@code length} bytes. */
    static int longestArray(int length) {
        return longestArray(length, Math.max(regionBytes(), MIN_BYTES));
    }

    static int longestArray(int length, long regionBytes) {
        return (int) aligned(arrayBytes(length, regionBytes)) - ARRAY_HEADER_BYTES;
    }

    /** A simulated run must not depend on the collector of the process. */
    private static long regionBytes() {
        return Marks.isSimulated() ? MIN_BYTES : OF_THIS_PROCESS;
    }

    /** Rounds down. */
    private static long aligned(long bytes) {
        return bytes & -ALIGNMENT_BYTES;
    }

    private static long ofThisProcess() {
        boolean isG1 = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .anyMatch(collector -> collector.getName().startsWith("G1"));
        return isG1
                ? regionBytes(
                        ManagementFactory.getRuntimeMXBean().getInputArguments(),
                        Runtime.getRuntime().maxMemory())
                : 0;
    }

    /**
     * Returns the size of a region that G1 chooses: a power of two, and at least 1 MiB.
     *
     * @param flags the flags of the virtual machine. If several of them set the size, G1 uses the last of them
     */
    static long regionBytes(Iterable<String> flags, long heapMaxBytes) {
        long wanted = 0;
        for (String flag : flags) {
            if (flag.startsWith(SIZE_FLAG)) {
                wanted = bytesIn(flag.substring(SIZE_FLAG.length()));
            }
        }
        if (wanted == 0) {
            wanted = Math.min(heapMaxBytes / USUAL_REGIONS, USUAL_MAX_BYTES);
        }
        return Long.highestOneBit(2 * Math.max(wanted, MIN_BYTES) - 1);
    }

    /** Reads a size such as {@code 4m}. The virtual machine has checked it already. */
    private static long bytesIn(String size) {
        int unit = "kmgt".indexOf(Character.toLowerCase(size.charAt(size.length() - 1)));
        return unit < 0 ? Long.decode(size) : Long.decode(size.substring(0, size.length() - 1)) << 10 * (unit + 1);
    }
}
