package io.ringleader.lab.sim.check;

import io.ringleader.config.ReadPolicy;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.fault.Fault;
import io.ringleader.lab.sim.fault.Scene;
import io.ringleader.lab.sim.fault.Trouble;
import io.ringleader.node.Servers;
import io.ringleader.raft.Raft;
import io.ringleader.ring.Ring;
import io.ringleader.store.TransactionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Observes since when the route from each node to each partition has worked. A route works if the node reaches the
 * leader, the leader reaches a quorum that is up to date, none of these nodes and links has a trouble, and no
 * transaction is stuck in the partition. A broken route works again when the node has also finished its old batches. So
 * a fault excuses only the routes that it hits, and only until they work again.
 */
final class RouteWatch {
    private static final long LOOK_MILLIS = 5;
    /** A replica that lacks more entries than this is catching up. */
    private static final int LAG_MAX = 32;

    private static final long NOT_YET = Long.MAX_VALUE;

    private record Route(int node, int partition) {}

    /**
     * @param intactMillis since when the nodes and links of the route have had no trouble
     * @param sinceMillis since when the route has also had no older batch in flight; {@link #NOT_YET} until then
     */
    private record Working(long term, long intactMillis, long sinceMillis) {}

    private final Scene scene;
    private final SimCluster cluster;
    private final long stuckMillis;
    private Map<Route, Working> working = Map.of();
    /** By partition: when each transaction that locks keys was first seen. */
    private final Map<Integer, Map<TransactionId, Long>> prepared = new HashMap<>();

    /** By node: how often it had started at the last look. */
    private final Map<Integer, Integer> processes = new HashMap<>();

    private long lookedMillis;
    /** The troubles that have lasted at some moment between the last two looks. */
    private List<Trouble> troubles = List.of();

    /** @param stuckMillis a transaction or a batch that takes longer than this is stuck */
    RouteWatch(Scene scene, long stuckMillis) {
        this.scene = scene;
        this.cluster = scene.cluster();
        this.stuckMillis = stuckMillis;
    }

    /** Returns whether the route has worked from this time until the last look. */
    boolean hasWorkedSince(int node, int partition, long millis) {
        Working route = working.get(new Route(node, partition));
        return route != null && route.sinceMillis <= millis;
    }

    void lookIfDue() {
        if (cluster.nowMillis() >= lookedMillis + LOOK_MILLIS) {
            look();
        }
    }

    void look() {
        troubles = scene.harmSince(lookedMillis).stream()
                .filter(each ->
                        !each.is(Fault.Trait.HOLDS) && (!each.is(Fault.Trait.INDIRECT) || each.nodes.size() > 1))
                .toList();
        lookedMillis = cluster.nowMillis();
        List<Integer> healthy = cluster.nodes().stream().filter(this::isHealthy).toList();
        Map<Route, Working> now = new HashMap<>();
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            int leader = cluster.leaderOf(partition);
            if (!healthy.contains(leader)
                    || hasStuckTransaction(leader, partition)
                    || !commits(leader, partition, healthy)) {
                continue;
            }
            Raft raft = cluster.rafts(leader).get(partition);
            for (int node : healthy) {
                if (areLinked(node, leader)
                        && reachesItsZone(node, partition, healthy)
                        && !lags(cluster.rafts(node).get(partition), raft)) {
                    Route route = new Route(node, partition);
                    now.put(route, stateOfIntact(route, raft.term()));
                }
            }
        }
        working = now;
        cluster.nodes().stream().filter(cluster::isUp).forEach(node -> processes.put(node, cluster.starts(node)));
    }

    /** A batch that was sent before the route was intact may be lost, and the router repeats it only after a timeout. */
    private Working stateOfIntact(Route route, long term) {
        Working before = working.get(route);
        boolean wasIntact = before != null && before.term == term;
        if (wasIntact && before.sinceMillis != NOT_YET) {
            return before;
        }
        long intactMillis = wasIntact ? before.intactMillis : lookedMillis;
        long oldMillis = Math.min(stuckMillis, lookedMillis - intactMillis);
        boolean waits = cluster.node(route.node).hasOldBatch(route.partition, oldMillis);
        return new Working(term, intactMillis, waits ? NOT_YET : lookedMillis);
    }

    private boolean isHealthy(int node) {
        return cluster.isAwake(node)
                && !cluster.hasDiskWorkAbove(node, stuckMillis) // a slow sync may outlast its fault
                && processes.getOrDefault(node, 0) == cluster.starts(node)
                && cluster.node(node).ring().equals(Optional.of(cluster.ring()))
                && troubles.stream().noneMatch(each -> each.isGlobal() || each.nodes.equals(List.of(node)));
    }

    private boolean areLinked(int one, int other) {
        List<Integer> both = List.of(one, other);
        return one == other
                || (cluster.node(one).reaches(other)
                        && cluster.node(other).reaches(one)
                        && troubles.stream().noneMatch(each -> both.containsAll(each.nodes)));
    }

    /** With read leases, a node without a replica sends its reads to a replica in its own zone. */
    private boolean reachesItsZone(int node, int partition, List<Integer> healthy) {
        if (!cluster.options().mayRead(ReadPolicy.Mode.LOCAL)
                || cluster.rafts(node).containsKey(partition)) {
            return true;
        }
        Ring ring = cluster.ring().ring();
        String zone = ring.zones().get(node);
        return ring.replicas(partition).stream()
                .filter(other -> zone != null && zone.equals(ring.zones().get(other)))
                .allMatch(other -> healthy.contains(other) && areLinked(node, other));
    }

    private boolean commits(int leader, int partition, List<Integer> healthy) {
        Raft raft = cluster.rafts(leader).get(partition);
        return raft.isCaughtUp()
                && !raft.isTransferring()
                && !lags(raft, raft)
                && !awaitsHolder(leader, partition, healthy)
                && raft.configuration().isMajority(voter -> {
                    int node = Servers.nodeOf(voter);
                    return healthy.contains(node)
                            && areLinked(leader, node)
                            && cluster.node(leader).trustsDiskOf(node)
                            && (voter == raft.id() || raft.matchIndex(voter) + LAG_MAX >= raft.lastIndex());
                });
    }

    /** A leader commits only what the holders of read leases have, even if their disks are slow. */
    private boolean awaitsHolder(int leader, int partition, List<Integer> healthy) {
        return cluster.nodes().stream()
                .filter(node -> cluster.isUp(node) && !(healthy.contains(node) && areLinked(leader, node)))
                .anyMatch(node -> cluster.node(node).holdsReadLease(partition));
    }

    /** @param replica null if the node has no replica */
    private static boolean lags(Raft replica, Raft leader) {
        return replica != null && replica.lastApplied() + LAG_MAX < leader.lastIndex();
    }

    /** Suppose the coordinator of a transaction is cut off: commands for its keys then wait in a healthy partition. */
    private boolean hasStuckTransaction(int leader, int partition) {
        Set<TransactionId> present = cluster.node(leader).storeHost.prepared(partition);
        Map<TransactionId, Long> seenMillis = prepared.computeIfAbsent(partition, none -> new HashMap<>());
        seenMillis.keySet().retainAll(present);
        present.forEach(id -> seenMillis.putIfAbsent(id, lookedMillis));
        return seenMillis.values().stream().anyMatch(millis -> lookedMillis - millis > stuckMillis);
    }
}
