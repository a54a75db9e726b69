package io.ringleader.node.status;

import io.ringleader.config.Limits;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.routing.RouterSettings;
import io.ringleader.node.session.ResultRoom;
import java.util.List;

/**
 * What takes memory in a node, how much it takes now, and how much it may take. The table in docs/configuration.md
 * explains the rows. {@code stats memory}, the status page, {@code /status.json} and the metrics show them.
 */
final class MemoryTable {
    private MemoryTable() {}

    static List<NodeFacts.Queue> of(
            NodeParts parts, StoreHost.Memory stores, long uncommittedBytes, ResultRoom results) {
        Limits limits = parts.config().limits();
        long itemBytes = parts.store().bytes();
        long itemLimitBytes = parts.raft().shares.limitBytes();
        long sessions = (long) parts.config().partitions()
                * parts.entry().ring().nodes().size();
        return List.of(
                new NodeFacts.Queue("items", itemBytes, itemLimitBytes),
                new NodeFacts.Queue(
                        "old_versions", stores.keptBytes(), Math.max(0, limits.itemHeapBytes() - itemBytes)),
                new NodeFacts.Queue("transactions", stores.preparedBytes(), stores.preparedLimitBytes()),
                new NodeFacts.Queue(
                        "results",
                        stores.rememberedBytes(),
                        sessions * RouterSettings.of(parts.config()).resultMaxBytes()),
                new NodeFacts.Queue("uncommitted", uncommittedBytes, limits.uncommittedMaxBytes()),
                new NodeFacts.Queue("commands", parts.router().room.bytes(), limits.clientQueueMaxBytes()),
                new NodeFacts.Queue("answers", results.bytes(), limits.clientQueueMaxBytes()));
    }
}
