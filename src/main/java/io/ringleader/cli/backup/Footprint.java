package io.ringleader.cli.backup;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.common.CommandFailedException;
import io.ringleader.config.HeapLimits;
import io.ringleader.config.Limits;
import io.ringleader.ring.Ring;
import io.ringleader.store.ItemRecord;
import io.ringleader.store.command.CachePrefixes;
import java.util.List;
import java.util.regex.Pattern;

/** The memory that the items of a backup need in a cluster. Expired items and items that may be evicted need none. */
final class Footprint {
    private static final long MIB = 1 << 20;
    /** The advice has 1 / MARGIN_SHARE more than the need, because partitions are not equally large. */
    private static final int MARGIN_SHARE = 16;

    private static final Pattern QUOTED = Pattern.compile("(?<=[\\[,])\"(.*?)\"(?=,\"|]$)");

    private final CachePrefixes cached;
    private final long nowMillis;
    private long sizeBytes;
    private long heapBytes;

    private Footprint(CachePrefixes cached, long nowMillis) {
        this.cached = cached;
        this.nowMillis = nowMillis;
    }

    /** Returns an empty footprint for the cluster of these nodes. */
    static Footprint at(List<NodeReport> reports, long nowMillis) {
        return new Footprint(
                reports.stream()
                        .map(report -> new CachePrefixes(texts(report, "cache_prefixes"), texts(report, "cache_keep")))
                        .filter(prefixes -> !prefixes.isEmpty())
                        .findFirst()
                        .orElse(CachePrefixes.NONE),
                nowMillis);
    }

    private static List<String> texts(NodeReport report, String setting) {
        return QUOTED.matcher(report.settings().getOrDefault(setting, ""))
                .results()
                .map(quoted -> quoted.group(1))
                .toList();
    }

    void add(ItemRecord item) {
        boolean isAlive = item.expiresAtMillis() == ItemRecord.NEVER || item.expiresAtMillis() > nowMillis;
        if (isAlive && (item.isName() || !cached.matches(item.key(), 0, item.key().length))) {
            sizeBytes += item.sizeBytes();
            heapBytes += item.leastHeapBytes();
        }
    }

    /** @throws CommandFailedException if a node has too little memory for its share of the items */
    void requireRoom(List<NodeReport> reports) {
        NodeReport.ringOf(reports).ifPresent(ring -> reports.forEach(node -> requireRoom(node, ring.ring())));
    }

    private void requireRoom(NodeReport node, Ring ring) {
        long itemHeapBytes = node.setting("item_heap_bytes"); // 0 before release 0.5.0
        if (itemHeapBytes == 0 || !ring.nodes().contains(node.id())) {
            return;
        }
        int replicas = ring.replicaCount(node.id());
        long ownSizeBytes = sizeBytes / ring.partitions() * replicas;
        // A node keeps room for a copy of one partition. Only a part of this room is outside the heap for items.
        long partitionBytes = heapBytes / ring.partitions();
        long ownHeapBytes =
                partitionBytes * replicas + Math.max(0, partitionBytes - itemHeapBytes / HeapLimits.LOG_SHARE);
        boolean lacksLimit = node.memoryBytes() < itemHeapBytes && ownSizeBytes > node.memoryBytes();
        if (lacksLimit || ownHeapBytes > itemHeapBytes) {
            Limits usual = Limits.usual(0, node.setting("item_size_max"), node.setting("maxconns"));
            long heapMiB =
                    new HeapLimits(usual, replicas, ring.nodes().size() - 1, true).heapMiBFor(withMargin(ownHeapBytes));
            throw new CommandFailedException("the items do not fit into node " + node.id()
                    + ", so nothing was restored. "
                    + (lacksLimit
                            ? "Raise -m or limits.memory_bytes to " + (withMargin(ownSizeBytes) / MIB + 1) + " MiB. "
                            : "")
                    + "The node needs a heap of " + heapMiB + " MiB (-Xmx" + heapMiB + "m).");
        }
    }

    private static long withMargin(long bytes) {
        return bytes + bytes / MARGIN_SHARE;
    }
}
