package io.ringleader.lab.sim;

import io.ringleader.config.ClusterSettings;
import io.ringleader.config.RingRecord;
import io.ringleader.gateway.ServerIds;
import io.ringleader.raft.Configuration;
import io.ringleader.raft.Raft;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks whether every replica is on a node where the ring in force wants it, and whether the settings have settled. */
record Placement(SimCluster cluster) {
    String difference() {
        RingRecord inForce = cluster.ring();
        Ring ring = inForce.ring();
        for (int node : cluster.nodes()) {
            if (!cluster.isUp(node)) {
                return "node " + node + " is down";
            }
            if (!cluster.node(node).ring().equals(Optional.of(inForce))) {
                return "node " + node + " goes by ring "
                        + cluster.node(node).ring().map(RingRecord::version) + " and not by " + inForce.version();
            }
            Map<Integer, Raft> rafts = new TreeMap<>(cluster.rafts(node));
            rafts.keySet().removeIf(partition -> !cluster.probe(node).hasReplica(partition)); // deleted without a step
            if (!rafts.keySet().equals(Set.copyOf(ring.partitionsOf(node)))) {
                return "node " + node + " has the partitions " + rafts.keySet() + " and should have "
                        + ring.partitionsOf(node);
            }
            for (Map.Entry<Integer, Raft> each : rafts.entrySet()) {
                Configuration configuration = each.getValue().configuration();
                if (configuration.isJoint()
                        || !nodes(configuration).equals(Set.copyOf(ring.replicas(each.getKey())))
                        || !each.getValue().isVoter()) {
                    return "server " + each.getValue().id() + " of node " + node + " has the configuration "
                            + configuration + " of partition " + each.getKey() + ", which should be on "
                            + ring.replicas(each.getKey()) + ". " + leader(each.getKey());
                }
            }
        }
        return differenceOfSettings();
    }

    private String differenceOfSettings() {
        List<ClusterSettings> all = cluster.nodes().stream()
                .map(node -> cluster.node(node).settings())
                .toList();
        boolean isSettled = all.stream()
                .allMatch(each -> each.version() == all.get(0).version()
                        && each.transition().isEmpty());
        return isSettled ? "" : "the nodes have the settings " + all;
    }

    /**
     * Describes the leader of the partition for an error message. Only the leader changes the configuration, so its
     * state can show why a replica is still in the wrong place.
     */
    private String leader(int partition) {
        int leader = cluster.leaderOf(partition);
        return leader == 0
                ? "Nobody leads it"
                : "Its leader is node " + leader + ": "
                        + cluster.rafts(leader)
                                .get(partition)
                                .describe(cluster.world().monotonicNanos());
    }

    private static Set<Integer> nodes(Configuration configuration) {
        return Set.copyOf(configuration.voters().stream().map(ServerIds::nodeOf).toList());
    }
}
