package io.ringleader.ring;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Computes which nodes hold each partition. The method is consistent hashing with bounded loads (Mirrokni, Thorup,
 * Zadimoghaddam, 2016). Here it is extended to R replicas of each partition, on different nodes and in different
 * {@link Zones}. In this class, the number of a node is the index of its id in the sorted list of ids. Used once, by
 * one thread, to build a {@link Ring}.
 *
 * <p>The partitions are placed one after the other. Each partition walks the ring clockwise from
 * its own position. The partition takes the first R different nodes that hold fewer than {@link #replicaBounds}
 * replicas and whose zones may have one more replica of this partition.
 *
 * <p>The last partitions may find no node that is below its bound. Then replicas of earlier partitions move to make
 * room. {@link #makeRoom} explains why this always succeeds.
 */
final class Placement {
    private static final long NODE_SEED = 0x6E6F6465L; // "node"
    private static final long PARTITION_SEED = 0x70617274L; // "part"
    private static final int NONE = -1;

    private final int nodeCount;
    private final int firstPartitions;
    private final int replicas;

    private final Zones zones;

    /** The most replicas that each node may hold. */
    private final int[] replicaBounds;

    private final long[] tokens;
    private final int[] tokenOwners;

    /**
     * The nodes of each partition, in the order of the walk. Where {@link #makeRoom} has moved a replica, the new node
     * has the position of the old node.
     */
    final int[][] placed;

    private final int[] replicaCounts;
    private final BitSet[] held;

    Placement(
            int[] sortedNodeIds,
            Zones zones,
            int partitions,
            int firstPartitions,
            int replicas,
            int virtualNodes,
            double loadFactor) {
        this.firstPartitions = firstPartitions;
        this.nodeCount = sortedNodeIds.length;
        this.replicas = replicas;
        this.zones = zones;
        this.replicaBounds = bounds(zones, partitions, loadFactor, 1);
        this.tokens = new long[nodeCount * virtualNodes];
        this.tokenOwners = new int[tokens.length];
        this.placed = new int[partitions][replicas];
        this.replicaCounts = new int[nodeCount];
        this.held = new BitSet[nodeCount];
        Arrays.setAll(held, node -> new BitSet(partitions));
        Arrays.stream(placed).forEach(nodes -> Arrays.fill(nodes, NONE));
        layTokens(sortedNodeIds, virtualNodes);
        for (int partition = 0; partition < partitions; partition++) {
            placeReplicas(partition);
        }
    }

    /**
     * Returns for each node ceil(load factor × partitions × the node's {@link Zones.Share} / divisor), but not more than
     * there are partitions.
     */
    static int[] bounds(Zones zones, int partitions, double loadFactor, int divisor) {
        return IntStream.range(0, zones.zoneOf.length)
                .mapToObj(zones::shareOf)
                .mapToInt(share -> bound(loadFactor, partitions * share.replicas(), share.nodes() * divisor))
                .map(bound -> Math.min(partitions, bound))
                .toArray();
    }

    /**
     * Returns ceil(loadFactor × items / nodes). Computes it with decimal numbers. With binary numbers, 1.1 × 100 is
     * slightly more than 110, and would be rounded up to 111.
     */
    static int bound(double loadFactor, long items, long nodes) {
        return BigDecimal.valueOf(loadFactor)
                .multiply(BigDecimal.valueOf(items))
                .divide(BigDecimal.valueOf(nodes), 0, RoundingMode.CEILING)
                .intValueExact();
    }

    /**
     * Puts the tokens of all nodes on the ring. A token is a position on the ring that belongs to a node. If two tokens
     * have the same position, which is rare, the token of the node with the lower id comes first. So the result is
     * always the same.
     */
    private void layTokens(int[] sortedNodeIds, int virtualNodes) {
        record Token(long position, int node) {}
        Token[] all = new Token[tokens.length];
        for (int node = 0; node < nodeCount; node++) {
            for (int virtual = 0; virtual < virtualNodes; virtual++) {
                all[node * virtualNodes + virtual] = new Token(tokenPosition(sortedNodeIds[node], virtual), node);
            }
        }
        Arrays.sort(all, (a, b) -> {
            int byPosition = Long.compareUnsigned(a.position, b.position);
            return byPosition != 0 ? byPosition : Integer.compare(a.node, b.node);
        });
        for (int i = 0; i < all.length; i++) {
            tokens[i] = all[i].position;
            tokenOwners[i] = all[i].node;
        }
    }

    /** A token depends on no other node, so it stays in its place when nodes join or leave. */
    static long tokenPosition(int nodeId, int virtualNode) {
        byte[] name = new byte[8];
        putInt(name, 0, nodeId);
        putInt(name, 4, virtualNode);
        return Hashing.xxHash64(name, 0, 8, NODE_SEED);
    }

    static long partitionPosition(int partition) {
        byte[] name = new byte[4];
        putInt(name, 0, partition);
        return Hashing.xxHash64(name, 0, 4, PARTITION_SEED);
    }

    private void placeReplicas(int partition) {
        int[] chosen = placed[partition];
        int count = 0;
        int start = firstToken(partition);
        for (int step = 0; step < tokens.length && count < replicas; step++) {
            int node = tokenOwners[(start + step) % tokens.length];
            if (hasRoom(node) && !held[node].get(partition) && zones.fit(chosen, NONE, node)) {
                give(partition, node);
                chosen[count++] = node;
            }
        }
        if (count < replicas) {
            int[] nodes = nodesInOrderOfWalk(start);
            for (; count < replicas; count++) {
                int node = makeRoom(partition, nodes);
                give(partition, node);
                chosen[count] = node;
            }
        }
    }

    private boolean hasRoom(int node) {
        return replicaCounts[node] < replicaBounds[node];
    }

    private int[] nodesInOrderOfWalk(int start) {
        return IntStream.range(0, tokens.length)
                .map(step -> tokenOwners[(start + step) % tokens.length])
                .distinct()
                .toArray();
    }

    /**
     * Finds a node for another replica of the partition. Called if the walk around the ring has found too few nodes
     * with room. Suppose the zones allow a replica on node 1, but node 1 is full. Then node 1 gives a replica of
     * another partition to node 2. If node 2 is full, too, it gives a replica to node 3, and so on, until a node has
     * room. This method finds the shortest such chain (an augmenting path, found breadth first) and moves the replicas.
     * Returns the node that now has room for this partition.
     *
     * <p>There is always such a chain. Imagine that replicas could be split, and each partition gave every node its
     * {@link Zones.Share}, for example 3/5 of a replica. Then no node and no zone would have more than its bound. All
     * bounds are whole numbers, so whole replicas can also be placed without exceeding a bound. Augmenting paths find
     * such a placement. The nodes that a partition may take form a matroid, and so do the replicas that a node may
     * hold. So the shortest chain breaks no bound (Schrijver: Combinatorial Optimization, 2003, section 41.2).
     */
    private int makeRoom(int partition, int[] nodes) {
        int[] given = new int[nodeCount];
        int[] giver = new int[nodeCount];
        Arrays.fill(given, NONE);
        Arrays.fill(giver, NONE);
        BitSet reached = new BitSet(nodeCount);
        ArrayDeque<Integer> queue = new ArrayDeque<>();
        for (int node : nodes) {
            if (!held[node].get(partition) && zones.fit(placed[partition], NONE, node)) {
                if (hasRoom(node)) {
                    return node;
                }
                reached.set(node);
                queue.add(node);
            }
        }
        while (!queue.isEmpty()) {
            int from = queue.remove();
            for (int to : nodes) {
                int moved = reached.get(to) ? NONE : lastToMove(partition, from, to);
                if (moved == NONE) {
                    continue;
                }
                reached.set(to);
                given[to] = moved;
                giver[to] = from;
                if (hasRoom(to)) {
                    return handReplicasOn(to, given, giver);
                }
                queue.add(to);
            }
        }
        throw new IllegalStateException("No node can take a replica of partition " + partition + " with " + nodeCount
                + " nodes and at most " + Arrays.toString(replicaBounds) + " replicas on them.");
    }

    /**
     * Finds a partition whose replica may move from node {@code from} to node {@code to}. Begins with the given
     * partition and searches downwards. Returns the first partition found, or -1 if there is none.
     */
    private int lastToMove(int partition, int from, int to) {
        for (int moved = held[from].previousSetBit(partition);
                moved >= 0;
                moved = held[from].previousSetBit(moved - 1)) {
            if (!held[to].get(moved) && zones.fit(placed[moved], from, to)) {
                return moved;
            }
        }
        return NONE;
    }

    private int handReplicasOn(int nodeWithRoom, int[] given, int[] giver) {
        int node = nodeWithRoom;
        while (giver[node] != NONE) {
            int from = giver[node];
            take(given[node], from);
            give(given[node], node);
            replace(placed[given[node]], from, node);
            node = from;
        }
        return node;
    }

    /** After a repartition, each partition begins its walk where its ancestor did, so that few replicas move. */
    private int firstToken(int partition) {
        long position = partitionPosition(partition * firstPartitions / placed.length);
        int low = 0;
        int high = tokens.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Long.compareUnsigned(tokens[middle], position) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low % tokens.length;
    }

    private void give(int partition, int node) {
        held[node].set(partition);
        replicaCounts[node]++;
    }

    private void take(int partition, int node) {
        held[node].clear(partition);
        replicaCounts[node]--;
    }

    private static void replace(int[] nodes, int from, int to) {
        for (int i = 0; i < nodes.length; i++) {
            if (nodes[i] == from) {
                nodes[i] = to;
            }
        }
    }

    private static void putInt(byte[] target, int offset, int value) {
        target[offset] = (byte) (value >>> 24);
        target[offset + 1] = (byte) (value >>> 16);
        target[offset + 2] = (byte) (value >>> 8);
        target[offset + 3] = (byte) value;
    }
}
