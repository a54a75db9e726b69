package io.ringleader.cli.recover;

import static io.ringleader.node.OneThreadCluster.setKeys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RecoveryOrder;
import io.ringleader.config.Schema;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.recovery.RecoveryId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real command against simulated nodes. */
@Tag("slow")
class RecoveryTest {
    private static final int KEYS = 40;

    private OneThreadCluster cluster;

    @BeforeEach
    void start() {
        start(3, 3);
    }

    private void start(int nodes, int replicas) {
        cluster = OneThreadCluster.running(1, options -> {
            options.nodes = nodes;
            options.replicas = replicas;
            options.partitions = 8;
            options.peerSecret = Optional.of("secret");
        });
        cluster.awaitVoters();
        setKeys(cluster.client(1), KEYS, i -> "old");
        cluster.runMillis(500);
    }

    private Recovery command(long millis) {
        return new Recovery(cluster.config(), new Terminal(cluster, millis));
    }

    private RecoveryPlan plan() throws InterruptedException {
        return command(60_000).plan();
    }

    private void recover() throws InterruptedException {
        Recovery recovery = command(60_000);
        RecoveryPlan plan = recovery.plan();
        recovery.carryOut(plan);
        assertThat(recovery.awaitLeaders(plan)).isEmpty();
    }

    private void lose(int... nodes) {
        for (int node : nodes) {
            cluster.crash(node);
        }
        cluster.runMillis(2_000);
    }

    private void requireAllKeysAt(int node, String value) {
        TextClient client = cluster.client(node);
        for (int i = 0; i < KEYS; i++) {
            assertThat(client.ask("get key" + i)).contains(value);
        }
    }

    private void requireHealthy() {
        cluster.awaitPlacement();
        cluster.awaitEqualReplicas();
        cluster.requireNothingLeftBehind();
    }

    @Test
    void aRevertedOnlyReplicaContinuesWithoutARemovedNodeThatIsGone() throws InterruptedException {
        start(3, 1);
        MemoryDisk snapshot = cluster.disk(3).copy(1);
        List<Integer> before = cluster.ring().ring().partitionsOf(3);
        cluster.apply(1, 1, 3);
        cluster.awaitPlacement();
        int kept = before.stream()
                .filter(cluster.ring().ring().partitionsOf(3)::contains)
                .findFirst()
                .orElseThrow();
        cluster.runMillis(2_000);
        cluster.putAway(2);
        cluster.kill(3);
        cluster.replaceDisk(3, snapshot);
        cluster.start(3);
        cluster.runMillis(5_000);
        assertThat(cluster.stats(3, "stats raft")).containsKey(kept + ":reverted");

        recover();

        cluster.set(1, cluster.keyOf(kept, 0), "new");
    }

    @Test
    void theLastNodeFillsTwoEmptyDisks() throws InterruptedException {
        lose(1, 2);
        cluster.wipe(1);
        cluster.wipe(2);
        cluster.start();
        assertThat(plan().text()).contains("8 of 8 partitions", "node 3, entry", "that only nodes [1, 2] had");

        recover();

        requireHealthy();
        requireAllKeysAt(1, "old");
    }

    @Test
    void machinesFromSnapshotsOfDifferentMomentsContinueFromTheLatest() throws InterruptedException {
        List<MemoryDisk> snapshots = new ArrayList<>();
        for (int node : List.of(1, 2, 3)) {
            setKeys(cluster.client(1), KEYS, i -> "before" + node);
            cluster.runMillis(12_000);
            snapshots.add(cluster.disk(node).copy(node));
        }
        lose(1, 2, 3);
        cluster.nodes().forEach(node -> cluster.replaceDisk(node, snapshots.get(node - 1)));
        cluster.start().runMillis(3_000);

        recover();

        requireHealthy();
        requireAllKeysAt(1, "before3");
    }

    @Test
    void aRevertedReplicaIsChosenIfItHasTheMostData() throws InterruptedException {
        setKeys(cluster.client(1), KEYS, i -> "new");
        cluster.runMillis(500);
        MemoryDisk snapshot = cluster.disk(3).copy(1);
        cluster.set(1, "later", "lost");
        cluster.runMillis(2_000);
        lose(2, 3);
        cluster.replaceDisk(3, snapshot);
        cluster.start(3);
        cluster.runMillis(3_000);
        lose(1);
        assertThat(plan().text()).contains(", outdated");

        recover();

        cluster.crash(3);
        cluster.start(3);
        requireAllKeysAt(3, "new");
    }

    @Test
    void aMajorityThatReturnsWithItsOldDisksChangesNothing() throws InterruptedException {
        lose(3);
        setKeys(cluster.client(1), KEYS, i -> "lost");
        lose(1, 2);
        cluster.start(3);
        recover();
        setKeys(cluster.client(3), KEYS, i -> "new");

        cluster.isolate(3);
        cluster.start().runMillis(3_000);
        requireAllKeysAt(1, "lost");
        cluster.heal();
        cluster.runMillis(5_000);

        requireHealthy();
        requireAllKeysAt(1, "new");
        assertThat(cluster.stats(1, "stats")).containsEntry("trash_removed", "8");
    }

    /** Node 1 has seen a later state of node 3 than the snapshot from which the cluster continues. */
    @Test
    void aNodeThatReturnsDoesNotSilenceTheSnapshotThatWasChosen() throws InterruptedException {
        MemoryDisk snapshot = cluster.disk(3).copy(1);
        setKeys(cluster.client(1), KEYS, i -> "lost");
        cluster.runMillis(12_000);
        lose(1, 2, 3);
        cluster.replaceDisk(3, snapshot);
        cluster.start(3);
        recover();

        cluster.start();

        requireHealthy();
        requireAllKeysAt(1, "old");
    }

    @Test
    void theCasIdOfALostWriteOverwritesNothing() throws InterruptedException {
        lose(3);
        cluster.set(1, "key0", "lost");
        String lostId = cluster.client(1)
                .ask("gets key0")
                .lines()
                .findFirst()
                .orElseThrow()
                .split(" ", -1)[4];
        lose(1, 2);
        cluster.start(3);
        recover();

        cluster.set(3, "key0", "new");

        assertThat(cluster.client(3).ask("cas key0 0 0 1 " + lostId + "\r\nx")).isEqualTo("EXISTS");
    }

    @Test
    void partitionsWithAMajorityAreLeftAlone() throws InterruptedException {
        start(5, 3);
        lose(1, 2);
        List<Integer> lost = IntStream.range(0, 8)
                .filter(partition ->
                        cluster.config().buildRing().replicas(partition).containsAll(List.of(1, 2)))
                .boxed()
                .toList();

        assertThat(plan().choices())
                .map(RecoveryPlan.Choice::partition)
                .isEqualTo(lost)
                .hasSizeLessThan(8);
        recover();
        requireAllKeysAt(5, "old");
    }

    @Test
    void aPartitionWithoutAnyCopyBeginsEmptyOnceItsNodeRuns() throws InterruptedException {
        start(3, 1);
        lose(2);
        assertThatThrownBy(this::plan).hasMessageContaining("Start one of the nodes [2], with an empty directory");
        cluster.wipe(2);
        cluster.start().runMillis(1_000);
        assertThat(plan().text()).contains("node 2, empty", "ALL ITEMS");

        recover();

        setKeys(cluster.client(1), KEYS, i -> "new");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7, 14, 18, 24})
    void anInterruptedRecoveryCanBeRepeated(int change) throws InterruptedException {
        lose(1, 2);
        cluster.wipe(1);
        cluster.start(1);
        RecoveryPlan plan = plan();
        Recovery interrupted = command(60_000);
        interrupted.plan();
        cluster.crashAtChange(3, change);
        assertThatThrownBy(() -> interrupted.carryOut(plan)).hasMessageContaining("repeat the command");
        cluster.start(3);

        recover();

        cluster.start();
        requireHealthy();
        requireAllKeysAt(2, "old");
    }

    @Test
    void thePlanForACopySaysThatItMakesAClusterOfItsOwnUnlessTheFileNamesAMove() throws InterruptedException {
        lose(1, 2, 3);
        cluster.nodes().forEach(cluster::moveMachine);
        ClusterConfig moved = cluster.file(cluster.ring()
                .withVersion(2)
                .withNodes(3, cluster.nodes().stream().map(cluster::member).toList()));
        assertThat(planOfNode3With(moved)).contains("A CLUSTER OF THEIR OWN", "moves_from = 1");
        lose(3);
        assertThat(planOfNode3With(moved.with(Schema.MOVES_FROM, 1L))).startsWith("8 of 8 partitions");
    }

    private String planOfNode3With(ClusterConfig file) throws InterruptedException {
        cluster.use(3, file);
        cluster.start(3);
        return new Recovery(file, new Terminal(cluster, 60_000)).plan().text();
    }

    @Test
    void itRefusesWhileAMajorityServes() {
        lose(1);

        assertThatThrownBy(this::plan).hasMessageContaining("every partition has a majority with data");
    }

    @Test
    void itRefusesIfOnlyTheNetworkSeparatesTheReplicas() {
        cluster.nodes().forEach(cluster::isolate);
        cluster.runMillis(3_000);

        assertThatThrownBy(this::plan).hasMessageContaining("every partition has a majority with data");
    }

    @Test
    void itRefusesIfOnlyTheCommandCannotReachARunningNode() {
        lose(1);
        cluster.world().cutBetween(OneThreadCluster.CLIENTS, OneThreadCluster.host(2));

        Terminal terminal = new Terminal(cluster, 90_000);
        assertThatThrownBy(new Recovery(cluster.config(), terminal)::plan)
                .hasMessageContaining("node 2 runs, because node 3 reaches it");
        assertThat(terminal.notes).hasSize(1);
    }

    @Test
    void itStopsIfALostNodeReturnsWhileTheOperatorThinks() throws InterruptedException {
        start(5, 5);
        lose(1, 2, 3, 4);
        Recovery recovery = command(60_000);
        RecoveryPlan plan = recovery.plan();
        cluster.start(1);

        assertThatThrownBy(() -> recovery.requireUnchanged(plan)).hasMessageContaining("different by now");
    }

    @Test
    void aClientWithoutTheSecretCannotOrderAStep() {
        String line = new RecoveryOrder.Prepare(new RecoveryId(5_000, 0), 0, false)
                .line(cluster.config().name(), Optional.of("guess"));

        assertThat(cluster.client(1).ask(line)).startsWith("CLIENT_ERROR cluster.name or cluster.peer_secret");
        assertThat(cluster.stats(1, "stats recovery")).containsEntry("prepared", "0");
    }

    /** The command of release 1.2.0 sends no tiebreaker, so its recovery could not be told from another one in the same second. */
    @Test
    void theCommandOfAnOldReleaseIsRefusedWithTheRemedy() {
        String line = new RecoveryOrder.Prepare(new RecoveryId(5_000, 0), 0, false)
                .line(cluster.config().name(), cluster.config().peerSecret());

        assertThat(cluster.client(1).ask(line)).contains("too old. Use the release of the nodes");
        assertThat(cluster.stats(1, "stats recovery")).containsEntry("prepared", "0");
    }

    /** Each command reaches only the node on its side of the cut. */
    private Runnable prepareAlone(int node) throws InterruptedException {
        cluster.heal();
        cluster.isolate(node);
        cluster.world().cutBetween(OneThreadCluster.CLIENTS, OneThreadCluster.host(3 - node));
        cluster.runMillis(3_000);
        Recovery recovery = command(600_000);
        RecoveryPlan plan = recovery.plan();
        cluster.heal();
        cluster.isolate(node);
        return () -> recovery.carryOut(plan);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void ofTwoRecoveriesInOneSecondTheLaterWins(int winner) throws InterruptedException {
        int loser = 3 - winner;
        lose(3);
        List<Runnable> commands = List.of(prepareAlone(loser), prepareAlone(winner));
        cluster.runMillis(1_000 - cluster.nowMillis() % 1_000);
        commands.forEach(Runnable::run);
        String second = Long.toString(new Terminal(cluster, 0).wallMillis() / 1_000);
        for (int node : List.of(1, 2)) {
            assertThat(cluster.stats(node, "stats recovery")).containsEntry("in_force", second);
            setKeys(cluster.client(node), KEYS, i -> "side" + node);
            cluster.crash(node);
            cluster.start(node);
        }

        cluster.heal();
        cluster.start().runMillis(5_000);

        cluster.nodes().forEach(node -> requireAllKeysAt(node, "side" + winner));
        assertThat(cluster.stats(loser, "stats")).containsEntry("trash_removed", "8");
    }

    /** Only node 3 is left, and its file names new machines for nodes 1 and 2. Then the old machines return. */
    private void recoverWithNewMachines(UnaryOperator<RecoveryPlan> answer) throws InterruptedException {
        lose(1, 2, 3);
        ClusterConfig file = cluster.file(cluster.ring()
                .withVersion(2)
                .withNodes(
                        3,
                        List.of(
                                cluster.options().member(1, 5),
                                cluster.options().member(2, 5),
                                cluster.member(3))));
        cluster.use(3, file);
        cluster.start(3);
        Recovery recovery = new Recovery(file, new Terminal(cluster, 60_000));
        RecoveryPlan plan = answer.apply(recovery.plan());
        recovery.requireUnchanged(plan);
        recovery.carryOut(plan);
        setKeys(cluster.client(3), KEYS, i -> "new");
        cluster.start().runMillis(5_000);
    }

    @Test
    void oldMachinesFollowANodeThatTheOperatorHasCalledASurvivor() throws InterruptedException {
        recoverWithNewMachines(RecoveryPlan::forSurvivors);

        requireAllKeysAt(1, "new");
    }

    @Test
    void aRecoveredCopyNamesTheOldMachinesUntilTheyStop() throws InterruptedException {
        recoverWithNewMachines(plan -> plan);
        assertThat(cluster.stats(3, "stats recovery")).containsKeys("former_member_1", "former_member_2");

        lose(1);
        cluster.runMillis(10_000);

        assertThat(cluster.stats(3, "stats recovery"))
                .containsKey("former_member_2")
                .doesNotContainKey("former_member_1");
    }

    @Test
    void aProxyFromBeforeARecoveryEndsWithoutServingTheRecoveredCluster() throws InterruptedException {
        cluster = OneThreadCluster.forProxies(1, options -> {});
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        lose(1, 2);
        recover();
        assertThat(proxy.client().ask("get k")).isEqualTo(TextClient.LOST);
        assertThat(proxy.exitReason().orElseThrow()).contains("recovered");
    }

    @Test
    void aNewProxyIgnoresAMajorityThatHasMissedTheRecovery() throws InterruptedException {
        cluster = OneThreadCluster.forProxies(1, options -> {});
        cluster.awaitVoters();
        lose(1, 2);
        recover();
        setKeys(cluster.client(3), KEYS, i -> "recovered");
        cluster.isolate(3);
        cluster.start().runMillis(5_000);
        TextClient client = new SimProxy(cluster, 1).client();
        assertThat(IntStream.range(0, KEYS).mapToObj(i -> client.value("key" + i)))
                .containsOnly("recovered");
        cluster.kill(3);
        cluster.runMillis(10_000);
        assertThat(client.ask("get key0")).startsWith("SERVER_ERROR");
    }
}
