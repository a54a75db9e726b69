package io.ringleader.ring;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Chooses the preferred leader of each partition among its nodes. This is the first node of the partition that leads
 * fewer than {@link #leadershipBounds} partitions and whose zone leads fewer than {@link #zoneLeadershipBounds}. If
 * there is no such node, leaderships of earlier partitions move, see {@link #handOver}. As in {@link Placement}, the
 * number of a node is its index. Used once, by one thread.
 */
final class PreferredLeaders {
    private static final int NONE = -1;

    private final int nodeCount;
    private final int partitions;
    private final int replicas;
    private final Zones zones;
    private final int[][] placed;
    private final BitSet[] held;

    /** For each node, the highest number of partitions that may prefer this node as their leader. */
    private final int[] leadershipBounds;

    /** For each zone, the highest number of partitions that may have their preferred leader in this zone. */
    private final int[] zoneLeadershipBounds;

    private final int[] leaders;
    private final int[] leadCounts;
    private final int[] zoneLeadCounts;

    /** Moves the preferred leader of each partition to the front of its nodes. The other nodes keep their order. */
    static void putFirst(int[][] placed, Zones zones, double loadFactor) {
        PreferredLeaders choice = new PreferredLeaders(placed, zones, loadFactor);
        for (int partition = 0; partition < placed.length; partition++) {
            choice.chooseLeader(partition);
        }
        for (int partition = 0; partition < placed.length; partition++) {
            moveToFront(placed[partition], choice.leaders[partition]);
        }
    }

    private PreferredLeaders(int[][] placed, Zones zones, double loadFactor) {
        this.placed = placed;
        this.zones = zones;
        nodeCount = zones.zoneOf.length;
        partitions = placed.length;
        replicas = placed[0].length;
        held = new BitSet[nodeCount];
        Arrays.setAll(held, node -> new BitSet(partitions));
        for (int partition = 0; partition < partitions; partition++) {
            for (int node : placed[partition]) {
                held[node].set(partition);
            }
        }
        leaders = new int[partitions];
        Arrays.fill(leaders, NONE);
        leadCounts = new int[nodeCount];
        zoneLeadCounts = new int[zones.count()];
        leadershipBounds = Placement.bounds(zones, partitions, loadFactor, replicas);
        zoneLeadershipBounds = new int[zones.count()];
        boundLeadershipsOfZones(loadFactor);
    }

    /**
     * Computes {@link #zoneLeadershipBounds}. Each bound is at least the number of replicas in the zone, divided by the
     * number of replicas of a partition. If the bound were smaller, {@link #handOver} might find no leader for a
     * partition.
     */
    private void boundLeadershipsOfZones(double loadFactor) {
        int[] holds = new int[zones.count()];
        for (int node = 0; node < nodeCount; node++) {
            holds[zones.zoneOf[node]] += held[node].cardinality();
        }
        for (int zone = 0; zone < holds.length; zone++) {
            Zones.Share share = zones.shareOfZone(zone);
            int bound = Placement.bound(loadFactor, partitions * share.replicas(), share.nodes() * replicas);
            zoneLeadershipBounds[zone] = Math.max(bound, Math.ceilDiv(holds[zone], replicas));
        }
    }

    private void chooseLeader(int partition) {
        for (int node : placed[partition]) {
            if (mayLeadOneMore(node) && mayZoneLeadOneMore(node)) {
                lead(partition, node);
                return;
            }
        }
        handOver(partition);
    }

    private boolean mayLeadOneMore(int node) {
        return leadCounts[node] < leadershipBounds[node];
    }

    private boolean mayZoneLeadOneMore(int node) {
        int zone = zones.zoneOf[node];
        return zoneLeadCounts[zone] < zoneLeadershipBounds[zone];
    }

    /**
     * Chooses the preferred leader of the partition if all of its nodes, or their zones, already lead as many
     * partitions as they may. Suppose the partition is on node 1. Then node 1 leads it, and hands another partition
     * over to node 2. If node 2 may not lead one more, it hands a partition over to node 3, and so on. This method
     * finds the shortest such chain that ends at a node with room (an augmenting path, found breadth first).
     *
     * <p>There is always such a chain. Imagine that leaderships could be split, and each of the R nodes of a partition
     * led 1/R of it. Then a node with n replicas would lead n/R partitions. That is never more than its leadership
     * bound, and the same is true for each zone. All bounds are whole numbers, so each partition can also have a single
     * leader without exceeding a bound. Augmenting paths find such leaders.
     */
    private void handOver(int partition) {
        int[] wantedBy = new int[nodeCount];
        int[] wantedFrom = new int[nodeCount];
        Arrays.fill(wantedBy, NONE);
        ArrayDeque<Integer> queue = new ArrayDeque<>();
        for (int node : placed[partition]) {
            wantedBy[node] = partition;
            queue.add(node);
        }
        while (!queue.isEmpty()) {
            int node = queue.remove();
            if (mayLeadOneMore(node) && mayZoneLeadOneMore(node)) {
                shiftLeaderships(partition, node, wantedBy, wantedFrom);
                return;
            }
            // Suppose this node may lead one more partition, but its zone may not. Then the zone has to give up a
            // partition, and any node of the zone can hand over one of its partitions.
            boolean anyOfZone = mayLeadOneMore(node);
            for (int other = 0; other < nodeCount; other++) {
                if (other == node || anyOfZone && zones.zoneOf[other] == zones.zoneOf[node]) {
                    wantLeadershipsOf(other, node, wantedBy, wantedFrom, queue);
                }
            }
        }
        throw new IllegalStateException("No node can lead partition " + partition + " with " + nodeCount
                + " nodes and at most " + Arrays.toString(leadershipBounds) + " leaderships on them.");
    }

    /**
     * Adds to the queue each node that could take over a partition from {@code leader}, so that {@code node} may lead
     * one more partition. Usually, {@code leader} is {@code node} itself. If only the zone of {@code node} has reached
     * its bound, {@code leader} can be any node of this zone.
     */
    private void wantLeadershipsOf(int leader, int node, int[] wantedBy, int[] wantedFrom, ArrayDeque<Integer> queue) {
        for (int led = held[leader].nextSetBit(0); led >= 0; led = held[leader].nextSetBit(led + 1)) {
            if (leaders[led] != leader) {
                continue;
            }
            for (int other : placed[led]) {
                if (wantedBy[other] == NONE) {
                    wantedBy[other] = led;
                    wantedFrom[other] = node;
                    queue.add(other);
                }
            }
        }
    }

    private void shiftLeaderships(int partition, int nodeWithRoom, int[] wantedBy, int[] wantedFrom) {
        int node = nodeWithRoom;
        while (true) {
            int moved = wantedBy[node];
            int before = leaders[moved];
            if (before != NONE) {
                leadCounts[before]--;
                zoneLeadCounts[zones.zoneOf[before]]--;
            }
            lead(moved, node);
            if (moved == partition) {
                return;
            }
            node = wantedFrom[node];
        }
    }

    private void lead(int partition, int node) {
        leaders[partition] = node;
        leadCounts[node]++;
        zoneLeadCounts[zones.zoneOf[node]]++;
    }

    private static void moveToFront(int[] nodes, int node) {
        int at = 0;
        while (nodes[at] != node) {
            at++;
        }
        System.arraycopy(nodes, 0, nodes, 1, at);
        nodes[0] = node;
    }
}
