package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.node.RawClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a node that stops in good order, in a simulated cluster. */
class LeaveTest {
    private static final int MANY_PARTITIONS = 64;
    private static final int PARTITIONS = 8;
    private static final long STOP_MILLIS = 3_000;

    /** Increments one key through one node again and again, and records the longest delay. */
    private static final class Counter {
        final OneThreadCluster cluster;
        final String key;
        final TextClient client;
        final List<String> wrong = new ArrayList<>();
        long acknowledged;
        long worstMillis;
        boolean enough;

        Counter(OneThreadCluster cluster, int node, String key) {
            this.cluster = cluster;
            this.key = key;
            client = cluster.client(node);
        }

        void next() {
            long askedMillis = cluster.nowMillis();
            client.send("incr " + key + " 1", answer -> {
                worstMillis = Math.max(worstMillis, cluster.nowMillis() - askedMillis);
                if (answer.matches("\\d+")) {
                    acknowledged++;
                } else {
                    wrong.add(answer);
                }
                if (!enough && !client.isClosed()) {
                    next();
                }
            });
        }
    }

    private static OneThreadCluster cluster(long seed) {
        return cluster(seed, PARTITIONS, STOP_MILLIS);
    }

    private static OneThreadCluster cluster(long seed, int partitions, long stopMillis) {
        return OneThreadCluster.running(seed, options -> {
            options.partitions = partitions;
            options.stopMillis = stopMillis;
        });
    }

    /**
     * Returns a cluster in which the node leads all partitions. A leader refuses the transfer while the node is not
     * caught up, for example after an election. So the test asks again.
     */
    private static OneThreadCluster allLedBy(int node, long stopMillis) {
        OneThreadCluster cluster = cluster(11, MANY_PARTITIONS, stopMillis);
        for (int tries = 0; tries < 50 && cluster.ledBy(node).size() < MANY_PARTITIONS; tries++) {
            IntStream.range(0, MANY_PARTITIONS)
                    .filter(partition -> cluster.leaderOf(partition) != node && cluster.leaderOf(partition) != 0)
                    .forEach(partition ->
                            cluster.probe(cluster.leaderOf(partition)).transferLeadership(partition, node));
            cluster.runMillis(100);
        }
        assertThat(cluster.ledBy(node)).hasSize(MANY_PARTITIONS);
        return cluster;
    }

    private static List<Counter> counters(OneThreadCluster cluster, List<Integer> nodes) {
        List<Counter> counters = new ArrayList<>();
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            String key = cluster.keyOf(partition, 0);
            cluster.set(1, key, "0");
            counters.add(new Counter(cluster, nodes.get(partition % nodes.size()), key));
        }
        counters.forEach(Counter::next);
        return counters;
    }

    @Tag("long")
    @Test
    void clientsHardlyNoticeThatTheLeaderOfEverythingStops() {
        OneThreadCluster cluster = allLedBy(2, STOP_MILLIS);
        List<Counter> counters = counters(cluster, List.of(1, 3));
        cluster.runMillis(100);
        long beganMillis = cluster.nowMillis();
        cluster.stop(2);
        cluster.runUntil(() -> !cluster.isUp(2), STOP_MILLIS, "node 2 has stopped");
        assertThat(cluster.nowMillis() - beganMillis).isLessThan(1_000);
        assertThat(cluster.everyPartitionIsLed()).isTrue();
        assertThat(cluster.ledBy(1).size()).isBetween(MANY_PARTITIONS / 2 - 4, MANY_PARTITIONS / 2 + 4);
        cluster.runMillis(1_000);
        counters.forEach(counter -> counter.enough = true);
        cluster.runUntil(
                () -> counters.stream().allMatch(counter -> counter.client.waiting() == 0), 5_000, "all is answered");
        for (Counter counter : counters) {
            assertThat(counter.wrong).isEmpty();
            assertThat(counter.acknowledged).isGreaterThan(20);
            assertThat(counter.worstMillis).as("of %s", counter.key).isLessThan(100);
            assertThat(cluster.client(1).value(counter.key)).isEqualTo(Long.toString(counter.acknowledged));
        }
    }

    @Test
    void aStoppingNodeTransfersOnlyAFewPartitionsAtATime() {
        OneThreadCluster cluster = allLedBy(2, STOP_MILLIS);
        cluster.stop(2);
        cluster.runMillis(250);
        assertThat(cluster.ledBy(2).size()).isBetween(MANY_PARTITIONS / 2, MANY_PARTITIONS - 1);
    }

    @Test
    void aStoppingNodeWithLittleTimeStillTransfersAllPartitions() {
        OneThreadCluster cluster = allLedBy(2, 600);
        cluster.stop(2);
        cluster.runUntil(() -> !cluster.isUp(2), 600, "node 2 has stopped");
        assertThat(cluster.everyPartitionIsLed()).isTrue();
    }

    @Test
    void aStoppingNodeAnswersItsClientsBeforeItDisconnects() {
        OneThreadCluster cluster = cluster(12);
        List<Counter> counters = counters(cluster, List.of(1));
        TextClient idle = cluster.client(1);
        assertThat(idle.ask("version")).startsWith("VERSION");
        cluster.runMillis(100);
        cluster.stop(1);
        cluster.runUntil(() -> !cluster.isUp(1), STOP_MILLIS, "node 1 has stopped");
        cluster.runMillis(100);
        assertThat(idle.endedInOrder()).isTrue();
        for (Counter counter : counters) {
            assertThat(counter.client.endedInOrder()).isTrue();
            long value = Long.parseLong(cluster.client(2).value(counter.key));
            // If the last command came after the node had stopped reading, it was neither acknowledged nor applied.
            assertThat(value).isEqualTo(counter.acknowledged);
        }
        assertThat(cluster.client(1).isClosed() || !cluster.isUp(1)).isTrue();
    }

    @Test
    void aBusyClientDoesNotKeepANodeFromStopping() {
        OneThreadCluster cluster = cluster(13);
        TextClient client = cluster.client(1);
        String key = cluster.keyOf(0, 0);
        client.ask(TextClient.set(key, 0, "0"));
        Counter[] always = new Counter[4];
        for (int i = 0; i < always.length; i++) {
            always[i] = new Counter(cluster, 1, key);
            // Sends several commands on one connection, and another command after each answer. So a command is always
            // under way.
            for (int n = 0; n < 8; n++) {
                always[i].next();
            }
        }
        cluster.runMillis(50);
        cluster.stop(1);
        cluster.runUntil(() -> !cluster.isUp(1), STOP_MILLIS + 100, "node 1 has stopped");
        cluster.runMillis(100);
        long acknowledged = 0;
        for (Counter counter : always) {
            assertThat(counter.client.endedInOrder()).isTrue();
            acknowledged += counter.acknowledged;
        }
        assertThat(cluster.client(2).value(key)).isEqualTo(Long.toString(acknowledged));
    }

    @Test
    void nodesThatStopTogetherDoNotWaitForEachOther() {
        OneThreadCluster cluster = cluster(14);
        long beganMillis = cluster.nowMillis();
        cluster.nodes().forEach(cluster::stop);
        cluster.runUntil(() -> cluster.nodes().stream().noneMatch(cluster::isUp), STOP_MILLIS, "all have stopped");
        assertThat(cluster.nowMillis() - beganMillis).isLessThan(500);
    }

    /** The promised time also includes the time to close the log and to end the threads. */
    @Test
    void aClientWhoseCommandCannotBeDoneLeavesTimeToCloseFiles() {
        OneThreadCluster cluster = cluster(17);
        cluster.isolate(1);
        RawClient waiting = new RawClient(cluster, 1, "set a 0 0 1\r\nx\r\nset a 0 0 10\r\nabc");
        cluster.runMillis(100);
        long beganMillis = cluster.nowMillis();
        cluster.stop(1);
        cluster.runUntil(() -> !cluster.isUp(1), STOP_MILLIS, "node 1 has stopped");
        assertThat(cluster.nowMillis() - beganMillis).isLessThan(STOP_MILLIS * 9 / 10);
        assertThat(waiting.text()).doesNotContain("STORED");
    }

    @Tag("check")
    @Test
    void noLeadershipIsTransferredToAStoppingNode() {
        OneThreadCluster cluster = cluster(16, PARTITIONS, 10 * STOP_MILLIS);
        String key = cluster.keyOf(0, 0);
        cluster.client(1).ask(TextClient.set(key, 0, "0"));
        Counter busy = new Counter(cluster, 1, key);
        // Sends them one by one. If the node answered all of them at once, it would have nothing to wait for.
        for (int i = 0; i < 8; i++) {
            busy.next();
            cluster.runMillis(1);
        }
        cluster.stop(1);
        // Longer than the time after which a preferred leader gets its partitions back.
        for (int i = 0; i < 80; i++) {
            cluster.runMillis(100);
            assertThat(i < 5 || cluster.ledBy(1).isEmpty())
                    .as("after %d ms", 100 * i)
                    .isTrue();
        }
        assertThat(cluster.isUp(1)).isTrue();
        busy.enough = true;
        cluster.runUntil(() -> !cluster.isUp(1), 5_000, "node 1 has stopped");
    }
}
