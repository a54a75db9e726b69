package io.ringleader.node.repartition;

import static io.ringleader.node.repartition.StockedCluster.CLOSE;
import static io.ringleader.node.repartition.StockedCluster.CUT;
import static io.ringleader.node.repartition.StockedCluster.SWITCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.client.Members;
import io.ringleader.cli.client.NodeReport;
import io.ringleader.cli.recover.Recovery;
import io.ringleader.cli.recover.RecoveryPlan;
import io.ringleader.config.ClusterConfig;
import io.ringleader.config.HostPort;
import io.ringleader.config.NodeConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.lab.sim.SecondProcess;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.cluster.OwnCluster;
import io.ringleader.store.command.Closure;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with the partitions from before a repartition fall silent, and no other nodes do. */
class MissedRepartitionTest {
    private StockedCluster cluster = new StockedCluster(3, 3);

    private void requireSilence(int... nodes) {
        cluster.runMillis(4_000);
        for (int node : nodes) {
            List<String> commands = IntStream.range(0, 8)
                    .mapToObj(i -> i % 2 == 0 ? "get key" + i : TextClient.set("key" + i, 0, "fork"))
                    .toList();
            for (String command : commands) {
                assertThat(cluster.client(node).ask(command)).startsWith("SERVER_ERROR");
            }
        }
    }

    private boolean isReverted(int node) {
        return cluster.stats(node, "stats raft").keySet().stream().anyMatch(name -> name.endsWith(":reverted"));
    }

    private void recover(ClusterConfig file) throws InterruptedException {
        cluster.runMillis(2_000);
        Recovery recovery = new Recovery(file, new Terminal(cluster, 60_000));
        RecoveryPlan plan = recovery.plan();
        recovery.carryOut(plan);
        cluster.runMillis(2_000);
    }

    @Tag("check")
    @ParameterizedTest
    @CsvSource({"3, 8, false", "3, 4, true", "1, 8, false"})
    void revertedNodesServeNothing(int replicas, int partitions, boolean addsKeys) throws InterruptedException {
        cluster = new StockedCluster(3, replicas);
        Runnable revert = cluster.snapshot(2, 3);
        cluster.repartition(new Closure(partitions, addsKeys));
        revert.run();
        requireSilence(2, 3);
        assertThat(isReverted(1)).isFalse();
    }

    /** The late key keeps partition keys off, so only the ids and the logs differ. */
    @Tag("check")
    @Test
    void revertedNodesServeNothingAfterARepartitionThatChangedNoPartition() throws InterruptedException {
        String key = cluster.strayKey();
        Runnable revert = cluster.snapshot(2, 3);
        cluster.set(1, "newer", "lost");
        cluster.runMillis(12_000); // node 1 saves that the other logs have grown, which is its only evidence
        cluster.before(CLOSE, () -> cluster.set(1, key, "late"));
        assertThat(cluster.repartition(new Closure(4, true)).ring().hasPartitionKeys())
                .isFalse();
        revert.run();
        requireSilence(2, 3);
        assertThat(isReverted(1)).isFalse();
    }

    @Tag("check")
    @Test
    void aNodeThatJoinedAfterTheSnapshotsSilencesThemIfTheirFileNamesIt() throws InterruptedException {
        RingRecord old = cluster.ring();
        Runnable revert = cluster.snapshot(1, 2, 3);
        cluster.apply(3, 1, 2, 3, 4);
        cluster.awaitPlacement();
        ClusterConfig edited = cluster.file(old.withNodes(3, cluster.ring().nodes()));
        cluster.repartition();
        List.of(1, 2, 3).forEach(node -> cluster.configure(node, edited));
        revert.run();
        requireSilence(1, 2, 3);
    }

    @Tag("check")
    @Test
    void onlyReplicasStaySilentAfterARestartWithoutTheNewerNode() throws InterruptedException {
        cluster = new StockedCluster(3, 1);
        int newer = cluster.strangerTo(0);
        int[] reverted = IntStream.of(1, 2, 3).filter(node -> node != newer).toArray();
        Runnable revert = cluster.snapshot(reverted);
        cluster.repartition();
        revert.run();
        cluster.runMillis(2_000);
        cluster.nodes().forEach(cluster::crash);
        IntStream.of(reverted).forEach(cluster::start);
        requireSilence(reverted);
    }

    @Tag("check")
    @Test
    void revertedNodesStaySilentWithoutTheNewerNode() throws InterruptedException {
        revertTwoNodes();
        cluster.nodes().forEach(cluster::crash);
        List.of(2, 3).forEach(cluster::start);
        requireSilence(2, 3);
    }

    private void revertTwoNodes() throws InterruptedException {
        Runnable revert = cluster.snapshot(2, 3);
        cluster.repartition();
        cluster.set(1, "newer", "kept");
        cluster.awaitEqualReplicas();
        revert.run();
        cluster.runMillis(2_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theClusterContinuesFromTheOnlyNewerNode(boolean areEmptiedFirst) throws InterruptedException {
        revertTwoNodes();
        if (areEmptiedFirst) {
            List.of(2, 3).forEach(cluster::replace);
        }
        recover(cluster.file(cluster.ring()));
        if (!areEmptiedFirst) {
            List.of(2, 3).forEach(cluster::replace);
        }
        cluster.requireHealth(8);
        assertThat(new SimProxy(cluster, 1).awaitReady().client().ask("get newer"))
                .contains("kept");
    }

    @Test
    void theOldPartitionsCanBeRecoveredIfTheNewerNodeIsLostAndItsReturnDoesNoHarm() throws InterruptedException {
        ClusterConfig oldFile = cluster.config();
        revertTwoNodes();
        cluster.crash(1);
        recover(oldFile);
        cluster.start(1);
        cluster.runMillis(4_000);
        cluster.requireService(cluster.client(2));
        assertThat(cluster.stats(2, "stats recovery")).containsKey("former_member_1");
    }

    @Test
    void anEmptyNodeJoinsAfterTheOldPartitionsWereRecovered() throws InterruptedException {
        ClusterConfig oldFile = cluster.config();
        revertTwoNodes();
        cluster.crash(1);
        recover(oldFile);
        cluster.wipe(1);
        cluster.configure(1, oldFile);
        cluster.start(1);

        StockedCluster.requireAllReplicas(cluster, oldFile.ringRecord());
    }

    @Test
    void aNodeThatWakesAfterItWasLeftOutReportsNoClosedPartitions() throws InterruptedException {
        cluster.repartitionUntil(CUT);
        cluster.pause(3, 600_000);
        cluster.runMillis(3_000);
        cluster.repartition(3);
        cluster.wake(3);
        cluster.runMillis(4_000);

        assertThat(isReverted(3)).isTrue();
        assertThat(cluster.facts(3).closedPartitions()).isZero();
    }

    @Test
    void aNodeThatHasMissedTheRepartitionRefusesTheNewFileAndNamesTheProcedure() throws InterruptedException {
        cluster.kill(3);
        cluster.runMillis(3_000);
        cluster.repartition(3);

        assertThatThrownBy(() -> startWithNewFile(3))
                .hasMessageContainingAll("finished a repartition without this node", "Reverted nodes");
    }

    @Test
    void aNodeThatCanStillSwitchIsNotToldToGiveUpItsDirectory() throws InterruptedException {
        cluster.repartitionUntil(SWITCH);
        cluster.kill(3);
        cluster.runMillis(3_000);
        cluster.repartition(3);

        assertThatThrownBy(() -> startWithNewFile(3))
                .hasMessageContaining("Put the former number back")
                .hasMessageNotContaining("Reverted nodes");
    }

    private void startWithNewFile(int node) throws IOException {
        new OwnCluster(cluster.file(cluster.ring()), node, cluster.disk(node).copy(1), new Random(1));
    }

    @Test
    void aRecoveryKeepsTheWritesOfOldNodesThatALostNewerNodeHasSilenced() throws InterruptedException {
        ClusterConfig oldFile = cluster.config();
        Runnable revert = cluster.snapshot(2, 3);
        cluster.repartition();
        cluster.crash(1);
        revert.run();
        cluster.runMillis(4_000);
        cluster.set(2, "later", "kept");
        cluster.start(1);
        cluster.runMillis(4_000);
        assertThat(List.of(2, 3)).allMatch(this::isReverted);
        cluster.crash(1);
        recover(oldFile);
        cluster.requireService(cluster.client(2));
        assertThat(cluster.client(3).value("later")).isEqualTo("kept");
    }

    @Tag("check")
    @Test
    void anEarlierRecoveryDoesNotHideTheRepartition() throws InterruptedException {
        List.of(2, 3).forEach(cluster::replace);
        recover(cluster.config());
        cluster.awaitPlacement();
        revertTwoNodes();
        requireSilence(2, 3);
        assertThat(cluster.stats(2, "stats recovery")).doesNotContainKey("former_member_1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateNodeIsNotSilenced(boolean restarts) throws InterruptedException {
        cluster.repartitionUntil(SWITCH);
        cluster.repartition(1);
        if (restarts) {
            cluster.crash(1);
            cluster.start(1);
        }
        cluster.runMillis(4_000);
        assertThat(isReverted(1)).isFalse();
        assertThat(cluster.repartition().missed()).isEmpty();
        cluster.requireHealth(8);
    }

    @Test
    void toolsLeaveOutANodeThatHasMissedTheRepartition() throws InterruptedException {
        Runnable revert = cluster.snapshot(1);
        cluster.repartition();
        revert.run();
        cluster.runMillis(2_000);
        Members members = Members.of(cluster.file(cluster.ring()), new Terminal(cluster, 60_000));
        assertThat(members.askGiven()).extracting(NodeReport::isUp).containsExactly(false, true, true);
    }

    /** A twin of the cluster, with the same seed, has the same id and the same secret. It stands for copies for a rehearsal. */
    private StockedCluster twin() {
        StockedCluster copies = new StockedCluster(3, 3);
        assertThat(copies.stats(1, "stats settings").get("cluster_id"))
                .isEqualTo(cluster.stats(1, "stats settings").get("cluster_id"));
        return copies;
    }

    private void requireNoHarmFromCopy(StockedCluster copies, int node, ClusterConfig file) {
        copies.kill(node);
        SecondProcess.withFile(cluster, node, copies.disk(node).copy(1), file);
        cluster.runMillis(4_000);
        assertThat(List.of(1, 2)).noneMatch(this::isReverted);
        cluster.requireService(cluster.client(1));
    }

    /** The copy runs on another machine, with the addresses of the real nodes in its file. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aRehearsedCopyDoesNotSilenceTheRealNodes(boolean namesOwnAddress, boolean isOriginalUp)
            throws InterruptedException {
        StockedCluster copies = twin();
        RingRecord rehearsed = copies.repartition().ring();
        if (!isOriginalUp) {
            cluster.kill(3);
        }
        ClusterConfig file = SecondProcess.wrongFile(cluster, 3);
        NodeConfig own = file.node(3).orElseThrow();
        HostPort named = namesOwnAddress ? own.peer() : cluster.member(3).peer();
        NodeConfig copy =
                new NodeConfig(3, own.client(), named, own.data(), own.listening(), own.http(), own.zone(), true);
        requireNoHarmFromCopy(copies, 3, file.withNode(copy).following(rehearsed));
    }

    /** The real nodes still have this address in their files, and try it while node 3 is down. */
    @Test
    void aRehearsedCopyAtAFormerAddressDoesNotSilenceTheRealNodes() throws InterruptedException {
        StockedCluster copies = twin();
        ClusterConfig atFormerAddress = copies.file(copies.repartition().ring());
        cluster.kill(3);
        cluster.moveMachine(3);
        cluster.apply(3, 1, 2, 3);
        cluster.awaitPlacement();
        cluster.kill(3);
        requireNoHarmFromCopy(copies, 3, atFormerAddress);
    }

    @Test
    void aNodeThatOnlyTheRehearsalHasAddedDoesNotSilenceTheRealNodes() throws InterruptedException {
        StockedCluster copies = twin();
        copies.apply(3, 1, 2, 3, 4);
        copies.awaitPlacement();
        requireNoHarmFromCopy(copies, 4, copies.file(copies.repartition().ring()));
    }
}
