package io.ringleader.cli.admin;

import io.ringleader.cli.client.Leaders;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.RepartitionState;
import io.ringleader.cli.common.Manual;
import io.ringleader.config.RingRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides which cluster {@code ringleader status} counts, if nodes of unrelated clusters answer. Suppose an old disk returns
 * to a cluster that was restored from a backup. The command counts the only cluster whose partitions all have leaders. The
 * versions of the rings prove nothing, because a restored cluster begins with version 1.
 */
final class ClusterChoice {
    private static final String KEEP_DIRECTORIES = "Check the addresses, and start the missing nodes. Keep the"
            + " directories of ALL nodes, stop the nodes of the wrong cluster, and ask again";
    private static final String REPLACE_DIRECTORIES = "Check the addresses, and that the serving cluster has your data."
            + " If so, stop these nodes, move their directories away, and start them with empty directories and the file"
            + " of the serving cluster. Otherwise keep the directories of ALL nodes, and stop the serving cluster. See "
            + Manual.REVERTED_NODES;

    private final List<NodeReport> nodes;
    /** The nodes of each cluster. A node that is down or new belongs to none. */
    private final List<List<NodeReport>> sides;
    /** Empty if the nodes belong to one cluster, or if {@link #isUndecided}. */
    private final Optional<List<NodeReport>> chosen;

    ClusterChoice(List<NodeReport> nodes) {
        this.nodes = nodes;
        sides = sidesOf(nodes);
        List<List<NodeReport>> serving = areSeveral()
                ? sides.stream()
                        .filter(side -> partitions(side) > 0 && led(side) == partitions(side))
                        .toList()
                : List.of();
        chosen = serving.size() == 1 ? Optional.of(serving.get(0)) : Optional.empty();
    }

    private static List<List<NodeReport>> sidesOf(List<NodeReport> nodes) {
        List<List<NodeReport>> sides = new ArrayList<>();
        for (NodeReport node : nodes) {
            if (node.clusterId().isPresent() && sides.stream().noneMatch(side -> side.contains(node))) {
                sides.add(nodes.stream()
                        .filter(other -> other.clusterId().isPresent() && RepartitionState.areRelated(node, other))
                        .toList());
            }
        }
        return sides;
    }

    boolean areSeveral() {
        return sides.size() > 1;
    }

    /** Whether there are several clusters, and none or more than one has all its leaders. */
    boolean isUndecided() {
        return areSeveral() && chosen.isEmpty();
    }

    /** Returns the reports, in which the nodes of the clusters that do not count are down. */
    List<NodeReport> counted() {
        return chosen.map(this::seenFrom).orElse(nodes);
    }

    /** Returns the nodes of the clusters that do not count, as they are in {@link #counted}. */
    List<NodeReport> strangers() {
        return counted().stream().filter(node -> !nodes.contains(node)).toList();
    }

    private List<NodeReport> seenFrom(List<NodeReport> side) {
        return nodes.stream()
                .map(node -> node.clusterId().isEmpty() || side.contains(node)
                        ? node
                        : NodeReport.silent(
                                side.stream().anyMatch(own -> own.id() == node.id()) ? 0 : node.id(),
                                node.address(),
                                "it belongs to another cluster"))
                .toList();
    }

    private static int partitions(List<NodeReport> side) {
        return NodeReport.ringOf(side).map(RingRecord::partitions).orElse(0);
    }

    private int led(List<NodeReport> side) {
        return partitions(side)
                - new Leaders(seenFrom(side)).leaderless(partitions(side)).size();
    }

    /** Returns how many partitions the node leads in its own cluster. */
    long ledBy(NodeReport node) {
        return sides.stream()
                .filter(side -> side.contains(node))
                .map(Leaders::new)
                .flatMap(leaders -> node.replicas().keySet().stream().map(leaders::of))
                .filter(leader -> leader.node() == node.id())
                .count();
    }

    /** Returns the lines that name the clusters, and say what to do. Returns no lines if there is one cluster. */
    List<String> advice(boolean mayEitherSideBeNewer) {
        if (!areSeveral()) {
            return List.of();
        } else if (chosen.isPresent() && !mayEitherSideBeNewer) {
            return sides.stream()
                    .filter(side -> !side.equals(chosen.get()))
                    .map(side -> "Nodes " + ids(side) + " BELONG TO ANOTHER CLUSTER, and count as down: " + name(side)
                            + ". " + (fillsGapsOf(chosen.get(), side) ? REPLACE_DIRECTORIES : KEEP_DIRECTORIES))
                    .toList();
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                "The nodes belong to DIFFERENT CLUSTERS, and this command cannot tell which cluster has the right data:");
        sides.forEach(side -> lines.add("  Nodes " + ids(side) + " are " + name(side) + ". " + led(side) + " of "
                + partitions(side) + " partitions have a leader"));
        lines.add(KEEP_DIRECTORIES);
        return lines;
    }

    /**
     * Returns whether the strangers have the ids of members that the counted cluster lacks. Otherwise leaders prove little.
     * Suppose {@code replicas} is 1, and node 1 begins a cluster of its own on an empty disk. Only this new cluster has all
     * its leaders, but the other nodes have the data.
     */
    private static boolean fillsGapsOf(List<NodeReport> counted, List<NodeReport> strangers) {
        RingRecord ring = NodeReport.ringOf(counted).orElseThrow();
        return ids(strangers).stream()
                .allMatch(id -> ring.has(id) && !ids(counted).contains(id));
    }

    private static List<Integer> ids(List<NodeReport> side) {
        return side.stream().map(NodeReport::id).toList();
    }

    private static String name(List<NodeReport> side) {
        NodeReport first = side.get(0);
        return "the cluster " + first.settings().clusterName() + " with the id "
                + first.clusterId().orElseThrow() + ", at "
                + side.stream().map(NodeReport::address).collect(Collectors.joining(", "));
    }
}
