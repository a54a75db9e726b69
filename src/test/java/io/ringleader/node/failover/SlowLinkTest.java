package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.net.CapturedLog;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests nodes and proxies with the default limits and timeouts behind links of little bandwidth. */
@Tag("slow")
class SlowLinkTest {
    private static final long SLOW_BITS_PER_SECOND = 2_000_000;
    private static final int VALUE_BYTES = 100_000;
    private static final int SHORT_LOG_BYTES = 64 << 10;
    private static final int COMMANDS = 5;

    private OneThreadCluster cluster;

    private void start(int nodes, int partitions, long snapshotLogBytes) {
        cluster = OneThreadCluster.running(1, options -> {
            options.nodes = nodes;
            options.partitions = partitions;
            options.settings =
                    options.settings.with(Schema.SNAPSHOT_LOG, snapshotLogBytes).with(Schema.ALLOW_PROXIES, true);
            options.useDefaults(512 << 20);
        });
        cluster.runMillis(10_000);
    }

    private void limitLinksOf(String host, long bitsPerSecond) {
        cluster.nodes().forEach(node -> cluster.world().limitLink(host, SimCluster.host(node), bitsPerSecond));
    }

    private long trafficBytesOf(String host) {
        return cluster.nodes().stream()
                .map(SimCluster::host)
                .mapToLong(node ->
                        cluster.world().bytesSent(host, node) + cluster.world().bytesSent(node, host))
                .sum();
    }

    // ---- a new disk

    /** With the longer log, the node gets entries instead of snapshots. */
    @ParameterizedTest
    @CsvSource({"1000000, 65536", "5000000, 65536", "1000000, 4194304", "5000000, 4194304"})
    void aNewDiskIsFilledAtAboutTheSpeedOfItsLinks(long bitsPerSecond, long snapshotLogBytes) {
        start(3, 16, snapshotLogBytes);
        long dataBytes = fill(240);
        long beforeBytes = bytesToNode3();

        long tookMillis = cluster.millisOf(() -> refillNode3(bitsPerSecond, 300_000));

        assertThat(bytesToNode3() - beforeBytes).isBetween(dataBytes, dataBytes * 3 / 2);
        assertThat(tookMillis)
                .as("two links together are faster than one full link")
                .isLessThan(dataBytes * Byte.SIZE * 1_000 / bitsPerSecond * 11 / 10);
    }

    /** The replies of the follower pause for 2 s with each chunk, and the leader takes newer snapshots meanwhile. */
    @Test
    void aSlowTransferOutlastsNewerSnapshots() {
        start(3, 1, SHORT_LOG_BYTES);
        long dataBytes = fill(40);
        long beforeBytes = bytesToNode3();
        for (int second = 3; second < 30; second++) {
            cluster.world()
                    .after(
                            second * 1_000L,
                            () -> cluster.probe(cluster.leaderOf(0)).takeSnapshot(0));
        }

        refillNode3(1_000_000, 100_000);

        assertThat(bytesToNode3() - beforeBytes).isLessThan(dataBytes * 3 / 2);
    }

    @ParameterizedTest
    @CsvSource({"65536", "4194304"})
    void aNodeThatWaitsForItsCopiesReportsNoLostLeader(long snapshotLogBytes) {
        start(3, 16, snapshotLogBytes);
        fill(240);
        try (CapturedLog log = new CapturedLog("io.ringleader.node.replica.LeaderlessAdvice", Level.WARN)) {
            refillNode3(1_000_000, 300_000);

            assertThat(log.warnings()).isEmpty();
        }
    }

    private long fill(int items) {
        OneThreadCluster.setKeys(cluster.client(1), items, item -> "v".repeat(VALUE_BYTES));
        cluster.runMillis(10_000);
        return (long) items * VALUE_BYTES;
    }

    /** A client writes small values until node 3 votes in all partitions. */
    private void refillNode3(long bitsPerSecond, long maxMillis) {
        limitLinksOf(SimCluster.host(3), bitsPerSecond);
        cluster.restartEmpty(3);
        TextClient client = cluster.client(1);
        long endMillis = cluster.nowMillis() + maxMillis;
        for (int i = 0; votingReplicas(3) < cluster.config().partitions(); i++) {
            assertThat(cluster.nowMillis()).as("the end of the refill").isLessThan(endMillis);
            cluster.millisOfSet(client, "small" + i % 100, "v".repeat(100));
            cluster.runMillis(50);
        }
    }

    private long votingReplicas(int node) {
        return cluster.rafts(node).values().stream().filter(Raft::isVoter).count();
    }

    private long bytesToNode3() {
        return cluster.world().bytesSent(SimCluster.host(1), SimCluster.host(3))
                + cluster.world().bytesSent(SimCluster.host(2), SimCluster.host(3));
    }

    // ---- batches and results

    private record Gateway(String host, TextClient client) {}

    /** Returns a proxy, or a node without a replica. Its links to the nodes are slow. */
    private Gateway slowGateway(boolean isProxy) {
        start(4, 1, 4 << 20);
        int stranger = cluster.strangerTo(0);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        Gateway gateway = isProxy
                ? new Gateway(proxy.host, proxy.client())
                : new Gateway(SimCluster.host(stranger), cluster.client(stranger));
        limitLinksOf(gateway.host, SLOW_BITS_PER_SECOND);
        return gateway;
    }

    @ParameterizedTest
    @CsvSource({"true, 300000", "true, 1000000", "false, 1000000"})
    void aLargeBatchCrossesASlowLinkOnce(boolean isProxy, int bytes) {
        Gateway gateway = slowGateway(isProxy);
        long beforeBytes = trafficBytesOf(gateway.host);

        OneThreadCluster.setKeys(gateway.client, COMMANDS, key -> "v".repeat(bytes));

        assertThat(trafficBytesOf(gateway.host) - beforeBytes).isLessThan((COMMANDS + 1L) * bytes);
    }

    @ParameterizedTest
    @CsvSource({"true, 300000", "true, 1000000", "false, 1000000"})
    void aLargeResultCrossesASlowLinkOnce(boolean isProxy, int bytes) {
        Gateway gateway = slowGateway(isProxy);
        cluster.set(cluster.leaderOf(0), "key", "v".repeat(bytes));
        long beforeBytes = trafficBytesOf(gateway.host);

        for (int i = 0; i < COMMANDS; i++) {
            assertThat(gateway.client.value("key").length()).isEqualTo(bytes);
        }

        assertThat(trafficBytesOf(gateway.host) - beforeBytes).isLessThan((COMMANDS + 1L) * bytes);
    }

    /** Each batch needs only 200 ms, but the last batch waits 3 s for the link. */
    @Test
    void batchesThatQueueUpOnASlowLinkCrossItOnce() {
        int partitions = 16;
        int bytes = 50_000;
        start(1, partitions, 4 << 20);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        limitLinksOf(proxy.host, SLOW_BITS_PER_SECOND);
        List<String> answers = new ArrayList<>();

        IntStream.range(0, partitions)
                .mapToObj(partition -> TextClient.set(cluster.keyOf(partition, 0), 0, "v".repeat(bytes)))
                .forEach(set -> proxy.client().send(set, answers::add));
        cluster.runMillis(20_000);

        assertThat(answers).hasSize(partitions).containsOnly("STORED");
        assertThat(trafficBytesOf(proxy.host)).isLessThan((partitions + 1L) * bytes);
    }
}
