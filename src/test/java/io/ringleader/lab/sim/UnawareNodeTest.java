package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Node 2 is reverted to a time when it was the only voter of a partition. Only node 1 knows better, and node 3 is new. The checked
 * clients must not reach the old data, but must still reach each node that keeps the guarantees.
 */
class UnawareNodeTest {
    private final OneThreadCluster cluster = OneThreadCluster.running(1, options -> {
        options.nodes = 2;
        options.replicas = 1;
        options.partitions = 2;
        options.spares = 1;
    });
    private final String key = cluster.keyOf(cluster.ledBy(2).get(0), 0);

    @BeforeEach
    void revertNode2() {
        cluster.set(1, key, "old");
        MachineSnapshot snapshot = MachineSnapshot.of(cluster, 2);
        cluster.set(1, key, "new");
        cluster.runUntil(() -> snapshot.isOlderThanMarkOn(cluster.disk(1)), 20_000, "node 1 knows the later log");
        cluster.crash(2);
        cluster.revert(2, snapshot);
        cluster.isolate(1);
        RingRecord grown = cluster.ring()
                .withVersion(2)
                .withNodes(1, List.of(cluster.member(1), cluster.member(2), cluster.member(3)));
        cluster.use(3, cluster.file(grown));
        cluster.start(3);
    }

    private void startNode2() {
        cluster.start(2);
        cluster.runMillis(3_000);
    }

    private boolean admitsCheckedClients(int node) {
        return !cluster.client(node).ask("stats settings").equals(TextClient.LOST);
    }

    @Test
    void aNewNodeServesTheOldDataOnlyToStrays() {
        startNode2();
        List<String> answers = new ArrayList<>();
        cluster.clientHost().strayClient(3).send("get " + key, answers::add);
        cluster.runUntil(() -> !answers.isEmpty(), 5_000, "the stray gets an answer");
        assertThat(answers.get(0)).contains("old");
        assertThat(List.of(1, 2, 3)).filteredOn(this::admitsCheckedClients).containsExactly(1);
    }

    @Test
    void aNewNodeKeepsItsCheckedClientsUntilTheUnawareNodeStarts() {
        TextClient client = cluster.client(3);
        assertThat(client.ask("stats settings")).isNotEqualTo(TextClient.LOST);
        startNode2();
        assertThat(client.ask("get " + key)).isEqualTo(TextClient.LOST);
    }

    @Test
    void allNodesAdmitCheckedClientsOnceTheRevertIsNoticed() {
        startNode2();
        ((SimCluster) cluster).machine(2).onRevertNoticed();
        assertThat(List.of(1, 2, 3)).allMatch(this::admitsCheckedClients);
    }
}
