package io.ringleader.node.apply;

import static io.ringleader.invariant.Invariant.audit;

import io.ringleader.config.HeapLimits;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Asks for snapshots of partitions that have shrunk, so that the node can restart with the same heap. A restart loads
 * each snapshot and applies the log behind it, so each partition again reaches its <em>peak</em>: the most heap that its
 * items have taken since its snapshot. Suppose one partition fills the node, a few short entries delete its items, and
 * then another partition fills the node. Without a new snapshot, a restart would need twice the heap.
 */
final class PeakSizes {
    private static final class Size {
        long presentBytes;
        long peakBytes;

        long shrunkBytes() {
            return peakBytes - presentBytes;
        }
    }

    private final Map<Integer, Size> sizes = new TreeMap<>();
    private long peakSum;
    private long presentSum;

    /** Called with the heap that the items of a partition take now. */
    void onSize(int partition, long heapBytes) {
        Size size = sizes.computeIfAbsent(partition, _ -> new Size());
        presentSum += heapBytes - size.presentBytes;
        peakSum += Math.max(0, heapBytes - size.peakBytes);
        size.presentBytes = heapBytes;
        size.peakBytes = Math.max(size.peakBytes, heapBytes);
    }

    long sum() {
        audit(this::areSumsRight, "the sums of the sizes equal a recount");
        return peakSum;
    }

    private boolean areSumsRight() {
        return peakSum
                        == sizes.values().stream()
                                .mapToLong(size -> size.peakBytes)
                                .sum()
                && presentSum
                        == sizes.values().stream()
                                .mapToLong(size -> size.presentBytes)
                                .sum();
    }

    /** Called when a snapshot of the partition begins, or when its store is removed. */
    void forget(int partition) {
        Size size = sizes.remove(partition);
        presentSum -= size.presentBytes;
        peakSum -= size.peakBytes;
    }

    /**
     * Returns the partition that has shrunk most, if all peaks together need more heap than the items and their copies
     * may take.
     */
    Optional<Integer> due(long itemHeapBytes) {
        if (itemHeapBytes == 0
                || peakSum <= Math.max(itemHeapBytes, presentSum) + itemHeapBytes / HeapLimits.LOG_SHARE) {
            return Optional.empty();
        }
        return sizes.keySet().stream()
                .max(Comparator.comparingLong(partition -> sizes.get(partition).shrunkBytes()));
    }
}
