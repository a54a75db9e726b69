package io.ringleader.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.ReportDraft;
import io.ringleader.ring.Ring;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A partition of 100 bytes has one replica and gets two more. */
class MovesTest {
    private static final Ring THREE_NODES = Ring.build(List.of(1, 2, 3), 1, 3, 64, 1.25);

    private static NodeReport replica(int node, String role, String standing) {
        Map<String, String> raft = Map.of("0:role", role, "0:standing", standing, "0:bytes", "100", "0:leader", "1");
        return new ReportDraft(node, "node-" + node).with("stats raft", raft).parse();
    }

    @Test
    void everyReplicaThatDoesNotVoteYetIsLeftToCopy() {
        NodeReport leader = replica(1, "leader", "voter");

        assertThat(Moves.of(THREE_NODES, List.of(leader)).leftBytes()).isEqualTo(200);
        assertThat(Moves.of(THREE_NODES, List.of(leader, replica(2, "follower", "learner")))
                        .leftBytes())
                .isEqualTo(200);
        assertThat(Moves.of(THREE_NODES, List.of(leader, replica(2, "follower", "voter")))
                        .leftBytes())
                .isEqualTo(100);
    }
}
