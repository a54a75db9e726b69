package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Places keys in partitions, and partitions on nodes, by consistent hashing. The result depends only on the ids of the
 * nodes, so all nodes agree on it without a message.
 */
final class Ring {
    static final int PARTITIONS = 8;

    /** A quorum is two of three replicas, so one replica may fail. */
    static final int REPLICAS = 3;

    /** With one point each, the nodes would own very unequal parts of the ring. */
    private static final int POINTS_PER_NODE = 32;

    private final NavigableMap<Long, Node> points = new TreeMap<>();

    Ring(List<Node> nodes) {
        for (Node node : nodes) {
            for (int point = 0; point < POINTS_PER_NODE; point++) {
                points.put(hash("node " + node.id() + " point " + point), node);
            }
        }
    }

    static int partitionOf(String key) {
        return Math.floorMod(hash(key), PARTITIONS);
    }

    /** Walks once around the ring, from the point of the partition, and returns the first three different nodes. */
    List<Node> nodesOf(int partition) {
        long start = hash("partition " + partition);
        Stream<Node> fromStart = points.tailMap(start).values().stream();
        Stream<Node> beforeStart = points.headMap(start).values().stream();
        return Stream.concat(fromStart, beforeStart).distinct().limit(REPLICAS).toList();
    }

    /** A name-based UUID is an MD5 hash. Unlike {@link String#hashCode}, it scatters similar texts. */
    private static long hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(ISO_8859_1)).getMostSignificantBits();
    }
}
