package io.ringleader.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingOrder;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.node.OneThreadCluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests which orders for a new ring a cluster of three nodes accepts, and which it refuses. */
class RingOrdersTest {
    private final OneThreadCluster cluster = new OneThreadCluster(1);

    private RingRecord ring(int version, Consumer<ClusterOptions> change) {
        return cluster.options().changed(change).ringRecord().withVersion(version);
    }

    /** Another ring with the same nodes. */
    private RingRecord next() {
        return ring(2, options -> options.replicas = 1);
    }

    private String order(RingRecord ring, String secret) {
        byte[] order = RingOrder.of(ring, cluster.config().name(), Optional.of(secret));
        return "append " + RingOrder.KEY + " 0 0 " + order.length + "\r\n"
                + new String(order, StandardCharsets.ISO_8859_1);
    }

    private void requireRefused(String order, String reason) {
        cluster.start().awaitLeaders();
        assertThat(cluster.client(1).ask(order)).startsWith("CLIENT_ERROR ").contains(reason);
        assertThat(cluster.client(1).ask("stats ring")).startsWith("STAT version 1\r\n");
    }

    @Test
    void theSameOrderTwiceIsOneChange() {
        cluster.start().awaitLeaders();
        assertThat(cluster.client(1).ask(order(next(), ""))).isEqualTo("STORED");
        cluster.runMillis(1_000);
        assertThat(cluster.client(2).ask(order(next(), ""))).isEqualTo("STORED");
        assertThat(cluster.client(3).ask("stats ring")).startsWith("STAT version 2\r\n");
    }

    @Test
    void aNodeThatCanOpenNoFilesGivesUpItsReplicasLater() {
        cluster.start().awaitLeaders();
        cluster.disk(3).faults().setDescriptorsGone(true);
        assertThat(cluster.client(1).ask(order(next(), ""))).isEqualTo("STORED");
        cluster.runMillis(3_000);
        cluster.disk(3).faults().setDescriptorsGone(false);
        cluster.awaitPlacement();
    }

    @Test
    void ofTwoSimultaneousOrdersOneIsRefused() {
        cluster.start().awaitLeaders();
        List<String> answers = new ArrayList<>();
        cluster.client(1).send(order(next(), ""), answers::add);
        cluster.client(2).send(order(ring(2, options -> options.replicas = 2), ""), answers::add);
        cluster.runMillis(2_000);
        assertThat(answers)
                .hasSize(2)
                .contains("STORED")
                .anyMatch(answer ->
                        answer.startsWith("CLIENT_ERROR ") && answer.contains("ring 2 is in force and differs"));
    }

    /** Suppose an operator repeats an order: the second one may arrive first. */
    @Test
    void twoEqualOrdersBothSucceed() {
        cluster.start().awaitLeaders();
        List<String> answers = new ArrayList<>();
        cluster.client(1).send(order(next(), ""), answers::add);
        cluster.client(2).send(order(next(), ""), answers::add);
        cluster.runMillis(2_000);
        assertThat(answers).containsExactly("STORED", "STORED");
    }

    @Test
    void theVersionMustBeTheNext() {
        requireRefused(order(next().withVersion(1), ""), "give yours version 2");
        requireRefused(order(next().withVersion(3), ""), "give yours version 2");
    }

    @Test
    void theNumberOfPartitionsStays() {
        requireRefused(order(ring(2, options -> options.partitions = 8), ""), "but the cluster has 4.");
    }

    @Test
    void aNewNodeMustRun() {
        RingRecord four = ring(2, options -> options.nodes = 4);
        requireRefused(order(four, ""), "node 4 (" + four.nodes().get(3).peer() + ") is new and does not answer");
    }

    /** Operators ask the nodes in the order of their file, and the new node may be the first. */
    @Test
    void aNewNodeMayBeAskedToAddItself() {
        OneThreadCluster four = OneThreadCluster.running(1, options -> options.spares = 1);
        RingRecord next = four.options()
                .changed(options -> options.nodes = 4)
                .ringRecord()
                .withVersion(2);
        four.use(4, four.file(next));
        four.start(4);
        four.runUntil(() -> four.node(4).ring().isPresent(), 5_000, "node 4 belongs to the cluster");
        assertThat(four.client(4).ask(order(next, ""))).isEqualTo("STORED");
        four.awaitPlacement();
    }

    @Test
    void anOrderWithoutTheSecretChangesNothing() {
        requireRefused(order(next(), "a guess"), "cluster.peer_secret is not that of this cluster");
    }

    @Test
    void aNodeWithoutAClusterTakesNoOrders() {
        cluster.start(1);
        assertThat(cluster.client(1).ask(order(next(), "")))
                .startsWith("SERVER_ERROR ")
                .contains("this node is new and does not belong to a cluster yet");
        assertThat(cluster.client(1).ask("stats ring")).isEqualTo("END");
    }
}
