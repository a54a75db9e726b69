package io.ringleader.lab.sim;

import io.ringleader.node.status.NodeFacts;

/** The state of unfinished commands that the nodes of the cluster still hold. */
record Unfinished(SimCluster cluster) {
    /** Describes the first such state; empty if there is none. */
    String first() {
        for (int id : cluster.nodes()) {
            String left = cluster.isUp(id) ? cluster.node(id).unfinished() : "";
            if (!left.isEmpty()) {
                return "Node " + id + " still holds " + left;
            } else if (cluster.isAwake(id)
                    && cluster.facts(id).queues().stream().anyMatch(Unfinished::isPrepared)) {
                return "Node " + id + " still counts memory for prepared transactions";
            }
        }
        return "";
    }

    private static boolean isPrepared(NodeFacts.Queue row) {
        return row.name().equals("transactions") && row.bytes() != 0;
    }
}
