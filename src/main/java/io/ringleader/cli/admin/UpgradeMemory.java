package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HeapLimits;
import java.util.List;
import java.util.Optional;

/**
 * Finds the nodes whose items would not fit into the same heap after an upgrade. Releases 0.2.0 and 0.3.0 gave the items a
 * little more of the heap, because they did not reserve room for all that a node holds for a while.
 */
final class UpgradeMemory {
    private static final long MIB = 1 << 20;
    /** After the upgrade, 1 / FREE_SHARE of the heap for items must be free. */
    private static final int FREE_SHARE = 64;

    private static final long OLD_HEAP_PER_CONNECTION_BYTES = 192 << 10;

    private UpgradeMemory() {}

    /** Returns a sentence for each such node. */
    static List<String> obstacles(ClusterConfig config, List<NodeReport> nodes) {
        return nodes.stream()
                .filter(node -> node.version().matches("0\\.[23]\\.0")
                        && config.node(node.id()).isPresent())
                .flatMap(node -> obstacle(HeapLimits.of(config, node.id()), node).stream())
                .toList();
    }

    private static Optional<String> obstacle(HeapLimits limits, NodeReport node) {
        boolean isConfigured = node.memoryBytes() == limits.written().memoryBytes();
        if (isConfigured && node.setting("maxconns") == limits.written().maxConnections()) {
            return Optional.empty(); // neither limit reveals the heap
        }
        long heapBytes = node.setting("maxconns") * OLD_HEAP_PER_CONNECTION_BYTES;
        while (oldItemHeapBytes(heapBytes) < node.memoryBytes()) {
            heapBytes += MIB / 4;
        }
        long roomBytes = isConfigured ? limits.configuredHeapBytes() : node.memoryBytes();
        long itemBytes = node.general("bytes", 0);
        // The first figure is too high if another node limits the items, and the second figure if the items are small.
        long usedBytes = Math.min(roomBytes - (node.general("limit_maxbytes", 0) - itemBytes), (long)
                (itemBytes / node.usableShare() / node.memoryBytes() * roomBytes));
        long newBytes = limits.fit(heapBytes).itemHeapBytes();
        if (newBytes >= roomBytes || usedBytes <= newBytes - newBytes / FREE_SHARE) {
            return Optional.empty();
        }
        long neededMiB = limits.heapMiBFor(roomBytes + roomBytes / FREE_SHARE);
        return Optional.of(
                "Node " + node.id() + " has too little memory: with its heap, the new release would refuse new"
                        + " items. First restart the node with a heap of " + neededMiB + " MiB (-Xmx" + neededMiB
                        + "m), or delete items.");
    }

    /** Returns how much of this heap the releases 0.2.0 and 0.3.0 give to items. */
    private static long oldItemHeapBytes(long heapBytes) {
        long room = heapBytes - heapBytes / 100 * 10 - Math.min(48 * MIB, heapBytes / 4);
        long buffers = Math.max(Math.min(256 * MIB, room / 16), 10 * MIB + 2_048);
        long uncommitted = Math.max(Math.min(256 * MIB, room / 32), 8 * MIB);
        return room - buffers / 4 - buffers / 2 - uncommitted - room / 16;
    }
}
