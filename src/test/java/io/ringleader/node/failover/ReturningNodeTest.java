package io.ringleader.node.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.Coverage;
import io.ringleader.lab.sim.Sight;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.check.SafetyChecks;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Effects;
import io.ringleader.raft.Message.AppendEntries;
import io.ringleader.raft.Raft;
import io.ringleader.raft.StepObserver;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Node 1 leads all partitions, and clients keep writing. Node 3 returns, and needs entries or a snapshot from the disk of node 1. */
class ReturningNodeTest {
    private static final String VALUE = "v".repeat(1_000);
    private static final long LONG_LOG_BYTES = 16 << 20;
    /** Enough for three transfers of a snapshot in small chunks. */
    private static final long REFILL_MILLIS = 12_000;

    private final Coverage coverage = new Coverage();
    private OneThreadCluster cluster;
    /** How long the raft loop of node 1 is busy with each old entry that it sends. */
    private long millisPerOldEntry;

    private long busyUntilMillis;

    /** A simulated node computes in no time, so this observer charges the leader for the old entries. */
    private final class BusyLeader implements StepObserver {
        @Override
        public void effectsTaken(Raft raft, Effects effects) {
            long millis = millisPerOldEntry
                    * effects.messages().stream()
                            .filter(AppendEntries.class::isInstance)
                            .flatMap(message -> ((AppendEntries) message).entries().stream())
                            .filter(entry -> !entry.isInMemory())
                            .count();
            if (millis > 0) {
                busyUntilMillis = Math.max(busyUntilMillis, cluster.nowMillis()) + millis;
                cluster.stallLoop(1, "raft", busyUntilMillis - cluster.nowMillis());
            }
        }
    }

    private void start(int partitions, long snapshotLogBytes) {
        Consumer<ClusterOptions> choices = options -> {
            options.partitions = partitions;
            options.reluctant = List.of(2, 3);
            options.logMemoryBytes = 1_000;
            options.snapshotLogBytes = snapshotLogBytes;
        };
        cluster = new OneThreadCluster(
                1,
                choices,
                (node, any) -> node == 1 ? new BusyLeader() : StepObserver.NONE,
                new SafetyChecks(coverage));
        cluster.start();
        cluster.runUntil(() -> cluster.ledBy(1).size() == partitions, 20_000, "node 1 leads all partitions");
    }

    private void keepWriting(TextClient client, int partition, long pauseMillis) {
        client.send(
                TextClient.set(cluster.keyOf(partition, 0), 0, VALUE),
                answer -> cluster.world().after(pauseMillis, () -> keepWriting(client, partition, pauseMillis)));
    }

    /** Waits until node 3 lacks at most this many entries of each partition. */
    private void awaitLagOfAtMost(int entries) {
        cluster.runUntil(
                () -> IntStream.range(0, cluster.config().partitions()).allMatch(each -> lag(each) <= entries),
                10_000,
                "node 3 has caught up");
    }

    private long lag(int partition) {
        Raft returned = cluster.rafts(3).get(partition);
        return cluster.rafts(1).get(partition).lastIndex() - (returned == null ? 0 : returned.lastIndex());
    }

    private List<Long> terms() {
        return cluster.rafts(2).values().stream().map(Raft::term).toList();
    }

    /** A small message has room for three entries, and the client writes about eight entries per round trip. */
    @Test
    void aDistantNodeCatchesUpWhileAClientKeepsWriting() {
        start(1, LONG_LOG_BYTES);
        cluster.world().delayLink("node1", "node3", 30);
        cluster.world().delayLink("node3", "node1", 30);
        cluster.kill(3);
        keepWriting(cluster.client(1), 0, 5);
        cluster.runMillis(1_000);
        assertThat(cluster.rafts(1).get(0).lastIndex()).isGreaterThan(100);

        cluster.start(3);

        awaitLagOfAtMost(20);
    }

    /**
     * A small chunk has 4 KB, and the client writes about 8 KB per round trip. With only small chunks, the log would outgrow each
     * snapshot during its transfer, and node 3 would get one snapshot after the other.
     */
    @Tag("check")
    @Test
    void aDistantNodeWithANewDiskCatchesUpWhileAClientKeepsWriting() {
        start(1, 64 << 10);
        cluster.world().delayLink("node1", "node3", 30);
        cluster.world().delayLink("node3", "node1", 30);
        OneThreadCluster.setKeys(cluster.client(1), 200, item -> VALUE);
        keepWriting(cluster.client(1), 0, 5);
        cluster.runMillis(2_000);

        cluster.restartEmpty(3);
        cluster.runMillis(REFILL_MILLIS);

        assertThat(coverage.count(Sight.SNAPSHOT_INSTALLED.toString())).isBetween(1L, 2L);
        assertThat(lag(0)).isLessThanOrEqualTo(20);
    }

    /** A message of the full size for each partition would keep the leader busy for longer than an election timeout. */
    @Test
    void aReturningNodeDoesNotCostABusyLeaderItsOffice() {
        start(8, LONG_LOG_BYTES);
        millisPerOldEntry = 2;
        cluster.kill(3);
        IntStream.range(0, 8).forEach(partition -> keepWriting(cluster.client(1), partition, 40));
        cluster.runMillis(4_000);
        List<Long> before = terms();

        cluster.start(3);
        awaitLagOfAtMost(3);
        cluster.runMillis(1_000);

        assertThat(busyUntilMillis).as("the leader has sent old entries").isPositive();
        assertThat(terms()).isEqualTo(before);
    }
}
