package io.ringleader.cli.client;

import io.ringleader.node.status.ReplicaReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The latest reports of the nodes, from a command that asks them repeatedly. It decides for all commands which replicas are in step.
 *
 * <p>A replica is <em>in step</em> if it votes in the current term, and has applied the log that its leader had when the command began. That log has
 * all entries that were committed then (§5.4.1). Later entries do not count, because under load a follower nearly always has an
 * unapplied entry.
 */
public final class NodePoll {
    /** The end of the log that the replicas of a partition must apply. */
    private record Goal(long term, boolean isOfLeader, long index) {
        static final Comparator<Goal> BY_LEADER =
                Comparator.comparingLong(Goal::term).thenComparing(Goal::isOfLeader);

        static Goal of(ReplicaReport replica) {
            return new Goal(replica.term(), replica.leads(), replica.lastIndex());
        }
    }

    private final List<NodeReport> reports;
    private final Map<Integer, Goal> goals;

    private NodePoll(List<NodeReport> reports, Map<Integer, Goal> goals) {
        this.reports = List.copyOf(reports);
        this.goals = goals;
    }

    /** Begins a poll with the first reports. */
    public static NodePoll of(List<NodeReport> reports) {
        return new NodePoll(List.of(), Map.of()).next(reports);
    }

    /** Returns the poll with newer reports. A new leader sets a new goal, because it may lack the end of the old leader's log. */
    public NodePoll next(List<NodeReport> newer) {
        Map<Integer, Goal> kept = new HashMap<>(goals);
        newestLogs(newer)
                .forEach((partition, goal) ->
                        kept.merge(partition, goal, (old, now) -> Goal.BY_LEADER.compare(now, old) > 0 ? now : old));
        return new NodePoll(newer, kept);
    }

    /** Takes the log of the leader. If the leader has not reported, takes the longest log in the highest term. */
    private static Map<Integer, Goal> newestLogs(List<NodeReport> nodes) {
        Comparator<Goal> order = Goal.BY_LEADER.thenComparingLong(Goal::index);
        Map<Integer, Goal> newest = new HashMap<>();
        for (NodeReport node : nodes) {
            for (ReplicaReport replica : node.replicas().values()) {
                newest.merge(
                        replica.partition(),
                        Goal.of(replica),
                        (one, other) -> order.compare(other, one) > 0 ? other : one);
            }
        }
        return newest;
    }

    public List<NodeReport> reports() {
        return reports;
    }

    /** Returns false if the node has no replica of the partition, or has not answered. */
    public boolean isInStep(NodeReport node, int partition) {
        Goal goal = goals.get(partition);
        return votes(node, partition)
                && node.hasReplica(
                        partition, replica -> replica.term() == goal.term && replica.appliedIndex() >= goal.index);
    }

    /**
     * Returns whether it is worth asking again, because a voter is not in step yet. A partition without a leader, or with a
     * replica on a node that is down, does not count: it cannot get all its replicas in step.
     */
    public boolean awaitsVoter() {
        Leaders leaders = new Leaders(reports);
        return goals.keySet().stream()
                .anyMatch(partition -> leaders.of(partition)
                        .report()
                        .filter(leader -> awaitsVoter(leader, partition))
                        .isPresent());
    }

    private boolean awaitsVoter(NodeReport leader, int partition) {
        List<Integer> followers = leader.followers(partition);
        return reports.stream().allMatch(node -> node.isUp() || !followers.contains(node.id()))
                && reports.stream().anyMatch(node -> votes(node, partition) && !isInStep(node, partition));
    }

    private static boolean votes(NodeReport node, int partition) {
        return node.hasReplica(partition, replica -> !replica.isLearner());
    }
}
