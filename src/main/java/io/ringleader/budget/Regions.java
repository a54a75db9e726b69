package io.ringleader.budget;

/**
 * How much heap an array takes with the collector that {@code bin/ringleader} chooses: G1 with regions of 1 MiB. An
 * array of more than half a region gets whole regions, and no smaller array continues in the next region. So an array
 * takes up to twice its length.
 */
public final class Regions {
    public static final int REGION_BYTES = 1 << 20;
    public static final int ARRAY_HEADER_BYTES = 16;

    /** Arrays up to this length waste too little to count. */
    private static final int SMALL_BYTES = 32 << 10;

    private Regions() {}

    public static long of(long length) {
        if (length <= SMALL_BYTES) {
            return length;
        }
        long bytes = length + ARRAY_HEADER_BYTES;
        return bytes > REGION_BYTES / 2
                ? Math.ceilDiv(bytes, REGION_BYTES) * REGION_BYTES
                : REGION_BYTES / (REGION_BYTES / bytes);
    }
}
