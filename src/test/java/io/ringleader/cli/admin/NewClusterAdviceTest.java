package io.ringleader.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.cluster.ClusterEntry;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What operators read about nodes with empty directories. */
class NewClusterAdviceTest {
    private final OneThreadCluster cluster = new OneThreadCluster(1);

    private String status() throws InterruptedException {
        cluster.runMillis(3_000);
        List<NodeTarget> nodes = NodeTarget.of(cluster.ring(), new Terminal(cluster, 60_000));
        StringWriter text = new StringWriter();
        new ClusterReport(NodeTarget.askCluster(nodes, Optional.empty(), 2_000), Optional.of(cluster.ring()))
                .print(new PrintWriter(text), Optional.empty(), "shop.toml");
        return text.toString();
    }

    @Test
    void twoOfThreeNewNodesNeedTheThirdNodeAndNoRecovery() throws InterruptedException {
        List.of(1, 2).forEach(cluster::start);
        assertThat(status())
                .contains("A new cluster begins when all its nodes are up")
                .doesNotContain("recover");
    }

    @Test
    void twoEmptyNodesBesideANodeWithDataNeedARecovery() throws InterruptedException {
        cluster.start().awaitLeaders().awaitVoters();
        List.of(1, 2).forEach(cluster::restartEmpty);
        assertThat(status()).contains("ringleader recover").doesNotContain("A new cluster");
    }

    @Tag("check")
    @Test
    void aNodeWithANewDiskSaysThatItCopiesItsReplicas() {
        cluster.start().awaitLeaders().awaitVoters();
        try (CapturedLog log = new CapturedLog(ClusterEntry.class.getName(), Level.INFO)) {
            cluster.restartEmpty(2);
            cluster.runMillis(2_000);
            assertThat(log.warnings()).anyMatch(line -> line.contains("It copies the replicas"));
        }
    }
}
