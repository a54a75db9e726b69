package io.ringleader.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.config.ClusterConfig;
import io.ringleader.config.RingRecord;
import io.ringleader.config.RingRecord.Member;
import io.ringleader.lab.sim.MemoryDisk;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.VirtualProcess;
import io.ringleader.loop.Loop;
import io.ringleader.node.Environment;
import io.ringleader.node.Node;
import io.ringleader.node.OneThreadCluster;
import io.ringleader.raft.Raft;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests simulated clusters in which a second process says that it is node 2. */
class DuplicateNodeTest {
    /** Higher than the incarnation of any new data directory. */
    private static final long HIGH = 1L << 43;

    private static final long LOW = 1L << 41;
    private static final String HOST = "second";

    private OneThreadCluster cluster;
    private VirtualProcess second;
    private ClusterConfig file;

    private void startCluster(long seed) {
        cluster = OneThreadCluster.running(seed, options -> options.spares = 1);
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            cluster.set(2, cluster.keyOf(partition, 0), "0");
        }
        cluster.runMillis(3_000);
    }

    /** Starts node 2 with an empty directory, at the addresses of the spare machine. */
    private void startSecond(long incarnation) throws IOException {
        Member spare = cluster.member(4);
        RingRecord ring = cluster.ring();
        List<Member> members = ring.nodes().stream()
                .map(each -> each.id() == 2 ? new Member(2, spare.client(), spare.peer(), each.zone()) : each)
                .toList();
        file = cluster.file(ring.withVersion(ring.version() + 1).withNodes(ring.replicas(), members));
        second = cluster.world().process(HOST);
        Loop client = second.loop("client", 0);
        Loop raft = second.loop("raft", 0);
        Environment env = new Environment(
                cluster.world(),
                new Random(incarnation),
                client,
                second.network(client, 1 << 20),
                raft,
                second.network(raft, 1 << 24),
                second.loop("log", 0),
                second.loop("store", 0),
                second.loop("snapshot", 0),
                second.loop("read", 0),
                new MemoryDisk(incarnation),
                incarnation,
                Runnable::run,
                () -> new TreeMap<>(Map.of("version", "0.0.1")),
                () -> {},
                () -> {},
                Environment.UNOBSERVED);
        new Node(file, 2, env).start();
    }

    private String askSecond(String command) {
        return cluster.client(file.node(2).orElseThrow(), 10_000).ask(command);
    }

    /** Counts up a key of each partition through the real node 2. No command may fail, and each counts once. */
    private void countThroughNode2(int from, int rounds) {
        TextClient client = cluster.client(2);
        for (int count = from + 1; count <= from + rounds; count++) {
            for (int partition = 0; partition < cluster.config().partitions(); partition++) {
                assertThat(client.ask("incr " + cluster.keyOf(partition, 0) + " 1"))
                        .isEqualTo("" + count);
            }
            cluster.runMillis(200);
        }
    }

    private boolean isReplaced(int node) {
        return cluster.client(node).ask("stats").contains("STAT replaced 1");
    }

    /** Node 3 is dead, so the cluster needs node 2. The new machine of node 3 is started as node 2 by mistake. */
    @Test
    void aProcessWithAWrongIdDoesNotStopAHealthyNode() throws IOException {
        for (long incarnation : new long[] {LOW, HIGH}) {
            startCluster(incarnation);
            cluster.crash(3);
            cluster.runMillis(2_000);
            startSecond(incarnation);
            countThroughNode2(0, 40);
            assertThat(askSecond("stats")).contains("STAT replaced 1");
            second.kill();
            countThroughNode2(40, 5);
        }
    }

    @Test
    void aRefusedProcessWithAnEmptyDirectoryDoesNotUseARestartOfTheRealNode() throws IOException {
        startCluster(1);
        startSecond(HIGH);
        cluster.runMillis(8_000);
        cluster.kill(2);
        cluster.runMillis(20_000);
        cluster.start(2);
        cluster.crash(3);
        cluster.runMillis(2_000);
        countThroughNode2(0, 5);
    }

    /** Node 3 cannot reach the real node 2. So it accepts the second process, and tells node 1 about it. */
    @Tag("check")
    @Test
    void aHealthyNodeStaysEvenIfOneNodeHasAcceptedTheWrongProcess() throws IOException {
        for (int seed = 1; seed <= 5; seed++) {
            startCluster(seed);
            cluster.world().cutBetween("node2", "node3");
            cluster.runMillis(3_000);
            Raft replica = cluster.raft(2);
            cluster.world().clogLink(HOST, "node1", 200);
            startSecond(HIGH);
            cluster.runMillis(1_000);
            cluster.heal();
            countThroughNode2(0, 30);
            assertThat(cluster.raft(2)).as("its replica").isSameAs(replica);
            assertThat(askSecond("stats")).contains("STAT replaced 1");
        }
    }

    /** Node 2 stands still, so the second process takes its place. Node 3 is dead, so only node 2 makes a majority. */
    @Test
    void aProcessThatWasPushedOutReturnsWhenTheOtherProcessHasGone() throws IOException {
        startCluster(2);
        cluster.crash(3);
        cluster.pause(2, 4_000);
        startSecond(LOW);
        cluster.runMillis(12_000);
        assertThat(isReplaced(2)).isTrue();
        second.kill();
        cluster.runMillis(4_000);
        assertThat(isReplaced(2)).as("the other process may only be restarting").isTrue();
        cluster.runMillis(5_000);
        assertThat(isReplaced(2)).isFalse();
        countThroughNode2(0, 5);
    }

    @Test
    void aProcessThatReturnsContinuesWithTheWritesOfTheOtherProcess() throws IOException {
        startCluster(3);
        cluster.pause(2, 10_000);
        startSecond(HIGH);
        cluster.runMillis(15_000);
        for (int partition = 0; partition < cluster.config().partitions(); partition++) {
            assertThat(askSecond("incr " + cluster.keyOf(partition, 0) + " 1")).isEqualTo("1");
        }
        second.kill();
        cluster.runMillis(15_000);
        countThroughNode2(1, 5);
        cluster.awaitPlacement();
        cluster.awaitEqualReplicas();
    }

    /** Node 1 and the real node 2 are on one side of the cut, node 3 and the second process on the other side. */
    @Test
    void afterACutOfTheNetworkOneOfTwoAcceptedProcessesGivesWay() throws IOException {
        startCluster(4);
        cluster.isolate(3);
        cluster.runMillis(2_000);
        cluster.world().cutBetween(HOST, "node1");
        startSecond(HIGH);
        cluster.runMillis(5_000);
        cluster.heal();
        cluster.runMillis(20_000);
        assertThat(isReplaced(2)).isTrue();
        assertThat(askSecond("stats")).contains("STAT replaced 0", "STAT nodes_reached 2");
    }
}
