package io.ringleader.node.failover;

import static io.ringleader.node.OneThreadCluster.onePartition;
import static io.ringleader.node.OneThreadCluster.setKeys;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.lab.sim.workload.ImpatientClients;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the promises to clients of a simulated cluster while nodes, disks, clocks and links fail. */
class ClusterFaultsTest {
    private static final String OK = "STORED";

    /**
     * If the leader pauses, clients must wait for an election. So a node that pauses often should not lead. Each of the
     * two other nodes gives the leadership back after 5 s and after 10 s, and then waits for too long.
     */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {26, 27, 28})
    void aNodeThatPausesAgainAndAgainDoesNotLeadForLong(long seed) {
        OneThreadCluster cluster = onePartition(seed);
        int pausing = cluster.config().buildRing().preferredLeader(0);
        cluster.runUntil(() -> cluster.leaderOf(0) == pausing, 20_000, "the preferred node leads");
        int interrupted = 0;
        for (int i = 0; i < 10; i++) {
            interrupted += cluster.leaderOf(0) == pausing ? 1 : 0;
            cluster.pause(pausing, 1_500);
            cluster.runMillis(20_000);
        }
        assertThat(interrupted).isLessThanOrEqualTo(1 + 2 * 2);
    }

    @Test
    void aNodeThatIsCutOffFromTheLeaderAloneReachesItThroughTheOther() {
        OneThreadCluster cluster = onePartition(23);
        int preferred = cluster.config().buildRing().preferredLeader(0);
        cluster.runUntil(() -> cluster.leaderOf(0) == preferred, 20_000, "it leads");
        int leader = cluster.leaderOf(0);
        int asking = cluster.otherThan(leader);
        TextClient client = cluster.client(asking);
        assertThat(client.ask(TextClient.set("n", 0, "0"))).isEqualTo(OK);
        cluster.world().cutBetween(OneThreadCluster.host(leader), OneThreadCluster.host(asking));
        for (int i = 1; i <= 50; i++) {
            assertThat(client.ask("incr n 1")).isEqualTo(Integer.toString(i));
            assertThat(client.value("n")).isEqualTo(Integer.toString(i));
            cluster.runMillis(100);
        }
        assertThat(cluster.leaderOf(0)).as("nobody has disturbed the leader").isEqualTo(leader);
        cluster.heal();
        assertThat(client.ask("incr n 1")).isEqualTo("51");
        cluster.awaitEqualReplicas();
        cluster.requireNothingLeftBehind();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aWriteWhoseClientHasGivenUpUndoesNoNewerWrite(int cutOff) {
        OneThreadCluster cluster = OneThreadCluster.running(cutOff);
        cluster.awaitVoters();
        ImpatientClients clients = new ImpatientClients(cluster, new Random(cutOff));
        assertThat(clients.run(cutOff, cutOff % 3 + 1))
                .as("keys that keep their new value")
                .isEqualTo(10);
    }

    /** The leader stands still, so it does not close its side of the connection. */
    @Test
    void aWriteThatIsQueuedForASilentLeaderIsDiscarded() {
        OneThreadCluster cluster = OneThreadCluster.running(5, options -> options.replicas = 1);
        int leader = cluster.leaderOf(cluster.partitionOf("k"));
        int asking = leader % 3 + 1;
        cluster.set(asking, "k", "first");
        cluster.isolate(leader);
        cluster.pause(leader, 2_000);
        cluster.client(asking).sendWithin(500, TextClient.set("k", 0, "late"), answer -> {});
        cluster.runMillis(2_000);
        cluster.heal();
        cluster.runMillis(2_000);
        assertThat(cluster.client(leader).value("k")).isEqualTo("first");
    }

    @Test
    void withoutAMajorityAPipelineEndsInTheTimeOfOneCommand() {
        OneThreadCluster cluster = OneThreadCluster.running(25);
        cluster.crash(2);
        cluster.crash(3);
        cluster.runMillis(2_000);
        TextClient client = cluster.client(1);
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            client.send(TextClient.set("key" + i, 0, "v"), replies::add);
        }
        cluster.runUntil(() -> replies.size() == 200, 3_100, "all is answered");
        assertThat(replies.get(0)).startsWith("SERVER_ERROR outcome unknown");
        assertThat(replies.subList(1, 200)).containsOnly(TextClient.LOST);
    }

    @Test
    void withoutAMajorityEveryCommandIsAnsweredWithTheReasonInTime() {
        OneThreadCluster cluster = OneThreadCluster.running(25);
        cluster.crash(2);
        cluster.crash(3);
        cluster.runMillis(2_000);
        TextClient client = cluster.client(1);
        List<String> reads = new ArrayList<>();
        List<String> writes = new ArrayList<>();
        long began = cluster.nowMillis();
        for (int i = 0; i < 100; i++) {
            cluster.client(1).send("get key" + i, reads::add);
            cluster.client(1).send(TextClient.set("key" + i, 0, "v"), writes::add);
        }
        cluster.runUntil(() -> reads.size() + writes.size() == 200, 3_100, "all is answered");
        assertThat(cluster.nowMillis() - began).isBetween(2_900L, 3_100L);
        String where = ": partition \\d \\(replicas on nodes \\[\\d, \\d, \\d]\\) cannot be served, ";
        String reason = where + "no majority of its replicas answers this node";
        assertThat(reads).allMatch(text -> text.matches("SERVER_ERROR not read" + reason));
        assertThat(writes).allMatch(text -> text.matches("SERVER_ERROR not applied" + reason));
        cluster.start(2);
        assertThat(client.ask(TextClient.set("key1", 0, "v"))).isEqualTo(OK);
    }

    /** Sets key0, key1 and so on to values of 10,000 bytes. Returns all answers, the last of which is an error. */
    private static List<String> setUntilRefused(TextClient client) {
        List<String> answers = new ArrayList<>();
        do {
            answers.add(client.ask(TextClient.set("key" + answers.size(), 0, "v".repeat(10_000))));
        } while (answers.getLast().equals(OK) && answers.size() < 1_000);
        return answers;
    }

    private static void requireValuesAfterARestart(OneThreadCluster cluster, int count) {
        cluster.crash(1);
        cluster.start(1);
        TextClient client = cluster.client(1);
        for (int i = 0; i < count; i++) {
            assertThat(client.value("key" + i)).hasSize(10_000);
        }
    }

    @Test
    void aNodeThatCanOpenNoFilesWaitsUntilItCan() {
        OneThreadCluster cluster = OneThreadCluster.ofSize(31, 1, 2);
        TextClient client = cluster.client(1);
        cluster.disk(1).faults().setDescriptorsGone(true);
        List<String> answers = setUntilRefused(client);
        assertThat(answers).last().asString().as("no new segment").startsWith("SERVER_ERROR outcome unknown");
        assertThat(client.value("key0")).hasSize(10_000);
        cluster.disk(1).faults().setDescriptorsGone(false);
        cluster.runMillis(1_500);
        assertThat(client.ask(TextClient.set("more", 0, "v"))).isEqualTo(OK);
        requireValuesAfterARestart(cluster, answers.size() - 1);
    }

    @Test
    void aFollowerThatCanOpenNoFilesTakesASnapshotOnceItCan() {
        OneThreadCluster cluster = onePartition(32);
        int leader = cluster.leaderOf(0);
        int behind = cluster.otherThan(leader);
        cluster.crash(behind);
        TextClient client = cluster.client(leader);
        setKeys(client, 60, i -> "v".repeat(5_000));
        assertThat(cluster.start(behind)).isTrue();
        for (int node : cluster.nodes()) {
            cluster.disk(node).faults().setDescriptorsGone(true);
        }
        cluster.runMillis(3_000);
        assertThat(cluster.probe(behind).appliedIndex(0))
                .isLessThan(cluster.probe(leader).appliedIndex(0));
        for (int node : cluster.nodes()) {
            cluster.disk(node).faults().setDescriptorsGone(false);
        }
        cluster.runMillis(3_000);
        assertThat(cluster.probe(behind).appliedIndex(0))
                .isEqualTo(cluster.probe(leader).appliedIndex(0));
    }

    @Tag("check")
    @Test
    void aSlowClientReceivesAllItsAnswers() {
        OneThreadCluster cluster =
                OneThreadCluster.running(31, options -> options.connectionOutputMaxBytes = 128 << 10);
        TextClient client = cluster.client(1);
        String value = "v".repeat(16 << 10);
        setKeys(client, 20, i -> value);
        List<String> answers = new ArrayList<>();
        client.setReading(false);
        for (int i = 0; i < 2_000; i++) {
            client.send("get key" + i % 20, answers::add);
        }
        cluster.runMillis(10_000);
        assertThat(answers).isEmpty();
        // Meanwhile, other clients are served.
        assertThat(cluster.client(1).value("key3")).isEqualTo(value);
        client.setReading(true);
        cluster.runUntil(() -> answers.size() == 2_000, 60_000, "all is answered");
        assertThat(answers).allMatch(answer -> answer.endsWith(value + "\r\nEND"));
        cluster.requireNothingLeftBehind();
    }

    @Test
    void aSuspendedNodeDropsCommandsThatTimedOut() {
        OneThreadCluster cluster = OneThreadCluster.running(5);
        String key = cluster.keyOf(0, 0);
        int stopped = cluster.leaderOf(0);
        int other = cluster.followerOf(0);
        TextClient patient = cluster.client(stopped);
        assertThat(patient.ask(TextClient.set(key, 0, "old"))).isEqualTo("STORED");
        cluster.pause(stopped, 10_000);
        patient.sendOnly(TextClient.set(key, 0, "given up") + "\r\n");
        cluster.runUntil(() -> cluster.leaderOf(0) != stopped, 5_000, "another node leads");
        cluster.set(other, key, "new");
        cluster.runMillis(15_000);
        assertThat(cluster.client(other).value(key)).isEqualTo("new");
        assertThat(patient.isClosed()).isTrue();
        assertThat(cluster.client(stopped).value(key)).isEqualTo("new");
    }
}
