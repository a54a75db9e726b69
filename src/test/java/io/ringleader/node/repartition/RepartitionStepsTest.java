package io.ringleader.node.repartition;

import static io.ringleader.node.repartition.StockedCluster.ABSENT;
import static io.ringleader.node.repartition.StockedCluster.CLOSE;
import static io.ringleader.node.repartition.StockedCluster.CUT;
import static io.ringleader.node.repartition.StockedCluster.DRAIN;
import static io.ringleader.node.repartition.StockedCluster.PAUSE;
import static io.ringleader.node.repartition.StockedCluster.SWITCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.cli.client.Members;
import io.ringleader.cli.repartition.Repartition;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.SimProxy;
import io.ringleader.lab.sim.Terminal;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.status.ReplicaReport;
import io.ringleader.ring.Ring;
import io.ringleader.store.command.Closure;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Items survive a repartition with their cas ids, whatever happens during its steps. */
class RepartitionStepsTest {
    @Tag("check")
    @ParameterizedTest
    @CsvSource({"1, 1", "3, 1", "6, 1", "3, 3"})
    void itemsSurviveTwoRepartitions(int nodes, int replicas) throws InterruptedException {
        StockedCluster cluster = new StockedCluster(nodes, replicas);
        cluster.repartition();
        assertThat(cluster.repartition(new Closure(16, true)).ring().hasPartitionKeys())
                .isTrue();
        cluster.requireHealth(16);
    }

    @Test
    void childrenMoveToTheirPlacesInTheNewRing() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(7, 3);
        Ring before = cluster.ring().ring();
        Ring after = cluster.repartition().ring().ring();
        assertThat(IntStream.range(0, 8))
                .anyMatch(child -> !before.replicas(child / 2).containsAll(after.replicas(child)));
        cluster.requireHealth(8);
    }

    @Test
    void theFirstElectionsNameTheRepartition() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.repartition();
        cluster.awaitLeaders();
        assertThat(cluster.nodes().stream().flatMap(node -> cluster.facts(node).replicas().stream()))
                .filteredOn(replica -> replica.role() == ReplicaReport.Role.LEADER)
                .hasSize(8)
                .allMatch(replica -> replica.electionReason().equals("a repartition has created the partition"));

        cluster.kill(1);
        cluster.awaitLeaders();

        assertThat(cluster.facts(2).replicas())
                .filteredOn(replica -> replica.elections() > 1)
                .isNotEmpty()
                .noneMatch(replica -> replica.electionReason().contains("repartition"));
    }

    @Test
    void aLateKeyWithBracesKeepsPartitionKeysOff() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        String key = cluster.strayKey();
        cluster.before(CLOSE, () -> cluster.set(1, key, "late"));
        assertThat(cluster.repartition(new Closure(8, true)).ring().hasPartitionKeys())
                .isFalse();
        assertThat(cluster.client(2).ask("get " + key)).contains("late");
        cluster.requireHealth(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {DRAIN, SWITCH})
    void theFirstClosureDecidesBetweenTwoCommands(String step) throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.before(CLOSE, () -> cluster.repartitionUntil(step));
        assertThat(cluster.repartition(new Closure(12, false)).ring().partitions())
                .isEqualTo(8);
        cluster.requireHealth(8);
    }

    @Test
    void anOvertakenCommandDoesNotCloseTheNewPartitions() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        Repartition slow =
                cluster.command(new Closure(16, false), cluster.config().peerSecret());
        slow.plan();
        cluster.repartition();
        assertThatThrownBy(slow::carryOut).hasMessageContaining("it has other partitions by now");
        cluster.requireHealth(8);
    }

    @Test
    void aCutThatFillsTheDiskCanBeRepeated() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        MemoryDisk disk = cluster.disk(2);
        cluster.before(CUT, () -> disk.faults().setCapacityBytes(disk.usedBytes() + 1_000));
        assertThatThrownBy(cluster::repartition).hasMessageContaining("node 2: it cannot write its files");
        assertThat(disk.paths()).noneMatch(path -> path.startsWith("next/"));
        disk.faults().setCapacityBytes(Long.MAX_VALUE);
        cluster.repartition();
        cluster.requireHealth(8);
    }

    @Tag("check")
    @ParameterizedTest
    @ValueSource(strings = {CLOSE, DRAIN, CUT, SWITCH})
    void theMajorityFinishesWithoutADeadNode(String step) throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.before(step, () -> cluster.crash(1));
        cluster.repartitionUntil(ABSENT);
        assertThat(cluster.lines.getLast()).contains("waiting for node 1", "--without 1");
        assertThat(cluster.repartition(1).ring().partitions()).isEqualTo(8);
        cluster.requireService(cluster.client(2));
    }

    /** After 1 ms, the node is back before the command asks for the reports. */
    @Tag("check")
    @ParameterizedTest
    @CsvSource({"3, Closing, 20000", "3, Waiting, 1", "3, Cutting, 90000", "3, Starting, 90000", "1, Cutting, 5000"})
    void theCommandFinishesByItselfWhenAKilledNodeReturns(int replicas, String step, long downMillis)
            throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, replicas);
        cluster.before(step, () -> {
            cluster.kill(1);
            cluster.world().after(downMillis, () -> cluster.start(1));
        });
        assertThat(cluster.repartition().missed()).isEmpty();
        cluster.requireHealth(8);
    }

    @Tag("long")
    @Test
    void theCommandWaitsTenMinutesForADeadNode() {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.before(CUT, () -> cluster.nodes().forEach(cluster::kill));
        assertThat(cluster.millisOf(
                        () -> assertThatThrownBy(cluster::repartition).hasMessageContaining("--without 1")))
                .isBetween(600_000L, 610_000L);
    }

    @Tag("check")
    @Test
    void eachDeathGetsItsOwnTenMinutes() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(1, 1);
        for (String step : List.of(DRAIN, CUT)) {
            cluster.before(step, () -> {
                cluster.kill(1);
                cluster.world().after(350_000, () -> cluster.start(1));
            });
        }
        assertThat(cluster.repartition().missed()).isEmpty();
        cluster.requireHealth(8);
    }

    @Tag("check")
    @Test
    void theCommandWaitsForASlowNodeLikeAllCommands() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        Terminal terminal = new Terminal(cluster, 60_000);
        Members members = Members.of(cluster.config(), terminal);
        cluster.before(SWITCH, () -> cluster.pause(3, 9_000));
        Repartition command = new Repartition(
                members, cluster.config().peerSecret(), StockedCluster.EIGHT, Set.of(), cluster::onLine);
        command.plan();
        assertThat(command.carryOut().missed()).isEmpty();
        assertThat(terminal.notes).singleElement().asString().startsWith("Waiting for an answer from node 3 at ");
    }

    @Test
    void theCommandDoesNotWaitForANodeWhileAllPartitionsAreOpen() {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.before(PAUSE, () -> cluster.kill(3));
        assertThat(cluster.millisOf(
                        () -> assertThatThrownBy(cluster::repartition).hasMessageContaining("--without 3")))
                .isLessThan(5_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {CLOSE, CUT})
    void aNodeThatHasMissedTheCutServesOnlyAfterItWasEmptied(String step) throws InterruptedException {
        StockedCluster cluster = withReturnedNode(step);
        assertThat(cluster.client(1).ask("get key0")).startsWith("SERVER_ERROR");
        assertThat(cluster.client(1).ask(TextClient.set("key0", 0, "x"))).startsWith("SERVER_ERROR");
        assertThat(cluster.repartition().missed()).containsExactly(1);
        cluster.replace(1);
        cluster.requireHealth(8);
    }

    @Test
    void aNodeThatHasMissedOnlyTheSwitchKeepsItsReplicas() throws InterruptedException {
        StockedCluster cluster = withReturnedNode(SWITCH);
        assertThat(cluster.repartition().missed()).isEmpty();
        cluster.requireHealth(8);
    }

    @Test
    void aNodeWithTheOldPartitionsDisturbsNoProxy() throws InterruptedException {
        StockedCluster cluster = withReturnedNode(CLOSE);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        cluster.kill(1);
        cluster.start(1);
        cluster.runMillis(3_000);
        cluster.requireService(proxy.client());
    }

    /** Node 1 dies before this step, and returns when the other nodes have finished. */
    private static StockedCluster withReturnedNode(String step) throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.repartitionUntil(step);
        cluster.crash(1);
        cluster.repartition(1);
        cluster.start(1);
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(strings = {DRAIN, SWITCH})
    void aClosedClusterRefillsAnEmptyNode(String step) throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        cluster.repartitionUntil(step);
        cluster.replace(1);
        assertThat(cluster.repartition().missed()).isEmpty();
        cluster.requireHealth(8);
    }

    @Test
    void aProxyNamesTheOutageAndEndsAfterIt() throws InterruptedException {
        StockedCluster cluster = new StockedCluster(3, 3);
        SimProxy proxy = new SimProxy(cluster, 1).awaitReady();
        cluster.repartitionUntil(DRAIN);
        cluster.runMillis(cluster.options().commandTimeoutMillis);
        assertThat(proxy.client().ask("get key0"))
                .isEqualTo("SERVER_ERROR not read: the cluster is being repartitioned");
        for (String write :
                List.of("delete key0", TextClient.transaction("delete key0\r\ndelete key1\r\ndelete key2\r\n"))) {
            assertThat(proxy.client().ask(write))
                    .startsWith("SERVER_ERROR not applied")
                    .endsWith("the cluster is being repartitioned");
        }
        cluster.repartition();
        cluster.runUntil(() -> proxy.exitReason().isPresent(), 3_000, "the proxy ends");
        assertThat(proxy.exitReason().orElseThrow()).contains("the cluster was repartitioned");
        cluster.requireService(new SimProxy(cluster, 2).awaitReady().client());
    }
}
