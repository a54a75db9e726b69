package io.ringleader.cli.admin;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RepartitionState;
import io.ringleader.cli.common.Manual;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What {@code ringleader status} says about repartitions. */
record RepartitionAdvice(List<NodeReport> nodes) {
    Optional<String> onUnfinished(String fileName) {
        List<Integer> late = ids(RepartitionState.lateNodes(nodes));
        List<NodeReport> others = new ArrayList<>(nodes);
        others.removeAll(RepartitionState.nodesThatMissed(nodes));
        return RepartitionState.unfinished(others)
                .filter(_ ->
                        !late.isEmpty() || RepartitionState.nodesBehind(others).isEmpty())
                .map(target -> "A REPARTITION IS UNFINISHED, so "
                        + (late.isEmpty() ? "clients get errors" : "nodes " + late + " serve nothing")
                        + ". Unless its command still runs, finish it with: ringleader repartition --config " + fileName
                        + " --partitions " + target.partitions()
                        + (target.wantsPartitionKeys() ? " --partition-keys" : ""));
    }

    Optional<String> onMissed() {
        List<NodeReport> missed = RepartitionState.nodesThatMissed(nodes).stream()
                .filter(node -> !node.replicas().isEmpty())
                .toList();
        boolean areSilent = missed.stream().allMatch(NodeReport::isReverted);
        return missed.isEmpty()
                ? Optional.empty()
                : Optional.of("Nodes " + ids(missed) + " HAVE MISSED A REPARTITION, and "
                        + (areSilent ? "serve nothing" : "MAY SERVE OLD DATA")
                        + ". Stop them, keep their directories, and see " + Manual.REVERTED_NODES);
    }

    /** Names the nodes that have missed a repartition and have no replicas, such as a node that has waited for its {@code apply}. */
    Optional<String> onOutsiders() {
        List<NodeReport> outsiders = RepartitionState.nodesThatMissed(nodes).stream()
                .filter(node -> node.replicas().isEmpty())
                .toList();
        return outsiders.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "Nodes " + ids(outsiders) + " are OUTSIDE THE REPARTITIONED CLUSTER, because the ring did not"
                                + " have them. They hold no items. Stop them. To add them, move their directories away, write them into"
                                + " the file that \"ringleader ring\" prints, and increment its version. Then start them with this"
                                + " file, and apply it");
    }

    private static List<Integer> ids(List<NodeReport> reports) {
        return reports.stream().map(NodeReport::id).toList();
    }

    Optional<String> onOldFiles() {
        List<Integer> writing = ids(nodes.stream()
                .filter(node -> node.general().missingSnapshots() > 0)
                .toList());
        if (!writing.isEmpty()) {
            return Optional.of("Nodes " + writing + " are writing the snapshots of their new partitions. Until then,"
                    + " they NEED before-ring-... in their data directories");
        }
        List<Integer> ids = nodes.stream()
                .filter(node -> node.general().hasOldRings())
                .map(NodeReport::id)
                .toList();
        return ids.isEmpty() || RepartitionState.unfinished(nodes).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "Nodes " + ids
                                + " keep their files from before a repartition. When you trust the new partitions, delete before-ring-... in their data directories");
    }
}
