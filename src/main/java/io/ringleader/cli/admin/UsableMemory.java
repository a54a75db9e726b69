package io.ringleader.cli.admin;

import io.ringleader.config.RingRecord;
import io.ringleader.config.RingRecord.Member;
import io.ringleader.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/** Computes how much of the memory of its nodes a ring can use, with equal nodes and equal partitions. */
final class UsableMemory {
    /** A smaller gain, in percentage points, does not justify the moves. */
    private static final int GAIN_MIN = 5;

    /** The most nodes of a ring for which {@link #surplusNodes} builds a further ring for each node. */
    private static final int SMALL_RING_NODES = 50;

    private UsableMemory() {}

    /** Returns the lines for {@code check} and {@code plan}. */
    static List<String> describe(RingRecord record) {
        Ring ring = record.ring();
        long percent = percent(ring);
        List<String> lines = new ArrayList<>();
        lines.add("With equal nodes, this ring can use " + percent + " % of their memory for items."
                + (percent < 100 ? " The fullest node sets the limit." : ""));
        if (record.hasPartitionKeys()) {
            lines.add("This share assumes equal partitions. A partition key with much data lowers it.");
        }
        List<Integer> empty = ring.nodes().stream()
                .filter(node -> ring.replicaCount(node) == 0)
                .toList();
        if (!empty.isEmpty()) {
            lines.add("These nodes store nothing: " + empty + ".");
        }
        List<Integer> surplus = surplusNodes(record, ring);
        if (!surplus.isEmpty()) {
            lines.add("These nodes add no memory, because the ring holds as many items without them: " + surplus + ".");
        }
        long evenPercent = percent(record.withLoadFactor(1).ring());
        if (evenPercent - percent >= GAIN_MIN) {
            lines.add("With load_factor = 1.0 under [ring], the ring could use " + evenPercent
                    + " %. Later changes of the nodes then move more data.");
        }
        return lines;
    }

    /** Returns the share that is in use when the fullest node is full. */
    static long percent(Ring ring) {
        return Math.round(100 / ring.replicaImbalance());
    }

    private static int mostReplicas(Ring ring) {
        return ring.nodes().stream().mapToInt(ring::replicaCount).max().orElseThrow();
    }

    /**
     * Returns nodes that could all leave without a fuller node. Tries empty nodes first, and then the highest ids.
     *
     * <p>For a large ring, building each smaller ring would take seconds. So this method assumes that some node of the
     * smaller ring reaches its bound, which is likely among many nodes. It may then miss a surplus node, but it names
     * no needed node.
     */
    private static List<Integer> surplusNodes(RingRecord record, Ring ring) {
        int most = mostReplicas(ring);
        ToIntFunction<RingRecord> mostReplicasOf = record.nodes().size() <= SMALL_RING_NODES
                ? smaller -> mostReplicas(smaller.ring())
                : RingRecord::replicaBound;
        long zonesMin = Math.min(record.replicas(), zones(record.nodes()));
        List<Member> candidates = new ArrayList<>(record.nodes());
        candidates.sort(Comparator.comparing((Member node) -> ring.replicaCount(node.id()) > 0)
                .thenComparing(node -> -node.id()));
        List<Member> needed = record.nodes();
        List<Integer> surplus = new ArrayList<>();
        for (Member candidate : candidates) {
            List<Member> rest =
                    needed.stream().filter(node -> node.id() != candidate.id()).toList();
            if (rest.size() * most >= record.partitions() * record.replicas()
                    && zones(rest) >= zonesMin
                    && mostReplicasOf.applyAsInt(record.withNodes(record.replicas(), rest)) <= most) {
                needed = rest;
                surplus.add(candidate.id());
            }
        }
        return surplus.stream().sorted().toList();
    }

    /** A node without a zone is a zone of its own. */
    private static long zones(List<Member> nodes) {
        return nodes.stream()
                .map(node -> node.zone().orElse("node " + node.id()))
                .distinct()
                .count();
    }
}
