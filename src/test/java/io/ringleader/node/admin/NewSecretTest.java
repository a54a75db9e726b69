package io.ringleader.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.node.OneThreadCluster;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An operator changes {@code peer_secret} node by node. */
class NewSecretTest {
    private static final Optional<String> OLD = Optional.of("the secret that has leaked");

    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> options.peerSecret = OLD);

    private void restartAll(Optional<String> previous) {
        for (int node : cluster.nodes()) {
            cluster.kill(node);
            cluster.configure(node, cluster.file(cluster.ring(), options -> {
                options.peerSecret = Optional.of("the secret that nobody else knows");
                options.previousPeerSecret = previous;
            }));
            cluster.start(node);
            cluster.runMillis(2_000);
            assertThat(cluster.stats(node, "stats")).containsEntry("nodes_reached", "2");
        }
    }

    /** Sends an order that is signed with the old secret. */
    private String orderNextRing() {
        RingRecord now = cluster.ring();
        return cluster.order(1, now.withVersion(now.version() + 1));
    }

    @Test
    void allNodesStayConnectedAndTheOldSecretEndsWithTheSecondRound() {
        restartAll(OLD);
        assertThat(orderNextRing()).isEqualTo("STORED");
        restartAll(Optional.empty());
        assertThat(orderNextRing()).contains("peer_secret is not that of this cluster");
    }
}
