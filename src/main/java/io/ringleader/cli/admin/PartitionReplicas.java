package io.ringleader.cli.admin;

import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RepartitionState;
import io.ringleader.config.HostPort;
import io.ringleader.config.RingRecord;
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
     * @param role see "The where command" in docs/monitoring.md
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
                .map(node -> node.isReplaced() ? down(node, "another process is this node now") : node)
                .toList();
        Members.requireOneCluster(nodes);
    }

    private static NodeReport down(NodeReport node, String problem) {
        return NodeReport.silent(node.id(), node.address(), problem);
    }

    /** Returns the highest term that a replica has reported. */
    long term() {
        return nodes.stream().mapToLong(this::termOf).max().orElse(0);
    }

    private long termOf(NodeReport node) {
        return node.number(partition, "term", 0);
    }

    /**
     * Returns the leader of the highest term; 0 if there is none. A node that was asked must say itself that it leads,
     * because followers still name their leader for a while after it has died.
     */
    int leader() {
        long term = term();
        return nodes.stream()
                .filter(node -> termOf(node) == term)
                .map(node -> (int) node.number(partition, "leader", 0))
                .filter(id -> id > 0)
                .filter(id -> reportOf(id)
                        .map(node -> node.leads(partition) && termOf(node) == term)
                        .orElse(true))
                .findFirst()
                .orElse(0);
    }

    /** During a change of the ring, the replicas are not yet on the nodes that the ring wants. So this lists both. */
    List<Holder> holders() {
        int leader = leader();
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
                report.map(NodeReport::address).or(() -> member.map(PartitionReplicas::addressOf)),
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
        } else if (node.leads(partition)) {
            return node.id() == leader ? "leader" : "deposed leader";
        } else if (node.text(partition, "standing").equals("learner")) {
            return "learner";
        }
        return node.text(partition, "role").replace('_', '-');
    }

    /** Returns the addresses of {@code --node} that do not answer, and that the ring does not have. */
    List<NodeReport> silentStrangers() {
        return nodes.stream().filter(node -> !node.isUp() && idOf(node) == 0).toList();
    }

    private Optional<NodeReport> reportOf(int id) {
        return nodes.stream().filter(node -> idOf(node) == id).max(Comparator.comparing(NodeReport::isUp));
    }

    /** If an address of {@code --node} does not answer, only the ring tells which node it is. */
    private int idOf(NodeReport node) {
        return node.id() != 0
                ? node.id()
                : ring.nodes().stream()
                        .filter(member -> addressOf(member).equals(node.address()))
                        .map(RingRecord.Member::id)
                        .findFirst()
                        .orElse(0);
    }

    private static String addressOf(RingRecord.Member member) {
        return new HostPort(member.clientHost(), member.client().port()).toString();
    }
}
