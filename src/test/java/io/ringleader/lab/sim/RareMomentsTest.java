package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.check.HeapWatch;
import io.ringleader.lab.sim.workload.DisturbedBackups;
import io.ringleader.lab.sim.workload.LateMembers;
import io.ringleader.lab.sim.workload.OvertakenNotices;
import io.ringleader.mark.Marks;
import io.ringleader.node.OneThreadCluster;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each scene of the simulator must reach the rare place for which it is made. A scene fails by itself if a node does wrong. */
@Tag("check")
class RareMomentsTest {
    private static final int PARTITIONS = 4;

    private final Coverage coverage = new Coverage();
    private final Random random = new Random(1);

    private void assertReached(String mark, Map<String, Integer> sizes, Consumer<OneThreadCluster> scene) {
        Marks.simulate(new DrawnSizes(1, 0, sizes, coverage), () -> {
            OneThreadCluster cluster = OneThreadCluster.ofSize(1, 3, PARTITIONS);
            cluster.awaitVoters();
            cluster.runMillis(2_000); // the nodes agree on the version
            scene.accept(cluster);
        });
        assertThat(coverage.missing(List.of(mark))).isEmpty();
    }

    @Test
    void aMemberOfAMergedRunGetsItsOwnResultsAfterTheTimeOfAnotherMemberIsUp() {
        assertReached(LateMembers.REACHED, Map.of(), cluster -> new LateMembers(cluster, random).run(1));
    }

    @Test
    void theLateNoticeOfAFormerLeaderWakesNoNewWaiter() {
        assertReached(OvertakenNotices.REACHED, Map.of(), cluster -> new OvertakenNotices(cluster, random).run());
    }

    @Test
    void aBackupWhoseHoldIsInterruptedIsStillOneMoment() {
        assertReached(
                DisturbedBackups.INTERRUPTED,
                Map.of(),
                cluster -> new DisturbedBackups(cluster, random, coverage).interruptHold());
    }

    @Test
    void aBackupThatMeetsAFlushHasNoHalfOfIt() {
        assertReached(DisturbedBackups.MEETS_FLUSH, Map.of(), cluster -> {
            DisturbedBackups backups = new DisturbedBackups(cluster, random, coverage);
            List.of(0, 0, 0, 0, 1, 1, 1, 1).forEach(backups::flush);
        });
    }

    /** The leader never answers, so the gateway repeats its write, and the relay gets one attempt after the other. */
    @Test
    void aRelayThatGetsNoResultsStaysWithinItsLimit() {
        String mark = Coverage.MARK + "a full relay forgets its oldest request";
        assertReached(mark, Map.of("memory of a relay", 640), cluster -> {
            int leader = cluster.leaderOf(0);
            int gateway = cluster.followerOf(0);
            int relay = cluster.otherThan(leader, gateway);
            cluster.world().cutBetween(SimCluster.host(gateway), SimCluster.host(leader));
            cluster.runMillis(2_000);
            cluster.nodes().forEach(node -> cluster.stallLoop(node, "store", 10_000));
            for (int partition = 0; partition < PARTITIONS; partition++) {
                cluster.client(gateway).send("delete " + cluster.keyOf(partition, 0), answer -> {});
                cluster.client(gateway).send("get " + cluster.keyOf(partition, 1), answer -> {});
            }
            cluster.runMillis(3_000);

            assertThat(new HeapWatch(cluster).requireRelayWithinLimit(relay, cluster.heap(relay)))
                    .isPositive();
        });
    }
}
