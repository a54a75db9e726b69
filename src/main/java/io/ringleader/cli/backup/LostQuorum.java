package io.ringleader.cli.backup;

import io.ringleader.cli.client.NodeReport;
import java.util.List;
import java.util.stream.Collectors;

/** Explains why a running cluster gives no backup while partitions have no leader. */
record LostQuorum(ReplicaReports reports) {
    boolean exists() {
        return !leaderless().isEmpty();
    }

    /**
     * The word of a follower counts, because this command may fail to reach a healthy leader. A partition without any replica
     * counts only if nodes are missing. Otherwise, its replicas are on nodes that have just left the ring.
     */
    private List<Integer> leaderless() {
        List<NodeReport> nodes = reports.nodes();
        return reports.partitions()
                .filter(partition -> nodes.stream().noneMatch(node -> node.hearsLeader(partition)))
                .filter(partition ->
                        !reports.doAllAnswer() || nodes.stream().anyMatch(node -> node.hasReplica(partition)))
                .boxed()
                .toList();
    }

    String cause() {
        String troubles = reports.nodes().stream()
                .flatMap(node -> node.problem().or(node::diskTrouble).stream()
                        .map(trouble -> "node " + node.id() + " at " + node.address() + ": " + trouble))
                .collect(Collectors.joining("; "));
        return leaderless().size() + " of " + reports.ring().partitions()
                + " partitions have no leader, because they lack a majority"
                + (troubles.isEmpty() ? "" : " (" + troubles + ")");
    }

    /** @param wantsBackup false for a list of keys. A backup gets no advice if files are gone, because it then reads the memory */
    String advice(boolean wantsBackup) {
        if (!reports.areAllAsked()) {
            return ReplicaReports.NAME_EACH_NODE;
        }
        return "Start the missing nodes, or repair the network, and try again."
                + (wantsBackup
                        ? " If nodes are lost for good, stop the nodes that still answer, and run \"ringleader backup --data\""
                                + " on their directories, see \"Backups of directories\" in docs/disasters.md"
                        : "");
    }
}
