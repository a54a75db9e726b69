package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RepartitionState;
import java.util.List;
import java.util.Optional;

/** What {@code ringleader status} says about repartitions. */
record RepartitionAdvice(List<NodeReport> nodes) {
    Optional<String> onUnfinished(String fileName) {
        List<Integer> behind =
                RepartitionState.nodesBehind(nodes).stream().map(NodeReport::id).toList();
        return RepartitionState.unfinished(nodes)
                .map(target -> "A REPARTITION IS UNFINISHED, so "
                        + (behind.isEmpty() ? "clients get errors" : "nodes " + behind + " serve nothing")
                        + ". Unless its command still runs, finish it with: ringleader repartition --config " + fileName
                        + " --partitions " + target.partitions()
                        + (target.wantsPartitionKeys() ? " --partition-keys" : ""));
    }

    Optional<String> onOldFiles() {
        List<Integer> ids = nodes.stream()
                .filter(node -> node.general("old_ring_directories", 0) > 0)
                .map(NodeReport::id)
                .toList();
        return ids.isEmpty() || RepartitionState.unfinished(nodes).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "Nodes " + ids
                                + " keep their files from before a repartition. When you trust the new partitions, delete before-ring-... in their data directories");
    }
}
