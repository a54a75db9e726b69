package io.ringleader.cli.backup;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.config.RingRecord;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** What the nodes say about their replicas, before a backup, or after a {@link MemoryBackup} has copied them. */
record ReplicaReports(RingRecord ring, List<NodeReport> nodes) {
    static final String NAME_EACH_NODE =
            "The addresses in the ring do not lead to this cluster, so name each node with --node";

    boolean areAllAsked() {
        return nodes.size() >= ring.nodes().size();
    }

    boolean areFilesGone() {
        return nodes.stream().anyMatch(NodeReport::areFilesGone);
    }

    /** Returns whether each process that has sent an earlier report still answers. */
    boolean hasAllProcessesOf(ReplicaReports earlier) {
        return earlier.nodes.stream()
                .filter(NodeReport::isUp)
                .allMatch(old -> nodes.stream()
                        .anyMatch(node -> node.isUp()
                                && node.id() == old.id()
                                && node.processId().equals(old.processId())));
    }

    boolean doAllAnswer() {
        return nodes.stream().filter(NodeReport::isUp).count()
                >= Math.max(nodes.size(), ring.nodes().size());
    }

    IntStream partitions() {
        return IntStream.range(0, ring.partitions());
    }

    boolean areAllWritable() {
        return partitions().allMatch(this::isWritable);
    }

    /** Returns whether the partition has a majority of working disks. */
    boolean isWritable(int partition) {
        return 2 * sources(partition).stream().filter(NodeReport::canWrite).count() > replicaCount();
    }

    private int replicaCount() {
        return Math.min(ring.replicas(), ring.nodes().size());
    }

    /** Returns the nodes that have a state of the partition, the most up-to-date first. */
    List<NodeReport> sources(int partition) {
        return nodes.stream()
                .filter(node -> node.number(partition, "applied_index", 0) > 0)
                .sorted(Comparator.comparingLong(node -> -node.number(partition, "applied_index", 0)))
                .toList();
    }

    long appliedIndex(int partition) {
        return highest(partition, "applied_index");
    }

    /**
     * Returns the last index that a node may have acknowledged. A restart forgets the commit index (Figure 2). So each
     * entry of a log counts, unless the newest leader or all replicas have caught up.
     */
    long acknowledgedIndex(int partition) {
        List<NodeReport> caughtUp = nodes.stream()
                .filter(node -> node.text(partition, "caught_up").equals("true"))
                .toList();
        long replicas =
                nodes.stream().filter(node -> node.hasReplica(partition)).count();
        long term = highest(partition, "term");
        boolean isCommitKnown = caughtUp.size() >= Math.max(replicas, replicaCount())
                || caughtUp.stream()
                        .anyMatch(node -> node.leads(partition) && node.number(partition, "term", 0) == term);
        return highest(partition, isCommitKnown ? "commit_index" : "last_index");
    }

    private long highest(int partition, String name) {
        return nodes.stream()
                .mapToLong(node -> node.number(partition, name, 0))
                .max()
                .orElse(0);
    }
}
