package io.ringleader.lab.sim.check;

import io.ringleader.config.Limits;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.node.Node;
import java.util.Arrays;

/**
 * Decides whether a write may be refused for lack of memory. In a run with cache prefixes, it may be refused only if
 * it would not fit even after evicting all cached items.
 */
final class Refusals {
    /** More than a set takes in addition to the bytes of its command. */
    private static final int OVERHEAD_BYTES = 200;
    /** In a real heap, large values and the holes between items leave only this share of the limit, at worst. */
    private static final int HEAP_SHARE = 4;

    private final SimCluster cluster;
    /** By partition: the largest size that its durable items have had so far. */
    private final long[] mostDurableBytes;

    private boolean hasAwaitedNewNode;

    Refusals(SimCluster cluster) {
        this.cluster = cluster;
        mostDurableBytes = new long[cluster.config().partitions()];
    }

    private boolean hasCaches() {
        return !cluster.options().cachePrefixes.isEmpty();
    }

    /** Called with each answer. */
    void look() {
        if (!hasCaches()) {
            return;
        }
        for (int id : cluster.nodes()) {
            if (cluster.isUp(id)) {
                Node node = cluster.node(id);
                boolean isRingChanged =
                        node.ring().filter(ring -> ring.version() > 1).isPresent();
                hasAwaitedNewNode |= isRingChanged && !node.evicts();
                Arrays.setAll(mostDurableBytes, each -> Math.max(mostDurableBytes[each], node.durableBytes(each)));
            }
        }
    }

    boolean isJustified(String command) {
        Limits limits = cluster.config().limits();
        long neededBytes = command.startsWith("set ") || command.startsWith("add ")
                ? command.length() + OVERHEAD_BYTES
                : limits.batchMaxBytes() + limits.itemMaxBytes();
        long roomBytes = limits.memoryBytes() / (limits.itemHeapBytes() > 0 ? HEAP_SHARE : 1);
        return !hasCaches()
                || hasAwaitedNewNode
                || (cluster.options().hasSmallHeap && mostDurableBytes.length == 1) // a snapshot may keep all items
                || Arrays.stream(mostDurableBytes).sum() + neededBytes > roomBytes;
    }
}
