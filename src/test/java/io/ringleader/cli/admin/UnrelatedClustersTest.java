package io.ringleader.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.client.NodeTarget;
import io.ringleader.cli.client.ReportDraft;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.node.OneThreadCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code status} says if real nodes of two clusters answer. The old cluster has more partitions, and a higher ring. */
class UnrelatedClustersTest {
    private final OneThreadCluster old = OneThreadCluster.ofSize(1, 3, 8);
    private final OneThreadCluster restored = OneThreadCluster.ofSize(2, 3, 4);
    private final RingRecord file = restored.ring();

    UnrelatedClustersTest() {
        old.awaitVoters();
        old.apply(3, 1, 2, 3);
        restored.awaitVoters();
    }

    private static List<NodeReport> ask(OneThreadCluster cluster) throws InterruptedException {
        cluster.runMillis(4_000);
        return NodeTarget.ask(
                NodeTarget.of(cluster.config().ringRecord(), new Terminal(cluster, 60_000)), Optional.empty(), 2_000);
    }

    private String status(List<NodeReport> nodes) {
        ClusterReport report = new ClusterReport(nodes, Optional.of(file));
        StringWriter text = new StringWriter();
        report.print(new PrintWriter(text), Optional.empty(), "new.toml");
        assertThat(report.isWell()).as(text.toString()).isFalse();
        return text.toString();
    }

    private void returnOldDisk() {
        old.crash(3);
        restored.crash(3);
        restored.endRaftChecks();
        restored.replaceDisk(3, old.disk(3).copy(3));
        restored.configure(3, old.config());
        restored.start(3);
    }

    private static NodeReport refusing(NodeReport node, int formerMember) {
        return new NodeReport(
                node.id(),
                node.address(),
                node.problem(),
                node.settings(),
                node.replicas(),
                node.general(),
                node.ring(),
                node.shared(),
                node.file(),
                ReportDraft.refusing(formerMember, "old:12211"));
    }

    @Test
    void aNodeWithAnOldDiskIsNamedAndCountsAsDown() throws InterruptedException {
        returnOldDisk();

        assertThat(status(ask(restored)))
                .contains("2 of 3 nodes are up", "4 of 4 partitions have a leader", "3:0(down)")
                .contains("Nodes [3] BELONG TO ANOTHER CLUSTER", "move their directories away")
                .contains("that the serving cluster has your data")
                .doesNotContain("recover", "delete", "describes another ring");
    }

    @Test
    void theAdviceLeadsToAHealthyCluster() throws InterruptedException {
        returnOldDisk();
        restored.configure(3, restored.config());
        restored.restartEmpty(3);
        restored.awaitPlacement();

        assertThat(new ClusterReport(ask(restored), Optional.of(file)).isWell()).isTrue();
    }

    /** Only the cluster of node 1 has all its leaders, but nodes 2 and 3 have the only copies of their items. */
    @Test
    void aNodeThatBeginsItsOwnClusterDoesNotGetTheRealNodesEmptied() throws InterruptedException {
        OneThreadCluster real = OneThreadCluster.running(3, options -> {
            options.replicas = 1;
            options.partitions = 4;
        });
        real.crash(1);
        OneThreadCluster alone = OneThreadCluster.running(4, options -> {
            options.nodes = 1;
            options.replicas = 1;
            options.partitions = 1;
        });
        List<NodeReport> nodes = new ArrayList<>(ask(real));
        nodes.set(0, ask(alone).get(0));

        assertThat(status(nodes))
                .contains("Nodes [2, 3] BELONG TO ANOTHER CLUSTER", "Keep the directories of ALL nodes")
                .doesNotContain("recover", "empty", "away");
    }

    @Test
    void bothSidesAreNamedIfNeitherHasLeaders() throws InterruptedException {
        returnOldDisk();
        restored.crash(2);

        assertThat(status(ask(restored)))
                .contains("DIFFERENT CLUSTERS", "Nodes [1]", "Nodes [3]", "Keep the directories of ALL nodes")
                .doesNotContain("recover", "empty", "away");
    }

    @Test
    void bothSidesAreNamedIfBothHaveLeaders() throws InterruptedException {
        List<NodeReport> nodes = new ArrayList<>(ask(restored));
        nodes.addAll(ask(old));

        assertThat(status(nodes))
                .contains("DIFFERENT CLUSTERS", "4 of 4 partitions have a leader", "8 of 8 partitions have a leader")
                .doesNotContain("recover", "empty", "away");
        ClusterFacts facts = new ClusterReport(nodes, Optional.empty()).facts(Optional.empty());
        assertThat(facts.nodes().stream().mapToLong(ClusterFacts.Node::leads).sum())
                .isEqualTo(4 + 8);
    }

    /** A node of a recovered cluster takes each node with its secret and another id for a former member. */
    @Test
    void anOldDiskDoesNotBlameTheClusterThatServes() throws InterruptedException {
        returnOldDisk();
        List<NodeReport> nodes = new ArrayList<>(ask(restored));
        nodes.set(2, refusing(nodes.get(2), 1));

        assertThat(status(nodes)).contains("Nodes [3] BELONG TO").doesNotContain("FORMER MEMBERS");
    }

    @Test
    void aRepartitionedFormerMemberWithAnotherIdKeepsItsDirectory() throws InterruptedException {
        returnOldDisk();
        List<NodeReport> nodes = new ArrayList<>(ask(restored));
        NodeReport third = nodes.get(2);
        nodes.set(0, refusing(nodes.get(0), 3));
        nodes.set(
                2,
                new NodeReport(
                        3,
                        third.address(),
                        third.problem(),
                        third.settings(),
                        third.replicas(),
                        third.general(),
                        Optional.of(file.repartitioned(8, false)),
                        third.shared(),
                        third.file(),
                        third.recovery()));

        assertThat(status(nodes))
                .contains("EITHER SIDE MAY HAVE THE NEWER DATA")
                .doesNotContain("away");
    }
}
