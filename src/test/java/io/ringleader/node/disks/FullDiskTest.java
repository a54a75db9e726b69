package io.ringleader.node.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a cluster with full disks. */
class FullDiskTest {
    private static final String OK = "STORED";
    private static final int PARTITIONS = 6;
    /** The longest time of an election. In these tests, no election must be necessary. */
    private static final long ELECTION_MILLIS = 600;

    /** A leadership transfer that does not succeed is given up after an election timeout. */
    private static final long HAND_OVER_MILLIS = 300;

    private static OneThreadCluster cluster(long seed) {
        return OneThreadCluster.running(seed, options -> options.partitions = PARTITIONS);
    }

    /** Writes to one partition until the node leads no partition any more. Returns the answers. */
    private static List<String> writeUntilItLeadsNothing(OneThreadCluster cluster, int node, int busy) {
        TextClient client = cluster.client(node);
        List<String> answers = new ArrayList<>();
        for (int i = 0; !cluster.ledBy(node).isEmpty(); i++) {
            assertThat(i).as("writes to a disk without room").isLessThan(200);
            answers.add(client.ask(TextClient.set(cluster.keyOf(busy, i % 5), 0, "v".repeat(10_000))));
        }
        return answers;
    }

    private static void fill(OneThreadCluster cluster, int... nodes) {
        for (int node : nodes) {
            cluster.disk(node).faults().setCapacityBytes(cluster.disk(node).usedBytes());
        }
    }

    @Test
    void aNodeWithAFullDiskTransfersItsLeadershipsInTime() {
        OneThreadCluster cluster = cluster(71);
        int full = cluster.leaderOf(0);
        List<Integer> led = cluster.ledBy(full);
        fill(cluster, full);
        assertThat(new TreeSet<>(writeUntilItLeadsNothing(cluster, full, 0))).containsExactly(OK);
        for (int partition : led) {
            long millis = cluster.millisOf(() -> cluster.set(full, cluster.keyOf(partition, 0), "idle"));
            assertThat(millis).isLessThan(ELECTION_MILLIS);
        }
        TextClient client = cluster.client(cluster.leaderOf(0));
        for (int i = 0; i < 100; i++) {
            cluster.runMillis(100);
            assertThat(cluster.millisOfSet(client, cluster.keyOf(led.get(i % led.size()), 0), "idle"))
                    .as("no leadership transfer to the full node delays writes")
                    .isLessThan(HAND_OVER_MILLIS);
        }
        assertThat(cluster.ledBy(full)).isEmpty();
    }

    @Test
    void aNodeGetsItsPartitionsBackWhenItsDiskHasRoom() {
        OneThreadCluster cluster = cluster(72);
        int full = cluster.leaderOf(0);
        fill(cluster, full);
        writeUntilItLeadsNothing(cluster, full, 0);
        cluster.disk(full).faults().setCapacityBytes(Long.MAX_VALUE);
        cluster.runUntil(() -> !cluster.ledBy(full).isEmpty(), 20_000, "node " + full + " leads again");
        cluster.awaitEqualReplicas();
    }

    @Test
    void writesAreRefusedWhileTwoOfThreeDisksAreFull() {
        OneThreadCluster cluster = cluster(73);
        TextClient client = cluster.client(1);
        String kept = cluster.keyOf(1, 0);
        assertThat(client.ask(TextClient.set(kept, 0, "kept"))).isEqualTo(OK);
        fill(cluster, 1, 2);
        String answer = OK;
        for (int i = 0; answer.equals(OK) && i < 200; i++) {
            answer = client.ask(TextClient.set(cluster.keyOf(0, i % 5), 0, "v".repeat(10_000)));
        }
        assertThat(answer).startsWith("SERVER_ERROR not applied").endsWith("too many disks are full, on nodes [1, 2]");
        long terms = terms(cluster);
        for (int i = 0; i < 20; i++) {
            cluster.runMillis(500);
            for (int node : cluster.nodes()) {
                assertThat(cluster.client(node).value(kept)).isEqualTo("kept");
            }
        }
        assertThat(terms(cluster)).as("no elections").isEqualTo(terms);
        cluster.disk(2).faults().setCapacityBytes(Long.MAX_VALUE);
        cluster.runMillis(2_500);
        assertThat(client.ask(TextClient.set(kept, 0, "new"))).isEqualTo(OK);
        cluster.disk(1).faults().setCapacityBytes(Long.MAX_VALUE);
        cluster.awaitEqualReplicas();
    }

    /** Returns the sum of the terms of all partitions. It rises with each election. */
    private static long terms(OneThreadCluster cluster) {
        return IntStream.range(0, PARTITIONS)
                .mapToLong(partition -> cluster.nodes().stream()
                        .mapToLong(node -> cluster.rafts(node).get(partition).term())
                        .max()
                        .orElseThrow())
                .sum();
    }
}
