package io.ringleader.node.status;

import io.ringleader.budget.Ledger;
import io.ringleader.config.Limits;
import io.ringleader.config.Schema;
import io.ringleader.gateway.GatewayLimits;
import io.ringleader.node.apply.StoreHost;
import java.util.List;
import java.util.stream.Stream;

/**
 * What takes memory in a node, how much it takes now, and how much it may take. The file status.html
 * explains the rows. {@code stats memory}, the status page, {@code /status.json} and the metrics show them.
 */
final class MemoryTable {
    private MemoryTable() {}

    static List<NodeFacts.Queue> of(NodeParts parts, StoreHost.Memory stores, Ledger ledger) {
        Limits limits = parts.config().limits();
        long itemBytes = parts.store().bytes();
        long itemLimitBytes = parts.raft().shares().limitBytes();
        long channels = (long) parts.config().partitions()
                * parts.ownCluster().rings.ring().nodes().size();
        Stream<NodeFacts.Queue> ofStores = Stream.of(
                new NodeFacts.Queue("items", itemBytes, itemLimitBytes),
                new NodeFacts.Queue(
                        "old_versions", stores.keptBytes(), Math.max(0, limits.itemHeapBytes() - itemBytes)),
                new NodeFacts.Queue("transactions", stores.preparedBytes(), stores.preparedLimitBytes()),
                new NodeFacts.Queue(
                        "results",
                        stores.rememberedBytes(),
                        channels * GatewayLimits.ofNode(parts.config()).resultMaxBytes()
                                + (parts.config().get(Schema.ALLOW_PROXIES) ? 3 * limits.proxyStateMaxBytes() : 0)));
        Stream<NodeFacts.Queue> ofBudgets = ledger.budgets().stream()
                .map(budget -> new NodeFacts.Queue(budget.size().name(), budget.usedBytes(), budget.limitBytes()));
        return Stream.concat(ofStores, ofBudgets).toList();
    }
}
