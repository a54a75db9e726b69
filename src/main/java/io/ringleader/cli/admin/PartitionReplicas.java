package io.ringleader.cli.admin;

import io.ringleader.cli.client.Leaders;
import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RepartitionState;
import io.ringleader.config.RingRecord;
import io.ringleader.node.status.ReplicaReport;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads from the reports of the nodes which nodes have a replica of one partition, and which replica leads. */
final class PartitionReplicas {
    /**
     * A node that has a replica, or should have one.
     *
     * @param client empty if the node has left the ring, and was not asked
     * @param zone empty if the node has no zone, or has left the ring
     * @param role the help of {@link WhereCommand} explains the roles
     * @param leaving whether the ring wants no replica on this node
     * @param problem why the node is down
     */
    record Holder(
            int node,
            Optional<String> client,
            Optional<String> zone,
            String role,
            boolean leaving,
            Optional<String> problem) {}

    static final String NOT_ASKED = "not asked";

    private final RingRecord ring;
    private final int partition;
    private final List<Integer> wanted;
    private final List<NodeReport> nodes;

    /** Fails if the reports come from two clusters, because their terms cannot be compared. */
    PartitionReplicas(RingRecord ring, int partition, List<NodeReport> reports) {
        this.ring = ring;
        this.partition = partition;
        wanted = ring.ring().replicas(partition);
        List<NodeReport> behind = RepartitionState.nodesBehind(reports);
        nodes = reports.stream()
                .map(node ->
                        behind.contains(node) ? down(node, "it has the partitions from before a repartition") : node)
                .map(node -> node.general().isReplaced() ? down(node, "another process is this node now") : node)
                .toList();
        Members.requireOneCluster(nodes);
    }

    private static NodeReport down(NodeReport node, String problem) {
        return NodeReport.silent(node.id(), node.address(), problem);
    }

    Leaders.Leader leader() {
        return new Leaders(nodes).of(partition);
    }

    /** During a change of the ring, the replicas are not yet on the nodes that the ring wants. So this lists both. */
    List<Holder> holders() {
        int leader = leader().node();
        Set<Integer> ids = new TreeSet<>(wanted);
        nodes.stream().filter(node -> node.hasReplica(partition)).forEach(node -> ids.add(node.id()));
        if (leader > 0) {
            ids.add(leader);
            reportOf(leader).ifPresent(node -> ids.addAll(node.followers(partition)));
        }
        return ids.stream().map(id -> holder(id, leader)).toList();
    }

    private Holder holder(int id, int leader) {
        Optional<NodeReport> report = reportOf(id);
        Optional<RingRecord.Member> member =
                ring.nodes().stream().filter(node -> node.id() == id).findFirst();
        return new Holder(
                id,
                report.map(NodeReport::address).or(() -> member.map(NodeReport::addressOf)),
                member.flatMap(RingRecord.Member::zone),
                report.map(node -> role(node, leader)).orElse(NOT_ASKED),
                !wanted.contains(id),
                report.flatMap(NodeReport::problem));
    }

    private String role(NodeReport node, int leader) {
        if (!node.isUp()) {
            return "down";
        } else if (!node.hasReplica(partition)) {
            return "no replica yet";
        }
        ReplicaReport replica = node.replicas().get(partition);
        if (replica.leads()) {
            return node.id() == leader ? "leader" : "deposed leader";
        }
        return replica.isLearner() ? "learner" : replica.role().word().replace('_', '-');
    }

    /** Returns the addresses of {@code --node} that do not answer, and that the ring does not have. */
    List<NodeReport> silentStrangers() {
        return nodes.stream()
                .filter(node -> !node.isUp() && node.idIn(ring) == 0)
                .toList();
    }

    private Optional<NodeReport> reportOf(int id) {
        return nodes.stream().filter(node -> node.idIn(ring) == id).max(Comparator.comparing(NodeReport::isUp));
    }
}
