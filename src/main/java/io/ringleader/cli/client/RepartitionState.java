package io.ringleader.cli.client;

import io.ringleader.config.ClusterRecord;
import io.ringleader.recovery.Lineage;
import io.ringleader.store.command.Closure;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Reads from the reports of the nodes how far a repartition has come. */
public final class RepartitionState {
    /** Why a command leaves out the {@link #nodesThatMissed}. */
    public static final String MISSED = "it has missed a repartition";

    private RepartitionState() {}

    /** Returns the repartition that the cluster must finish: the first closure of partition 0. */
    public static Optional<Closure> decision(List<NodeReport> nodes) {
        return nodes.stream()
                .flatMap(node -> closure(node, ClusterRecord.PARTITION).stream())
                .findFirst();
    }

    /** Like {@link #decision}, but also looks at the other partitions, because partition 0 may be down. */
    public static Optional<Closure> anyClosure(List<NodeReport> nodes) {
        return decision(nodes)
                .or(() -> nodes.stream()
                        .flatMap(node -> IntStream.range(0, (int) node.setting("partitions"))
                                .boxed()
                                .flatMap(partition -> closure(node, partition).stream()))
                        .findFirst());
    }

    private static Optional<Closure> closure(NodeReport node, int partition) {
        int partitions = (int) node.number(partition, "closed_for_partitions", 0);
        return partitions == 0
                ? Optional.empty()
                : Optional.of(new Closure(
                        partitions,
                        node.text(partition, "closed_for_partition_keys").equals("true")));
    }

    /** Returns the nodes that still have the old partitions, although another node has switched. */
    public static List<NodeReport> nodesBehind(List<NodeReport> nodes) {
        return nodes.stream()
                .filter(node -> nodes.stream().anyMatch(other -> precedes(node, other)))
                .toList();
    }

    /**
     * Returns the nodes behind that {@code repartition} cannot switch. Such a node has silenced its replicas, or has not noticed
     * the repartition and serves. But if a serving node knows former members, it may have a later recovery, and rightly serve.
     */
    public static List<NodeReport> nodesThatMissed(List<NodeReport> nodes) {
        return nodesBehind(nodes).stream()
                .filter(node -> node.isReverted() || (serves(node) && !node.knowsFormerMembers()))
                .toList();
    }

    /** Returns the nodes behind that wait for their switch. */
    public static List<NodeReport> lateNodes(List<NodeReport> nodes) {
        return nodesBehind(nodes).stream()
                .filter(node -> !node.isReverted() && !serves(node))
                .toList();
    }

    private static boolean serves(NodeReport node) {
        return anyClosure(List.of(node)).isEmpty()
                && IntStream.range(0, (int) node.setting("partitions"))
                        .anyMatch(partition -> hasLeader(List.of(node), partition));
    }

    private static boolean precedes(NodeReport old, NodeReport next) {
        return old.ring().isPresent()
                && next.ring().isPresent()
                && clusterOf(old) != clusterOf(next)
                && Lineage.areRelated(clusterOf(old), clusterOf(next))
                && next.ring().get().descendsFrom(old.ring().get())
                && next.ring().get().version() > old.ring().get().version();
    }

    /** Returns the id of the node's cluster; 0 if it is unknown. */
    public static long clusterOf(NodeReport node) {
        return node.clusterId().map(HexFormat::fromHexDigitsToLong).orElse(0L);
    }

    /** Returns whether a node knows a leader of the partition, and has caught up with it. */
    public static boolean hasLeader(List<NodeReport> nodes, int partition) {
        return nodes.stream()
                .anyMatch(node -> node.number(partition, "leader", 0) > 0
                        && node.text(partition, "caught_up").equals("true"));
    }

    /** Returns the repartition that has begun and is not finished on all these nodes. */
    public static Optional<Closure> unfinished(List<NodeReport> nodes) {
        return nodesBehind(nodes).isEmpty()
                ? anyClosure(nodes)
                : NodeReport.ringOf(nodes).map(ring -> new Closure(ring.partitions(), ring.hasPartitionKeys()));
    }
}
