package io.ringleader.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.status.NodeFacts;
import io.ringleader.node.status.ReplicaFacts;
import io.ringleader.node.status.ReplicaReport.Role;
import io.ringleader.node.status.ReplicaReport.Standing;
import io.ringleader.node.status.ReplicaReport.Sync;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SiteTest {
    private final HttpCluster cluster = new HttpCluster(22);

    @Test
    void aServingNodeIsReady() {
        assertThat(cluster.get(1, "/livez", 200)).isEqualTo("alive\n");
        assertThat(cluster.get(1, "/readyz", 200)).isEqualTo("ready\n");
    }

    @Test
    void aNodeWithoutAMajorityIsNotReady() {
        cluster.kill(2);
        cluster.kill(3);
        cluster.runMillis(10_000);

        assertThat(cluster.get(1, "/livez", 200)).isEqualTo("alive\n");
        assertThat(cluster.get(1, "/readyz", 503)).contains("reaches 0 of 2 other nodes");
    }

    @Test
    void aHangingDiskDoesNotStopAnyAnswer() {
        cluster.stallDisk(1, 60_000);
        cluster.runMillis(3_000);

        assertThat(cluster.get(1, "/livez", 200)).isEqualTo("alive\n");
        assertThat(metric(1, "ringleader_disk_hangs_seconds")).isGreaterThan(1);
    }

    @Test
    void aNodeThatLimpsIsReadyButNotFast() {
        cluster.runMillis(2_000);
        cluster.nodes().forEach(other -> cluster.world().delayLink(SimCluster.host(1), SimCluster.host(other), 100));
        cluster.runMillis(4_000);

        assertThat(cluster.get(1, "/fastz", 503))
                .matches("this node limps: it answers \\d+ ms later than the other nodes\n");
        assertThat(metric(1, "ringleader_limp_seconds")).isBetween(0.09, 0.11);
        assertThat(cluster.get(1, "/readyz", 200)).isEqualTo("ready\n");
        assertThat(cluster.get(1, "/caughtupz", 200)).isEqualTo("caught up\n");
        assertThat(cluster.get(2, "/fastz", 200)).isEqualTo("fast\n");
    }

    @Test
    void aStoppingNodeIsNotReady() {
        cluster.node(1).leave(() -> {});

        assertThat(cluster.get(1, "/livez", 200)).isEqualTo("alive\n");
        assertThat(cluster.get(1, "/readyz", 503)).isEqualTo("this node is stopping\n");
    }

    @Test
    void aNodeIsCaughtUpOnceAllItsReplicasAre() {
        cluster.runMillis(2_000);
        assertThat(cluster.get(1, "/caughtupz", 200)).isEqualTo("caught up\n");
        cluster.kill(3);
        cluster.wipe(3);
        cluster.client(1).ask(TextClient.set("a", 0, "v"));
        cluster.start(3);
        cluster.runUntil(() -> cluster.facts(3).trouble().isEmpty(), 10_000, "node 3 serves clients");
        assertThat(cluster.get(3, "/caughtupz", 503))
                .startsWith("this node is being filled: its replicas of partitions [0, 1, 2, 3] do not vote yet");
        cluster.runUntil(() -> cluster.facts(3).filling().isEmpty(), 60_000, "node 3 is caught up");
        assertThat(cluster.facts(3).replicas())
                .allMatch(replica -> replica.standing() == Standing.VOTER && replica.caughtUp());
        cluster.runMillis(100); // the node remembers its state for a moment
        assertThat(cluster.get(3, "/caughtupz", 200)).isEqualTo("caught up\n");
    }

    @Test
    void jsonShowsTheStateOfAReplicaInLowerCase() {
        cluster.runMillis(2_000);
        assertThat(cluster.get(cluster.facts(1).replicas().get(0).leader(), "/status.json", 200))
                .contains(
                        "\"role\":\"leader\",\"standing\":\"voter\",\"caughtUp\":true,\"quiet\":false,",
                        "\"sync\":\"replicate\"}");
    }

    /**
     * If this node said that it is caught up, an operator could stop another node. Then a partition could lose its
     * majority.
     */
    @Test
    void aNodeWhoseDiskHangsIsNotCaughtUp() {
        cluster.runMillis(2_000);
        assertThat(cluster.get(1, "/caughtupz", 200)).isEqualTo("caught up\n");
        cluster.stallDisk(1, 60_000);
        cluster.runMillis(3_000);

        assertThat(cluster.get(1, "/caughtupz", 503)).isEqualTo("this node cannot write to its disk now\n");
    }

    @Test
    void metricsAreAnsweredWhileALostReplicaIsReplaced() {
        cluster.kill(3);
        cluster.wipe(3);
        cluster.awaitLeaders();
        cluster.start(3);
        int leader = cluster.leaderOf(0);
        cluster.runUntil(
                () -> cluster.rafts(leader).get(0).followers().size() == 3,
                60_000,
                "the leader has the lost replica and the new replica of node 3");
        cluster.get(leader, "/metrics", 200);
    }

    /** Soon after the start, the first leaders hand over to the preferred leaders. */
    @Test
    void nodesStayCaughtUpDuringAHandover() {
        cluster.runMillis(500);
        cluster.runUntil(this::isAnyRaftBehind, 30_000, "a handover begins a new term");
        cluster.nodes().forEach(node -> cluster.stallLoop(node, "log", 200));

        for (int node : cluster.nodes()) {
            assertThat(cluster.get(node, "/caughtupz", 200)).isEqualTo("caught up\n");
        }
        assertThat(isAnyRaftBehind()).isTrue();
    }

    /** The banner warns of a partition that is unwell for 2 s. */
    @Test
    void fiveHundredSetsASecondAndAHandoverCauseNoWarning() {
        cluster.withLatency().runMillis(500);
        TextClient client = cluster.client(1);
        List<Integer> firstLeaders = leaders();
        List<String> answers = new ArrayList<>();
        long[] unwellMillis = new long[firstLeaders.size()];
        boolean hasLagged = false;
        long beganMillis = cluster.nowMillis();
        int sent = 0;
        for (long endMillis = beganMillis + 30_000; cluster.nowMillis() < endMillis; ) {
            long lookedMillis = cluster.nowMillis();
            for (; sent <= (lookedMillis - beganMillis) / 2; sent++) {
                client.send(TextClient.set("k" + sent % 50, 0, "v"), answers::add);
            }
            cluster.runMillis(7);
            hasLagged |= isAnyRaftBehind();
            List<ReplicaFacts> replicas = replicasOfCaughtUpNodes();
            for (int partition = 0; partition < unwellMillis.length; partition++) {
                unwellMillis[partition] += isWell(partition, replicas) ? 0 : cluster.nowMillis() - lookedMillis;
            }
            if (!leaders().equals(firstLeaders)) {
                endMillis = Math.min(endMillis, cluster.nowMillis() + 2_500);
            }
        }
        assertThat(leaders()).as("the leaders after a handover").isNotEqualTo(firstLeaders);
        assertThat(hasLagged).isTrue();
        assertThat(answers).hasSizeGreaterThan(1_000).allMatch(answer -> answer.startsWith("STORED"));
        assertThat(LongStream.of(unwellMillis)).allMatch(millis -> millis < 1_000);
    }

    private List<Integer> leaders() {
        return IntStream.range(0, cluster.options().partitions)
                .mapToObj(cluster::leaderOf)
                .toList();
    }

    private List<ReplicaFacts> replicasOfCaughtUpNodes() {
        List<ReplicaFacts> replicas = new ArrayList<>();
        for (int node : cluster.nodes()) {
            cluster.get(node, "/caughtupz", 200);
            NodeFacts facts = cluster.facts(node);
            assertThat(facts.trouble()).isEmpty();
            assertThat(facts.replicas()).allMatch(ReplicaFacts::caughtUp);
            replicas.addAll(facts.replicas());
        }
        return replicas;
    }

    private static boolean isWell(int partition, List<ReplicaFacts> replicas) {
        return replicas.stream()
                .filter(replica -> replica.partition() == partition && replica.role() == Role.LEADER)
                .anyMatch(leader -> leader.followers().stream().allMatch(each -> each.sync() == Sync.REPLICATE));
    }

    private boolean isAnyRaftBehind() {
        return cluster.nodes().stream()
                .flatMap(node -> cluster.rafts(node).values().stream())
                .anyMatch(raft -> !raft.isCaughtUp());
    }

    @Test
    void aReplicaTellsItsItems() {
        cluster.set(1, "a", "1");
        cluster.runMillis(200);
        assertThat(cluster.facts(1).replicas())
                .allMatch(replica -> replica.items() == (replica.partition() == cluster.partitionOf("a") ? 1 : 0));
    }

    @Test
    void unknownPathsAreNotFound() {
        assertThat(cluster.get(1, "/../etc/passwd", 404)).startsWith("There are only /,");
    }

    @Test
    void commandsAreCountedByTheirOutcome() {
        TextClient client = cluster.client(1);
        client.ask("set a 0 0 1\r\nx");
        client.ask("add a 0 0 1\r\ny");
        client.ask("get a");
        client.ask("get b");
        client.ask("incr a 1");

        assertThat(commands("set", "done")).isEqualTo(1);
        assertThat(commands("add", "not_stored")).isEqualTo(1);
        assertThat(commands("get", "hit")).isEqualTo(1);
        assertThat(commands("get", "miss")).isEqualTo(1);
        assertThat(commands("incr", "non_numeric")).isEqualTo(1);
        assertThat(metric(1, "ringleader_command_duration_seconds_count{kind=\"read\"}"))
                .isEqualTo(2);
        assertThat(metric(1, "ringleader_command_duration_seconds_count{kind=\"write\"}"))
                .isEqualTo(3);
    }

    @Test
    void waitersAreCounted() {
        cluster.client(1).send(TextClient.transaction("wait 60000\r\nchanged flag 0"), answer -> {});
        cluster.runMillis(100);

        assertThat(metric(1, "ringleader_waiters")).isEqualTo(1);
    }

    @Test
    void cancelledWritesAreCounted() {
        cluster.isolate(1);
        TextClient client = cluster.clientHost().unjudgedClient(1);
        client.sendOnly("delete a\r\nget a\r\ndelete b noreply\r\n");
        cluster.runMillis(500);
        client.close();
        cluster.runMillis(100);

        assertThat(cluster.client(1).ask("stats")).contains("STAT cancelled_writes 2\r\n");
        assertThat(metric(1, "ringleader_writes_cancelled_total")).isEqualTo(2);
    }

    @Test
    void refusedClientsAreCounted() {
        for (int i = 0; i < cluster.options().maxConnections; i++) {
            cluster.client(1);
        }
        cluster.runMillis(100);
        assertThat(cluster.client(1).ask("get a")).isEqualTo("SERVER_ERROR too many open connections");

        assertThat(metric(1, "ringleader_client_connections_refused_total"))
                .isEqualTo(HttpCluster.TRAFFIC.connectionsRejected() + 1);
    }

    @Test
    void theTimeToAQuorumIsMeasuredAtTheLeader() {
        int partition = cluster.partitionOf("a");
        int leader = cluster.leaderOf(partition);
        double before = metric(leader, "ringleader_quorum_duration_seconds_count");
        cluster.client(1).ask("set a 0 0 1\r\nx");
        cluster.runMillis(2_000);

        assertThat(metric(leader, "ringleader_quorum_duration_seconds_count")).isEqualTo(before + 1);
        assertThat(metric(leader, "ringleader_quorum_duration_seconds_sum")).isPositive();
        assertThat(metric(leader, "ringleader_fsync_duration_seconds_count")).isPositive();
        assertThat(metric(leader, "ringleader_raft_leader{partition=\"" + partition + "\"}"))
                .isEqualTo(1);
    }

    @Test
    void thePageConnectsToTheNodesOnly() {
        assertThat(cluster.get(1, "/", 200))
                .contains("default-src 'none'; script-src 'sha256-")
                .contains("connect-src 'self' http://127.0.0.1:8001 http://127.0.0.1:8002 http://127.0.0.1:8003;")
                .doesNotContain("{{");
    }

    private double metric(int node, String name) {
        return cluster.metric(node, name).orElseThrow(() -> new AssertionError("There is no metric " + name + "."));
    }

    private double commands(String command, String outcome) {
        return metric(1, "ringleader_commands_total{command=\"%s\",outcome=\"%s\"}".formatted(command, outcome));
    }

    @Test
    void theLongestDelayOfALoopIsShownInSeconds() {
        assertThat(metric(1, "ringleader_loop_longest_delay_seconds{loop=\"log\"}"))
                .isEqualTo(0.025);
    }
}
