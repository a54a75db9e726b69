package io.ringleader.lab.sim.check;

import io.ringleader.config.Limits;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Trouble;
import io.ringleader.node.Node;
import java.util.Arrays;
import java.util.List;

/**
 * Decides whether a write may be refused for lack of memory. In a run with cache prefixes, it may be refused only if
 * it would not fit even after evicting all cached items of the partitions whose leaders can evict.
 */
final class Refusals {
    /** More than a set takes in addition to the bytes of its command. */
    private static final int OVERHEAD_BYTES = 200;
    /** In a real heap, large values and the holes between items leave only this share of the limit, at worst. */
    private static final int HEAP_SHARE = 4;

    /** Nodes wait for the evictions of a leader with a trouble for at least this long. */
    private static final long PATIENCE_MILLIS = 2_000;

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

    /** @param recent the troubles of the last seconds */
    boolean isJustified(String command, List<Trouble> recent) {
        Limits limits = cluster.config().limits();
        long neededBytes = command.startsWith("set ") || command.startsWith("add ")
                ? command.length() + OVERHEAD_BYTES
                : limits.batchMaxBytes() + limits.itemMaxBytes();
        long roomBytes = limits.memoryBytes() / (limits.itemHeapBytes() > 0 ? HEAP_SHARE : 1);
        return !hasCaches()
                || hasAwaitedNewNode
                || mayLackLeader(recent)
                || (cluster.options().smallHeapBytes > 0
                        && mostDurableBytes.length == 1) // a snapshot may keep all items
                || Arrays.stream(mostDurableBytes).sum() + neededBytes > roomBytes;
    }

    /** Returns whether one leader may have missed the reports of another leader. One dead node of three is no reason. */
    private boolean mayLackLeader(List<Trouble> recent) {
        boolean isMasked = cluster.config().replicas() >= 3
                && cluster.options().lookUpMillis == 0
                && recent.stream().allMatch(each -> each.is(Fault.Trait.MASKED) && each.hit == recent.get(0).hit);
        return mostDurableBytes.length > 1
                && !isMasked
                && recent.stream().anyMatch(each -> each.beganMillis + PATIENCE_MILLIS < cluster.nowMillis());
    }
}
