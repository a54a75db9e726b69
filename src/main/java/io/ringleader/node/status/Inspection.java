package io.ringleader.node.status;

import io.ringleader.budget.Ledger;
import io.ringleader.config.Limits;
import io.ringleader.config.RingRecord;
import io.ringleader.gateway.DurationHistogram;
import io.ringleader.gateway.routing.LostNodeTimes;
import io.ringleader.gateway.session.ClientServices;
import io.ringleader.node.apply.StoreHost;
import io.ringleader.node.replica.PartitionGroup;
import io.ringleader.store.execute.StoreCounters;
import io.ringleader.store.execute.StoreCounters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Collects the facts about this node from its loops, one loop after the other. This class does not ask the log loop,
 * because a disk that hangs blocks that loop. Instead it uses the facts that {@link DiskWatch} gets from the log loop
 * once a second.
 */
public final class Inspection {
    private final NodeParts parts;
    private final ClientServices services;
    private final Ledger ledger;

    public Inspection(NodeParts parts, ClientServices services, Ledger ledger) {
        this.ledger = ledger;
        this.parts = parts;
        this.services = services;
    }

    /** The facts from the raft loop. */
    private record RaftFacts(
            List<ReplicaFacts> replicas,
            NodeFacts.Moves moves,
            DurationHistogram.Histogram quorum,
            int closedPartitions,
            long damagedSnapshots,
            boolean areWritesRefused,
            RingFacts ring) {}

    /**
     * Passes the facts to {@code onDone} on the client loop. If a loop hangs, the reply comes only when that loop
     * continues.
     */
    public void inspect(Consumer<NodeFacts> onDone) {
        parts.env().storeLoop().execute(() -> {
            StoreHost.StoreFacts stores = parts.store().facts();
            parts.env().raftLoop().execute(() -> {
                RaftFacts facts = raftFacts(stores);
                parts.env().clientLoop().execute(() -> onDone.accept(facts(stores, facts)));
            });
        });
    }

    private RaftFacts raftFacts(StoreHost.StoreFacts stores) {
        List<ReplicaFacts> replicas = new ArrayList<>();
        long nowNanos = parts.env().clock().monotonicNanos();
        for (PartitionGroup group : parts.raft().groups()) {
            replicas.add(ReplicaFacts.of(
                    group, stores.state(group.partition), parts.raft().shares().limitBytes(group.partition), nowNanos));
        }
        return new RaftFacts(
                replicas,
                moves(stores),
                parts.raft().quorum().copy(),
                closedPartitions(stores),
                parts.raft().damagedSnapshots(),
                parts.raft().areWritesRefused(),
                RingFacts.of(parts));
    }

    /** Leaves out reverted replicas. Suppose a repartition has finished without this node: its replicas stay closed forever. */
    private int closedPartitions(StoreHost.StoreFacts stores) {
        return (int) parts.raft().groups().stream()
                .filter(group -> !group.isReverted())
                .filter(group -> stores.state(group.partition).closure().isPresent())
                .count();
    }

    private NodeFacts.Moves moves(StoreHost.StoreFacts stores) {
        int partitions = 0;
        long leftBytes = 0;
        for (PartitionGroup group : parts.raft().groups()) {
            if (group.raft.isLeader() && !parts.raft().replicas().isInPlace(group)) {
                partitions++;
                leftBytes += stores.state(group.partition).usedBytes();
            }
        }
        return new NodeFacts.Moves(partitions, leftBytes);
    }

    private NodeFacts.Transactions transactions(StoreHost.StoreFacts stores) {
        StoreCounters counters = stores.counters();
        Map<String, Long> counts = new TreeMap<>();
        parts.coordinator().report(counts::put);
        long underWay = counts.get("under_way");
        counts.keySet().retainAll(List.of("committed", "repeated", "refused", "failed"));
        return new NodeFacts.Transactions(
                counts,
                underWay,
                parts.clients().waiters(),
                counters.get(Counter.TRANSACTIONS_BUSY) + counters.get(Counter.TRANSACTIONS_WAITED),
                stores.lockedKeys(),
                counters.get(Counter.LOCKED_MILLIS));
    }

    /** Returns why the operator should not stop another node yet; empty if there is no such reason. */
    private Optional<String> filling(RaftFacts facts, NodeFacts.Disk disk) {
        Set<Integer> filled = facts.replicas().stream()
                .filter(ReplicaFacts::isFilled)
                .map(ReplicaFacts::partition)
                .collect(Collectors.toSet());
        // If the disk of this node is full or hangs, its replicas acknowledge no writes, even if they are caught up.
        // Suppose the operator stopped another node now: only one of three replicas could still write.
        //
        // If so many disks are full that writes are refused anyway, a full disk is no reason. Otherwise Kubernetes
        // would never consider this node started, and would send it no reads.
        boolean isOnlyFull = disk.full() && !facts.areWritesRefused();
        return parts.readiness()
                .filling(filled)
                .or(() -> isOnlyFull || disk.filesGone() || disk.hangsMillis() > 0
                        ? Optional.of("this node cannot write to its disk now")
                        : Optional.empty());
    }

    private NodeFacts.Other other(int node) {
        LostNodeTimes.Times outage = parts.router().routes.outages.of(node);
        return new NodeFacts.Other(node, parts.readiness().reaches(node), outage.lostMillis(), outage.backMillis());
    }

    private NodeFacts facts(StoreHost.StoreFacts stores, RaftFacts facts) {
        LinkFacts links = parts.links().get();
        Limits limits = parts.config().limits();
        NodeFacts.Disk disk = parts.disk()
                .facts(
                        limits.walMaxBytes(),
                        facts.damagedSnapshots(),
                        parts.trash().summary().bytes());
        return new NodeFacts(
                parts.self().id(),
                parts.config().name(),
                parts.env().clock().wallMillis(),
                parts.readiness().trouble(),
                filling(facts, disk),
                parts.raft().slowNodes().ownMillis(),
                parts.ownCluster().rings.ring().nodes().stream()
                        .map(RingRecord.Member::id)
                        .filter(node -> node != parts.self().id())
                        .map(this::other)
                        .toList(),
                parts.clients().commands(),
                parts.clients().cancelledWrites(),
                services.admission().refusals(),
                parts.clients().reads.copy(),
                parts.store().reads.local(),
                parts.clients().writes.copy(),
                facts.quorum(),
                parts.disk().found().syncs(),
                MemoryTable.of(parts, stores.memory(), ledger),
                disk,
                new NodeFacts.Items(
                        parts.store().items(),
                        parts.store().bytes(),
                        parts.raft().shares().limitBytes(),
                        stores.counters().get(Counter.ITEMS_EXPIRED),
                        parts.store().cache.bytes(),
                        stores.counters().get(Counter.ITEMS_EVICTED)),
                transactions(stores),
                facts.moves(),
                facts.replicas(),
                links.proxies(),
                facts.closedPartitions(),
                links,
                facts.ring());
    }
}
