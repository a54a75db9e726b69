package io.ringleader.ring;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Places the partitions on a few sets of nodes, the <em>copysets</em>. So a node replicates with few other nodes, and
 * its messages carry the entries of more partitions. As in {@link Placement}, the number of a node is its index. Used
 * once, by one thread.
 *
 * <p>Imagine a table with a row for each replica and a column for each partition. The nodes fill the table row by row,
 * zone after zone, and each node takes as many cells as its {@link Zones.Share} says. Each column is then a copyset.
 * For example, these are 6 nodes in the zones A, B and C, and 4 partitions:
 *
 * <pre>
 * A1 A1 A2 A2
 * B1 B1 B2 B2
 * C1 C1 C2 C2
 * </pre>
 *
 * <p>No node has more cells than a row, so no column has a node twice. The cells of a zone follow each other, so their
 * numbers in two columns differ by one at most. A new copyset begins only where a node begins, so there are at most as
 * many copysets as nodes.
 */
final class Copysets {
    private static final int NONE = -1;

    /** The nodes of each copyset. */
    private final List<int[]> sets = new ArrayList<>();
    /** For each copyset, how many more partitions it takes. */
    private final int[] freeSlots;
    /** For each copyset, the partitions that it has so far. */
    private final List<List<Integer>> members = new ArrayList<>();
    /** By partition and copyset: how many replicas must be copied if the partition goes to the copyset. */
    private final int[][] copies;
    /**
     * For each copyset, its potential in the Hungarian method. Each partition is in a copyset for which the sum of {@link #copies}
     * and the potential is lowest.
     */
    private final int[] potentials;

    /**
     * Returns the nodes of each partition. Of all ways to divide the partitions among the copysets, this method chooses
     * one that copies the fewest replicas if the cluster has the placement {@code current}.
     */
    static int[][] place(Zones zones, int[][] current) {
        Copysets copysets = new Copysets(fillTable(zones, current.length, current[0].length), current);
        for (int partition = 0; partition < current.length; partition++) {
            copysets.add(partition);
        }
        int[][] placed = new int[current.length][];
        for (int set = 0; set < copysets.sets.size(); set++) {
            for (int partition : copysets.members.get(set)) {
                placed[partition] = copysets.sets.get(set).clone();
            }
        }
        return placed;
    }

    /**
     * @param columns the nodes in each column of the table. Equal columns are one copyset, with a slot for each column
     * @param current the nodes that each partition has now
     */
    private Copysets(int[][] columns, int[][] current) {
        freeSlots = new int[columns.length];
        for (int column = 0; column < columns.length; column++) {
            if (column == 0 || !Arrays.equals(columns[column], columns[column - 1])) {
                sets.add(columns[column]);
                members.add(new ArrayList<>());
            }
            freeSlots[sets.size() - 1]++;
        }
        potentials = new int[sets.size()];
        copies = new int[current.length][sets.size()];
        for (int partition = 0; partition < current.length; partition++) {
            for (int set = 0; set < sets.size(); set++) {
                copies[partition][set] = missing(sets.get(set), current[partition]);
            }
        }
    }

    private static int missing(int[] wanted, int[] present) {
        int missing = wanted.length;
        for (int node : wanted) {
            for (int other : present) {
                missing -= node == other ? 1 : 0;
            }
        }
        return missing;
    }

    /** Fills the table. The shares are added as exact fractions, so that all rows are divided in the same places. */
    private static int[][] fillTable(Zones zones, int partitions, int replicas) {
        // Deal the zones to the rows like cards. Suppose nodes 7, 8 and 9 join six nodes without zones: then each row
        // gets one of the new nodes, and the copysets of the six nodes stay.
        ToIntFunction<Integer> card = node -> zones.count() == 1 ? node : zones.zoneOf[node];
        Comparator<Integer> order = Comparator.<Integer>comparingInt(node -> card.applyAsInt(node) % replicas)
                .thenComparingInt(card);
        BigInteger denominator = IntStream.range(0, zones.zoneOf.length)
                .mapToObj(node -> BigInteger.valueOf(zones.shareOf(node).nodes()))
                .distinct()
                .reduce(BigInteger.ONE, BigInteger::multiply);
        int[][] columns = new int[partitions][replicas];
        BigInteger taken = BigInteger.ZERO;
        int cell = 0;
        for (int node :
                IntStream.range(0, zones.zoneOf.length).boxed().sorted(order).toList()) {
            Zones.Share share = zones.shareOf(node);
            taken = taken.add(denominator
                    .divide(BigInteger.valueOf(share.nodes()))
                    .multiply(BigInteger.valueOf(partitions * share.replicas())));
            for (int end = taken.divide(denominator).intValueExact(); cell < end; cell++) {
                columns[cell % partitions][cell / partitions] = node;
            }
        }
        return columns;
    }

    /**
     * Gives the partition a copyset. Suppose its best copyset is full. Then the partition may take another copyset, or
     * push a partition out of the full copyset, which may push out a third partition, and so on. This method finds the
     * chain with the fewest copies, by Dijkstra's algorithm. The potentials keep the length of each step from being negative
     * (the Hungarian method).
     */
    private void add(int partition) {
        int[] distances = new int[sets.size()];
        Arrays.setAll(distances, set -> cost(partition, set));
        int[] entering = new int[sets.size()];
        int[] leftSet = new int[sets.size()];
        Arrays.fill(entering, partition);
        Arrays.fill(leftSet, NONE);
        boolean[] settled = new boolean[sets.size()];
        int end = nearest(distances, settled);
        for (; freeSlots[end] == 0; end = nearest(distances, settled)) {
            settled[end] = true;
            for (int pushed : members.get(end)) {
                int outside = distances[end] - cost(pushed, end);
                for (int set = 0; set < distances.length; set++) {
                    if (outside + cost(pushed, set) < distances[set]) {
                        distances[set] = outside + cost(pushed, set);
                        entering[set] = pushed;
                        leftSet[set] = end;
                    }
                }
            }
        }
        for (int set = 0; set < distances.length; set++) {
            potentials[set] += settled[set] ? distances[end] - distances[set] : 0;
        }
        freeSlots[end]--;
        for (int set = end; set != NONE; set = leftSet[set]) {
            members.get(set).add(entering[set]);
            if (leftSet[set] != NONE) {
                members.get(leftSet[set]).remove(Integer.valueOf(entering[set]));
            }
        }
    }

    private int cost(int partition, int set) {
        return copies[partition][set] + potentials[set];
    }

    /** Returns the nearest copyset that is not settled. A copyset with room wins a tie, because it ends the search. */
    private int nearest(int[] distances, boolean[] settled) {
        int nearest = NONE;
        for (int set = 0; set < distances.length; set++) {
            boolean isNearer = nearest == NONE
                    || distances[set] < distances[nearest]
                    || (distances[set] == distances[nearest] && freeSlots[nearest] == 0 && freeSlots[set] > 0);
            nearest = isNearer && !settled[set] ? set : nearest;
        }
        return nearest;
    }

    /**
     * Orders the followers of each partition. If a leader dies, the first follower campaigns first. So the followers of
     * a leader take turns in this place. Otherwise one node would take over all partitions of the leader.
     *
     * @param placed the nodes of each partition, with its preferred leader first
     */
    static void alternateSuccessors(int[][] placed, int nodeCount) {
        int[] lastSuccessors = new int[nodeCount];
        Arrays.fill(lastSuccessors, NONE);
        for (int[] nodes : placed) {
            if (nodes.length > 2) {
                int last = lastSuccessors[nodes[0]];
                int[] followers = Arrays.stream(nodes, 1, nodes.length)
                        .boxed()
                        .sorted(Comparator.comparingInt(node -> Math.floorMod(node - last - 1, nodeCount)))
                        .mapToInt(Integer::intValue)
                        .toArray();
                System.arraycopy(followers, 0, nodes, 1, followers.length);
                lastSuccessors[nodes[0]] = nodes[1];
            }
        }
    }
}
