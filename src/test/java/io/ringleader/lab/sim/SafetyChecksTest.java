package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ringleader.lab.sim.check.SafetyChecks;
import io.ringleader.lab.sim.check.SpecChecks;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that the checks of a simulated run notice a disk that has lost durable state, although its node does not. */
class SafetyChecksTest {
    @BeforeAll
    static void beQuiet() {
        ((Logger) LoggerFactory.getLogger("io.ringleader")).setLevel(Level.OFF);
    }

    private static void write(SimCluster cluster, String value) {
        TextClient client = cluster.client(cluster.leaderOf(0));
        assertThat(client.ask(TextClient.set("k", 0, value))).isEqualTo("STORED");
        cluster.runMillis(50);
        client.close();
    }

    private static void restartAFollowerThatForgotAnEntry(NodeObserver checks) {
        ClusterOptions options = new ClusterOptions();
        options.partitions = 1; // with more partitions, later records would show the loss to the node itself
        SimCluster cluster = new SimCluster(1, options, checks).start().awaitLeaders();
        write(cluster, "u");
        int follower = cluster.followerOf(0);
        cluster.disk(follower).faults().loseNextSync(path -> path.startsWith("wal"));
        write(cluster, "v");
        cluster.crash(follower);
        cluster.start(follower);
    }

    @Test
    void thePropertiesNoticeAForgottenEntry() {
        assertThatThrownBy(() -> restartAFollowerThatForgotAnEntry(new SafetyChecks(new Coverage())))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("Durability across restarts is broken in partition 0: server ");
    }

    @Test
    void theSpecificationNoticesAForgottenEntry() {
        assertThatThrownBy(() -> restartAFollowerThatForgotAnEntry(new SpecChecks()))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContainingAll("The specification is not followed", "which a crash cannot have left");
    }
}
