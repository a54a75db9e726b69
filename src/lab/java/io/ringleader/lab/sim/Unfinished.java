package io.ringleader.lab.sim;

import io.ringleader.node.status.NodeFacts;
import java.util.List;
import java.util.Set;

/** The state of unfinished commands that the nodes of the cluster still hold. */
record Unfinished(SimCluster cluster) {
    /** The row of {@code stats memory} for prepared transactions. {@code Node.unfinished} checks all budgets. */
    private static final Set<String> QUEUES = Set.of("transactions");

    private static final int LOOKS = 400;
    private static final long PAUSE_MILLIS = 23;

    /** Waits until no node holds anything of an unfinished command. */
    void awaitNone(long maxMillis) {
        long deadlineMillis = cluster.nowMillis() + maxMillis;
        while (!toString().isEmpty()) {
            if (cluster.nowMillis() > deadlineMillis) {
                throw cluster.failure(toString(), null);
            }
            cluster.runMillis(PAUSE_MILLIS);
        }
        requireEmptyQueues();
    }

    /**
     * Requires that no node still counts memory for unfinished commands. Otherwise the node would one day refuse
     * commands although it has room. Looks several times, because a leader may just have appended a time stamp.
     */
    private void requireEmptyQueues() {
        for (int id : cluster.nodes()) {
            for (int looks = 1; cluster.isAwake(id) && !counted(id).isEmpty(); looks++) {
                if (looks == LOOKS) {
                    throw cluster.failure("No client waits, but node " + id + " still counts " + counted(id), null);
                }
                cluster.runMillis(PAUSE_MILLIS);
            }
        }
    }

    private List<NodeFacts.Queue> counted(int id) {
        return cluster.facts(id).queues().stream()
                .filter(row -> QUEUES.contains(row.name()) && row.bytes() != 0)
                .toList();
    }

    @Override
    public String toString() {
        for (int id : cluster.nodes()) {
            String left = cluster.isUp(id) ? cluster.node(id).unfinished() : "";
            if (!left.isEmpty()) {
                return "Node " + id + " still holds " + left;
            }
        }
        return "";
    }
}
