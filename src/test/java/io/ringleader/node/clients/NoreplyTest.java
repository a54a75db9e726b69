package io.ringleader.node.clients;

import static io.ringleader.lab.sim.TextClient.noreply;
import static io.ringleader.lab.sim.TextClient.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.Bank;
import io.ringleader.node.OneThreadCluster;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One connection of a proxy writes without waiting, and another connection of this proxy follows at once. */
class NoreplyTest {
    private static final int PARTITIONS = 4;
    private static final int SYNC_MILLIS = 20;

    private final OneThreadCluster cluster = OneThreadCluster.forProxies(1, options -> {
        options.partitions = PARTITIONS;
        options.replicas = 1;
        options.commandTimeoutMillis = 5_000;
    });
    private final SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
    private final TextClient first = proxy.client();
    private final TextClient second = proxy.client();
    private final String key = cluster.keyOf(0, 0);

    NoreplyTest() {
        cluster.world().latency(100_000, 100_000);
        first.ask("version");
        assertThat(second.ask(set(key, 0, "old"))).isEqualTo("STORED");
        cluster.nodes().forEach(node -> cluster.syncDelay(node, SYNC_MILLIS));
    }

    private void sendFirst(String commands) {
        first.sendOnly(commands + "\r\n");
        cluster.runMillis(1);
    }

    /** Returns a key of another node than the node of {@link #key}. */
    private String keyOfOtherNode() {
        int partition = IntStream.range(0, PARTITIONS)
                .filter(each -> cluster.leaderOf(each) != cluster.leaderOf(0))
                .findFirst()
                .orElseThrow();
        return cluster.keyOf(partition, 0);
    }

    private void killOtherNode() {
        cluster.kill(cluster.leaderOf(cluster.partitionOf(keyOfOtherNode())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete %s noreply", "md %s q", "flush_all noreply"})
    void aRemovedItemIsNotRead(String command) {
        sendFirst(command.formatted(key));
        assertThat(second.value(key)).isNull();
    }

    @Test
    void aFlushDoesNotRemoveALaterSet() {
        sendFirst("flush_all noreply");
        assertThat(second.ask(set(key, 0, "new"))).isEqualTo("STORED");
        first.ask("version");
        assertThat(second.value(key)).isEqualTo("new");
    }

    @Test
    void aFlushRemovesAnEarlierSetThatWaitsInAQueue() {
        String slow = noreply(Bank.transaction("delete " + keyOfOtherNode())) + "\r\n";
        sendFirst(slow.repeat(5) + noreply(set(key, 0, "new")));
        assertThat(second.ask("flush_all")).isEqualTo("OK");
        first.ask("version");
        assertThat(second.value(key)).isNull();
    }

    /** With one earlier delete, the last delete waits in the queue. With more, all deletes are a run. */
    @ParameterizedTest
    @ValueSource(ints = {1, 7})
    void aWriteBehindOtherWritesCounts(int earlier) {
        sendFirst(IntStream.rangeClosed(1, earlier)
                        .mapToObj(i -> "delete " + cluster.keyOf(i % PARTITIONS, i) + " noreply\r\n")
                        .collect(Collectors.joining())
                + "delete " + key + " noreply");
        assertThat(second.value(key)).isNull();
    }

    @Test
    void aGetWaitsForTheWritesOfAllItsKeys() {
        sendFirst("delete " + key + " noreply");
        assertThat(second.ask("get " + keyOfOtherNode() + " " + key)).isEqualTo("END");
    }

    @Test
    void aTransactionWithNoreplyCounts() {
        sendFirst(noreply(Bank.transaction("delete " + key, "delete " + keyOfOtherNode())));
        assertThat(second.value(key)).isNull();
    }

    @Test
    void aTransactionWaits() {
        sendFirst("delete " + keyOfOtherNode() + " noreply\r\ndelete " + key + " noreply");
        assertThat(second.ask(Bank.transaction(TextClient.store("add", key, 0, "new"))))
                .isEqualTo("STORED");
    }

    @Test
    void aRunWaits() {
        sendFirst("delete " + keyOfOtherNode() + " noreply\r\ndelete " + key + " noreply");
        second.sendOnly(IntStream.range(1, 7)
                        .mapToObj(i -> "delete " + cluster.keyOf(i % PARTITIONS, i) + " noreply\r\n")
                        .collect(Collectors.joining())
                + noreply(set(key, 0, "new")) + "\r\n");
        first.ask("version");
        assertThat(second.value(key)).isEqualTo("new");
    }

    @Test
    void aReadOfAnotherKeyDoesNotWait() {
        sendFirst("delete " + key + " noreply");
        assertThat(cluster.millisOf(() -> second.value(cluster.keyOf(0, 1)))).isLessThan(SYNC_MILLIS / 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete %s", "md %s q\r\nmn"})
    void aReadDoesNotWaitForAWriteWhoseClientWaits(String command) {
        sendFirst(command.formatted(key));
        assertThat(cluster.millisOf(() -> second.value(key))).isLessThan(SYNC_MILLIS / 2);
    }

    @Test
    void writesOfOneKeyWithNoreplyShareTheirSyncs() {
        for (int i = 0; i < 15; i++) {
            proxy.client().sendOnly(noreply(set(key, 0, "v" + i)) + "\r\n");
            cluster.runMillis(1);
        }
        assertThat(cluster.millisOf(() -> assertThat(second.value(key)).isEqualTo("v14")))
                .isLessThan(4 * SYNC_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete %s noreply\r\ndelete %s noreply", "flush_all noreply"})
    void aDeadPartitionDelaysACommandForAnotherPartitionBy400Millis(String commands) {
        String dead = keyOfOtherNode();
        killOtherNode();
        sendFirst(commands.formatted(dead, key));
        assertThat(cluster.millisOfSet(second, key, "new")).isBetween(400L, 400L + 3 * SYNC_MILLIS);
    }

    @Test
    void aFlushThatWaitsForADeadPartitionSoonDelaysNobody() {
        killOtherNode();
        sendFirst("flush_all noreply");
        cluster.runMillis(400);
        assertThat(cluster.millisOf(() -> second.value(key))).isLessThan(SYNC_MILLIS);
    }
}
