package io.ringleader.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The replicas that must be copied and deleted when one ring replaces another. Immutable; any thread may use it.
 *
 * @param moves the replicas that move, in the order of their partitions
 */
public record RingPlan(Ring before, Ring after, List<Move> moves) {
    /** Stands for "no node" in a {@link Move}. */
    public static final int NOWHERE = 0;

    /**
     * A replica that moves. The leader of the partition sends the data to the new replica. This leader may be on a node
     * that keeps its replica.
     *
     * @param from the node whose replica is deleted; {@link #NOWHERE} if the partition gets an additional replica
     * @param to the node that gets a replica; {@link #NOWHERE} if the partition has one replica less
     */
    public record Move(int partition, int from, int to) {}

    /** How much data a node holds before and after the change, and how much of it is copied to the node. */
    public record Holding(
            int node, int replicasBefore, int replicasAfter, long receivedBytes, long bytesBefore, long bytesAfter) {
        /**
         * Returns the most data that the node may hold during the change: it may receive new replicas before it deletes
         * any.
         */
        public long bytesDuring() {
            return bytesBefore + receivedBytes;
        }
    }

    public RingPlan {
        moves = List.copyOf(moves);
    }

    /** @throws IllegalArgumentException if the rings differ in the number of partitions, which can never change */
    public static RingPlan of(Ring before, Ring after) {
        if (before.partitions() != after.partitions()) {
            throw new IllegalArgumentException("The cluster has " + before.partitions() + " partitions and cannot have "
                    + after.partitions() + ": only a repartition changes their number.");
        }
        List<Move> moves = new ArrayList<>();
        for (int partition = 0; partition < before.partitions(); partition++) {
            List<Integer> leaving = without(before.replicas(partition), after.replicas(partition));
            List<Integer> entering = without(after.replicas(partition), before.replicas(partition));
            for (int i = 0; i < Math.max(leaving.size(), entering.size()); i++) {
                moves.add(new Move(
                        partition,
                        i < leaving.size() ? leaving.get(i) : NOWHERE,
                        i < entering.size() ? entering.get(i) : NOWHERE));
            }
        }
        return new RingPlan(before, after, moves);
    }

    private static List<Integer> without(List<Integer> nodes, List<Integer> others) {
        return nodes.stream().filter(node -> !others.contains(node)).toList();
    }

    /** The number of partitions that get or lose replicas. */
    public int changedPartitions() {
        return (int) moves.stream().mapToInt(Move::partition).distinct().count();
    }

    /** The number of partitions with a new preferred leader. */
    public int changedLeaders() {
        return (int) IntStream.range(0, before.partitions())
                .filter(partition -> before.preferredLeader(partition) != after.preferredLeader(partition))
                .count();
    }

    /**
     * Returns how much data each node holds before and after the change, for all nodes of both rings, in ascending
     * order of their ids.
     *
     * @param partitionBytes the size of one replica of each partition
     * @throws IllegalArgumentException if the array does not have one size for each partition
     */
    public List<Holding> holdings(long[] partitionBytes) {
        if (partitionBytes.length != after.partitions()) {
            throw new IllegalArgumentException(
                    "There are " + after.partitions() + " partitions and sizes of " + partitionBytes.length + ".");
        }
        TreeSet<Integer> nodes = new TreeSet<>(before.nodes());
        nodes.addAll(after.nodes());
        return nodes.stream().map(node -> holding(node, partitionBytes)).toList();
    }

    private Holding holding(int node, long[] partitionBytes) {
        return new Holding(
                node,
                before.replicaCount(node),
                after.replicaCount(node),
                moves.stream()
                        .filter(move -> move.to == node)
                        .mapToLong(move -> partitionBytes[move.partition])
                        .sum(),
                bytes(before, node, partitionBytes),
                bytes(after, node, partitionBytes));
    }

    private static long bytes(Ring ring, int node, long[] partitionBytes) {
        return ring.partitionsOf(node).stream()
                .mapToLong(partition -> partitionBytes[partition])
                .sum();
    }
}
