package io.ringleader.cli.backup;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.node.status.ReplicaReport;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Explains why a running cluster gives no backup while partitions have no leader, or no majority whose disks answer. */
record LostQuorum(ReplicaReports reports) {
    boolean exists() {
        return !leaderless().isEmpty() || !stalled().isEmpty();
    }

    /** Returns for how long hanging disks have certainly kept a partition from committing; 0 if they do not. */
    long stalledMillis() {
        return stalled().stream()
                .mapToLong(partition -> hangs(partition).min().orElseThrow())
                .max()
                .orElse(0);
    }

    /** Such a partition may keep its leader, because heartbeats need no disk. */
    private List<Integer> stalled() {
        Ring ring = reports.ring().ring();
        return reports.partitions()
                .filter(partition -> {
                    List<Integer> assigned = ring.replicas(partition);
                    long hanging = hangs(partition).count();
                    long down = reports.nodes().stream()
                            .filter(node -> !node.isUp() && assigned.contains(node.id()))
                            .count();
                    return hanging > 0 && 2 * (hanging + down) >= assigned.size();
                })
                .boxed()
                .toList();
    }

    /** Returns for how many milliseconds each hanging disk of a voter has hung. */
    private LongStream hangs(int partition) {
        return reports.nodes().stream()
                .filter(node -> node.doesDiskHang() && node.hasReplica(partition, ReplicaReport::isVoter))
                .mapToLong(node -> node.general().diskHangsMillis());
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
        boolean isStalled = !stalled().isEmpty();
        return (isStalled ? stalled() : leaderless()).size() + " of "
                + reports.ring().partitions()
                + (isStalled ? " partitions cannot commit" : " partitions have no leader")
                + ", because they lack a majority"
                + (troubles.isEmpty() ? "" : " (" + troubles + ")");
    }

    /** @param wantsBackup false for a list of keys. A backup gets no advice if files are gone, because it then reads the memory */
    String advice(boolean wantsBackup) {
        if (!stalled().isEmpty()) {
            return "Repair these disks, and try again";
        } else if (!reports.areAllAsked()) {
            return ReplicaReports.NAME_EACH_NODE;
        }
        return "Start the missing nodes, or repair the network, and try again."
                + (wantsBackup
                        ? " If nodes are lost for good, stop the nodes that still answer, and run \"ringleader backup --data\""
                                + " on their directories, see \"Backups of directories\" in docs/disasters.md"
                        : "");
    }
}
