package io.ringleader.cli.admin;

import io.ringleader.node.status.ReplicaReport;
import java.util.List;
import java.util.Optional;

/**
 * What {@code ringleader status --json} prints.
 *
 * @param well whether the cluster is healthy, see {@link ClusterReport#isWell}. The exit code of the command depends on
 *     this
 * @param partitions empty if nodes of unrelated clusters answer, and it is unclear which cluster counts
 * @param ring the version of the ring in force; 0 if unknown
 * @param moving the partitions whose replicas are not yet on the nodes that the ring names
 * @param fileDiffers whether the configuration file describes another ring, and its version is not lower
 * @param settings a sentence for each setting that needs the operator's attention
 * @param formerMembers the refused processes that have missed the last recovery, and may serve as a second cluster
 */
public record ClusterFacts(
        boolean well,
        List<Node> nodes,
        List<Partition> partitions,
        long ring,
        List<Integer> moving,
        boolean fileDiffers,
        List<String> settings,
        List<String> formerMembers) {
    /**
     * @param id id of the node; 0 if unknown
     * @param state {@code up}, or what is wrong with the node
     * @param leads how many partitions the node leads
     * @param version release of the node, for example 1.2.0; empty if the node is down
     * @param commit the commit from which the node's program was built; empty if the node is down
     * @param proxies how many proxies have a link to the node; null in JSON if the node is down
     */
    record Node(
            int id,
            String client,
            boolean up,
            String state,
            long replicas,
            long leads,
            String version,
            String commit,
            Optional<Long> proxies) {}

    /**
     * The state of a partition, as its leader has reported it.
     *
     * <p>If the partition has no leader, or if {@code ringleader status} has not asked the leader, most values are
     * unknown. Then {@code whole} is false, {@code term} is the highest term that any node has reported, and all fields
     * after {@code term} are 0 or empty. If the command has not asked the leader, it assumes that the leader works, so
     * {@code writable} is true.
     *
     * @param leader id of the leader; 0 if there is none
     * @param whole whether all replicas are {@linkplain io.ringleader.cli.client.NodePoll in step}
     * @param electedMillis when the leader was elected, by the leader's clock; 0 if the leader does not know it
     */
    public record Partition(
            int partition,
            int leader,
            boolean writable,
            boolean whole,
            long term,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            long electedMillis,
            String reason,
            List<Follower> followers) {}

    /**
     * @param lag how many entries of the leader's log the follower has not acknowledged
     * @param sync how the leader brings the follower up to date
     */
    record Follower(int node, boolean up, long lag, ReplicaReport.Sync sync) {}
}
