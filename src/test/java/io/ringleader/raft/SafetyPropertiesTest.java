package io.ringleader.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.script.RaftCluster;
import io.ringleader.lab.script.SafetyProperties;
import org.junit.jupiter.api.Test;

/** Tests the only property that no level of {@code make play} breaks. {@code LevelTest} tests the other properties. */
class SafetyPropertiesTest {
    private final RaftCluster cluster = RaftCluster.of(3);

    @Test
    void aLeaderThatDeletesAnEntryIsNoticed() {
        cluster.elect(1);
        cluster.propose(1, "hello");

        cluster.node(1).raft().state().log.truncateFrom(2);
        cluster.properties.check();

        assertThat(cluster.properties.broken())
                .contains(new SafetyProperties.Broken(
                        "Leader Append-Only", "§5.3", "node 1 leads term 1 and has deleted its entry 2@1"));
    }
}
