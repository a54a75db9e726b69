package io.ringleader.cli.backup;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.config.RingRecord;
import io.ringleader.node.status.ReplicaReport;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** What the nodes say about their replicas, before a backup, or after a {@link MemoryBackup} has copied them. */
record ReplicaReports(RingRecord ring, List<NodeReport> nodes) {
    static final String NAME_EACH_NODE =
            "The addresses in the ring do not lead to this cluster, so name each node with --node";

    boolean areAllAsked() {
        return nodes.size() >= ring.nodes().size();
    }

    boolean areFilesGone() {
        return nodes.stream().anyMatch(node -> node.general().areFilesGone());
    }

    /** Returns whether each process that has sent an earlier report still answers. */
    boolean hasAllProcessesOf(ReplicaReports earlier) {
        return earlier.nodes.stream()
                .filter(NodeReport::isUp)
                .allMatch(old -> nodes.stream().anyMatch(node -> node.id() == old.id() && node.isOfSameProcess(old)));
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

    /** Returns the nodes that have a state of the partition, the most up-to-date first. Among equals, hanging disks come last. */
    List<NodeReport> sources(int partition) {
        return nodes.stream()
                .filter(node -> node.hasReplica(partition, replica -> replica.appliedIndex() > 0))
                .sorted(Comparator.<NodeReport>comparingLong(
                                node -> -node.replicas().get(partition).appliedIndex())
                        .thenComparing(NodeReport::doesDiskHang))
                .toList();
    }

    long appliedIndex(int partition) {
        return highest(partition, ReplicaReport::appliedIndex);
    }

    /**
     * Returns the last index that a node may have acknowledged. A restart forgets the commit index (Figure 2). So each
     * entry of a log counts, unless the newest leader or all replicas have caught up.
     */
    long acknowledgedIndex(int partition) {
        List<ReplicaReport> replicas = replicas(partition);
        List<ReplicaReport> caughtUp =
                replicas.stream().filter(ReplicaReport::isCaughtUp).toList();
        long term = highest(partition, ReplicaReport::term);
        boolean isCommitKnown = caughtUp.size() >= Math.max(replicas.size(), replicaCount())
                || caughtUp.stream().anyMatch(replica -> replica.leads() && replica.term() == term);
        return highest(partition, isCommitKnown ? ReplicaReport::commitIndex : ReplicaReport::lastIndex);
    }

    private long highest(int partition, ToLongFunction<ReplicaReport> number) {
        return replicas(partition).stream().mapToLong(number).max().orElse(0);
    }

    private List<ReplicaReport> replicas(int partition) {
        return nodes.stream().flatMap(node -> node.replica(partition).stream()).toList();
    }
}
