package io.ringleader.proxy;

import static io.ringleader.invariant.Invariant.require;

import io.ringleader.config.RingRecord;
import io.ringleader.node.cluster.SettingsInForce;
import io.ringleader.node.link.NodeDescription;

/** The newest ring and settings that the nodes of one {@linkplain NodeDescription.Origin origin} have described. */
final class ClusterView {
    final NodeDescription.Origin origin;

    private NodeDescription withRing;
    private NodeDescription withRules;
    private SettingsInForce settings;

    ClusterView(NodeDescription first) {
        origin = first.origin();
        withRing = first;
        withRules = first;
        settings = first.rules().toSettings();
    }

    /**
     * Adopts all that is newer. Nodes follow the protections in their files before these are committed, so two nodes may have
     * different rules with the same version. Then the leader of partition 0 decides, whom each {@code flush_all} asks first.
     */
    void adopt(NodeDescription node) {
        require(node.origin().equals(origin), "a proxy follows only one cluster");
        withRing = node.ring().version() >= ring().version() ? node : withRing;
        long ahead = node.rules().version() - rules().version();
        if (ahead > 0 || (ahead == 0 && (node.rules().isOfLeader() || node.id() == withRules.id()))) {
            withRules = node;
            settings = node.rules().toSettings();
        }
    }

    /** Returns whether the node may be a restored machine that was the only replica, and so still serves its old data. */
    boolean mayBeReverted(NodeDescription node) {
        return node.ring().replicas() == 1 && node.ring().version() < ring().version();
    }

    NodeDescription withNewestRing() {
        return withRing;
    }

    RingRecord ring() {
        return withRing.ring();
    }

    NodeDescription.Rules rules() {
        return withRules.rules();
    }

    SettingsInForce settings() {
        return settings;
    }
}
