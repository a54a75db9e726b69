package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RepartitionState;
import java.util.List;
import java.util.Optional;

/** What {@code ringleader status} says about repartitions. */
record RepartitionAdvice(List<NodeReport> nodes) {
    Optional<String> onUnfinished(String fileName) {
        List<Integer> late = ids(RepartitionState.lateNodes(nodes));
        return RepartitionState.unfinished(nodes)
                .filter(any ->
                        !late.isEmpty() || RepartitionState.nodesBehind(nodes).isEmpty())
                .map(target -> "A REPARTITION IS UNFINISHED, so "
                        + (late.isEmpty() ? "clients get errors" : "nodes " + late + " serve nothing")
                        + ". Unless its command still runs, finish it with: ringleader repartition --config " + fileName
                        + " --partitions " + target.partitions()
                        + (target.wantsPartitionKeys() ? " --partition-keys" : ""));
    }

    Optional<String> onMissed() {
        List<NodeReport> missed = RepartitionState.nodesThatMissed(nodes);
        boolean areSilent = missed.stream().allMatch(NodeReport::isReverted);
        return missed.isEmpty()
                ? Optional.empty()
                : Optional.of("Nodes " + ids(missed) + " HAVE MISSED A REPARTITION, and "
                        + (areSilent ? "serve nothing" : "MAY SERVE OLD DATA")
                        + ". Stop them, keep their directories, and see \"A node has missed a repartition\" in"
                        + " docs/rare-procedures.md");
    }

    private static List<Integer> ids(List<NodeReport> reports) {
        return reports.stream().map(NodeReport::id).toList();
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
