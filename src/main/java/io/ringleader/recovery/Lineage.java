package io.ringleader.recovery;

/**
 * A repartition gives a cluster a new id, so that no batch or message for the old partitions reaches the new partitions. The new
 * id keeps the upper half of the old id. So proxies and tools can tell the successor of a cluster from a foreign cluster.
 */
public final class Lineage {
    private Lineage() {}

    /** Returns an id that is neither the old id nor 0. */
    public static long successor(long clusterId, long hash) {
        long changed = clusterId ^ (hash >>> Integer.SIZE | 1);
        return changed == 0 ? clusterId << 1 : changed;
    }

    /** Returns whether the ids are equal, or repartitions have led from one id to the other id. */
    public static boolean areRelated(long one, long other) {
        return one >>> Integer.SIZE == other >>> Integer.SIZE;
    }
}
