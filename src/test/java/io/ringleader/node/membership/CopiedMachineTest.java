package io.ringleader.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.RingRecord;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SecondProcess;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.storage.DamagedFiles;
import io.ringleader.storage.disk.DiskFile;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes start with a configuration file that names none of the addresses in their data directories. */
class CopiedMachineTest {
    private final OneThreadCluster cluster = OneThreadCluster.withSpares(1, 3, 4);

    @BeforeEach
    void write() {
        cluster.apply(3, 1, 2, 3); // so the file of a copy is older than its ring
        cluster.set(1, "order", "paid");
        cluster.runMillis(2_000);
    }

    /** The first start writes the file {@code nodes} again, so the second start finds other addresses there. */
    @Test
    void aCopyForTestsNeverReachesTheRealClusterWhileTheRealNodeIsDown() {
        MemoryDisk disk = cluster.disk(3).copy(1);
        cluster.kill(3);
        for (int start = 0; start < 2; start++) {
            SecondProcess copy = SecondProcess.forTests(cluster, 3, disk);
            cluster.runMillis(10_000);
            assertThat(copy.client().ask("flush_all")).startsWith("SERVER_ERROR");
            assertThat(copy.client().ask("config get cluster"))
                    .doesNotContain("|" + cluster.member(1).client().port());
            copy.kill();
            disk.killProcess();
        }
        cluster.start(3);
        assertThat(cluster.client(3).ask("get order")).contains("paid");
    }

    /** The directory has the addresses of the real nodes, but no ring with which the copy could compare its file. */
    @Test
    void aCopyOfANodeThatHasNotJoinedYetNeverReachesTheRealCluster() {
        List<RingRecord.Member> members =
                IntStream.rangeClosed(1, 5).mapToObj(cluster::member).toList();
        RingRecord grown = cluster.ring().withVersion(3).withNodes(3, members);
        cluster.nodes().forEach(cluster::kill);
        for (int added : List.of(4, 5)) {
            cluster.use(added, cluster.file(grown));
            cluster.start(added);
        }
        cluster.runMillis(2_000);
        cluster.kill(4);
        List.of(1, 2, 3).forEach(cluster::start);
        List<RingRecord.Member> forTests = IntStream.rangeClosed(1, 5)
                .mapToObj(id -> cluster.options().member(id, 1))
                .toList();
        SecondProcess copy =
                SecondProcess.withFile(cluster, 4, cluster.disk(4).copy(1), cluster.file(grown.withNodes(3, forTests)));
        cluster.runMillis(10_000);
        assertThat(copy.client().ask("flush_all")).startsWith("SERVER_ERROR");
    }

    @Test
    void aCopyWhoseRingIsDamagedNeverReachesTheRealCluster() throws IOException {
        MemoryDisk disk = cluster.disk(3).copy(1);
        try (DiskFile file = disk.open("cluster")) {
            file.truncate(file.size() / 2);
        }
        new DamagedFiles(disk).setAside(Instant.EPOCH, "damaged", new Random(1));
        cluster.kill(3);
        SecondProcess copy = SecondProcess.forTests(cluster, 3, disk);
        cluster.runMillis(10_000);
        assertThat(copy.client().ask("flush_all")).startsWith("SERVER_ERROR");
    }

    @Test
    void copiesOfAMajorityFormAClusterOfTheirOwn() {
        cluster.kill(1);
        SecondProcess.forTests(cluster, 1, cluster.disk(1).copy(1));
        cluster.kill(2);
        SecondProcess copy = SecondProcess.forTests(cluster, 2, cluster.disk(2).copy(2));
        cluster.runMillis(5_000);
        assertThat(copy.client().ask("delete order")).isEqualTo("DELETED");
        cluster.start();
        assertThat(cluster.client(3).ask("get order")).contains("paid");
    }

    @Test
    void allNodesCanMoveToNewAddresses() {
        cluster.nodes().forEach(cluster::kill);
        cluster.apply(movedRing());
        cluster.awaitPlacement();
        assertThat(cluster.client(3).ask("get order")).contains("paid");
    }

    @Tag("check")
    @ParameterizedTest
    @CsvSource({"1, 2, 3", "1, 3, 2", "2, 1, 3", "2, 3, 1", "3, 1, 2", "3, 2, 1"})
    void theClusterServesWhileItsMachinesMoveOneAfterTheOther(int first, int second, int third) {
        RingRecord next = movedRing();
        for (int node : List.of(first, second, third)) {
            cluster.kill(node);
            cluster.awaitLeaders();
            cluster.set(cluster.otherThan(node), "stopped", "node" + node);
            startWith(node, next, 2);
            assertThat(cluster.client(node).ask("get stopped")).contains("node" + node);
        }
        cluster.apply(next);
        cluster.awaitPlacement();
        assertThat(cluster.ring()).isEqualTo(next);
        cluster.kill(first);
        startWith(first, next, 2);
        assertThat(cluster.client(first).ask("get order")).contains("paid");
    }

    /** The first start replaces the stored addresses of the other nodes by the addresses in the file. */
    @Test
    void aMovedNodeJoinsOnceItsFileSaysThatItMoves() {
        RingRecord next = movedRing();
        cluster.kill(1);
        startWith(1, next, 0);
        assertThat(cluster.client(1).ask("get order")).startsWith("SERVER_ERROR");
        cluster.kill(1);
        startWith(1, next, 2);
        assertThat(cluster.client(1).ask("get order")).contains("paid");
    }

    @Test
    void allNodesCanMoveAtOnceEvenIfTheirFileSaysThatTheyMove() {
        RingRecord next = movedRing();
        cluster.nodes().forEach(cluster::kill);
        cluster.nodes().forEach(node -> startWith(node, next, 2));
        assertThat(cluster.client(3).ask("get order")).contains("paid");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3})
    void aCopyStaysOutIfItsFileNamesTheMoveFromAnotherRing(long movesFrom) {
        RingRecord forTests = movedRing().withVersion(4);
        cluster.kill(3);
        startWith(3, forTests, movesFrom);
        assertThat(cluster.client(3).ask("flush_all")).startsWith("SERVER_ERROR");
        assertThat(cluster.client(1).ask("get order")).contains("paid");
    }

    /** Returns the ring after ring 2, with new addresses for all nodes. Running nodes keep their addresses. */
    private RingRecord movedRing() {
        cluster.nodes().forEach(cluster::moveMachine);
        List<RingRecord.Member> moved =
                cluster.nodes().stream().map(cluster::member).toList();
        return cluster.ring().withVersion(3).withNodes(3, moved);
    }

    /** Starts the node at its address in the ring, and gives it time to connect. */
    private void startWith(int node, RingRecord ring, long movesFrom) {
        cluster.use(node, cluster.file(ring).with(Schema.MOVES_FROM, movesFrom));
        cluster.start(node);
        cluster.runMillis(5_000);
    }

    @Test
    void aNodeThatHasLeftTheRingFindsTheNewMachinesWithItsOldFile() {
        cluster.apply(3, 1, 4, 5);
        cluster.awaitPlacement();
        cluster.putAway(2);
        cluster.putAway(3);
        cluster.apply(3, 4, 5, 6);
        cluster.awaitPlacement();
        cluster.kill(1);
        cluster.runMillis(5_000);
        cluster.start(1);
        assertThat(cluster.client(1).ask("get order")).contains("paid");
    }

    /** The other nodes are leaving the ring, but still have replicas. */
    @Test
    void aCopyOfTheOnlyNodeOfARingConnectsToNoOtherNode() {
        cluster.apply(1, 3);
        cluster.kill(3);
        SecondProcess copy = SecondProcess.forTests(cluster, 3, cluster.disk(3).copy(1));
        cluster.runMillis(3_000);
        assertThat(copy.client().ask("flush_all")).startsWith("SERVER_ERROR");
    }
}
