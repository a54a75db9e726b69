package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.TextClient;
import io.ringleader.node.OneThreadCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests pipelines of commands for several partitions in a simulated cluster. */
class ClusterPipelineTest {
    private static final int KEYS = 100;

    private static List<String> commands(String format) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> String.format(format, "k" + i))
                .toList();
    }

    @Test
    void aPipelineOfCountersIsNotMuchSlowerThanOneCounter() {
        OneThreadCluster cluster = OneThreadCluster.running(11, options -> options.partitions = 16);
        TextClient client = cluster.client(1);
        cluster.askAll(client, commands("set %s 0 0 1\r\n1"));
        cluster.runMillis(2_000);
        long one = cluster.millisOf(() -> client.ask("incr k0 1"));
        long all = cluster.millisOf(() -> cluster.askAll(client, commands("incr %s 1")));
        assertThat(all).isLessThanOrEqualTo(5 * Math.max(2, one));
        assertThat(client.value("k0")).isEqualTo("3");
        assertThat(client.value("k99")).isEqualTo("2");
        cluster.requireNothingLeftBehind();
    }

    /** The budget for transactions has no room for all these sets at once. */
    @Test
    void aPipelineThatIsTooLargeForOneRunBecomesSeveralRuns() {
        OneThreadCluster cluster = OneThreadCluster.running(12, options -> {
            options.partitions = 16;
            options.useDefaults(128L << 20);
        });
        cluster.runMillis(2_000);
        TextClient client = cluster.client(1);
        String value = "v".repeat(10_000);
        long one = cluster.millisOf(() -> client.ask(TextClient.set("k0", 0, value)));
        long all = cluster.millisOf(() -> cluster.askAll(client, commands(TextClient.set("%s", 0, value))));
        assertThat(all).isLessThanOrEqualTo(20 * Math.max(2, one));
    }

    @Test
    void aLargeValueMakesNoRunFail() {
        OneThreadCluster cluster = OneThreadCluster.running(17, options -> options.useDefaults(1L << 30));
        cluster.runMillis(2_000);
        TextClient client = cluster.client(1);
        List<String> sets = new ArrayList<>(commands("set %s 0 0 1\r\n1"));
        sets.add(KEYS / 2, TextClient.set("large", 0, "v".repeat(300_000)));
        assertThat(cluster.askAll(client, sets)).containsOnly("STORED");
        assertThat(client.ask("stats transactions")).contains("STAT runs_cut 0\r\n");
    }

    @Test
    void commandsBecomeARunOnlyIfTheyNeedManySteps() {
        OneThreadCluster cluster = OneThreadCluster.running(15, options -> options.partitions = 16);
        cluster.runMillis(2_000);
        TextClient client = cluster.client(1);
        cluster.askAll(client, List.of("set a 0 0 1\r\n1", "get b", "set c 0 0 1\r\n1", "get d"));
        assertThat(client.ask("stats transactions")).contains("STAT runs 0\r\n");
        cluster.askAll(client, List.of("incr a 1", "incr b 1", "incr c 1", "incr d 1"));
        assertThat(client.ask("stats transactions")).contains("STAT runs 1\r\n");
    }

    /** The configuration file of node 1 still names the dead node 4, but node 1 does not know the release of node 4. */
    @Test
    void aDeadNodeThatWasRemovedDoesNotPreventRuns() {
        OneThreadCluster cluster = OneThreadCluster.running(16, options -> options.nodes = 4);
        cluster.crash(4);
        cluster.crash(1);
        cluster.start(1);
        cluster.awaitLeaders();
        cluster.apply(3, 1, 2, 3);
        cluster.runMillis(20_000);
        TextClient client = cluster.client(1);
        cluster.askAll(client, commands("incr %s 1"));
        assertThat(client.ask("stats transactions")).containsPattern("STAT runs [1-9]");
    }

    @Test
    void noKeyStaysLockedWhenAllNodesCrashDuringAPipeline() {
        OneThreadCluster cluster = OneThreadCluster.running(14);
        cluster.askAll(cluster.client(1), commands("set %s 0 0 1\r\n1"));
        cluster.runMillis(2_000);
        for (int round = 1; round <= 8; round++) {
            for (int node : cluster.nodes()) {
                TextClient client = cluster.client(node);
                commands("incr %s 1").forEach(command -> client.send(command, answer -> {}));
            }
            cluster.runMillis(round);
            cluster.nodes().forEach(cluster::crash);
            int dead = 1 + round % 4; // every fourth time, all nodes return
            cluster.nodes().stream().filter(node -> node != dead).forEach(cluster::start);
            cluster.awaitLeaders();
            cluster.runMillis(1_200); // by now, a command would be refused if a transaction still held its key
            assertThat(cluster.askAll(cluster.client(1 + dead % 3), commands("incr %s 0")))
                    .as("after round %d", round)
                    .allMatch(answer -> answer.matches("\\d+"));
            cluster.start();
        }
    }

    @Test
    void aPartitionThatDoesNotAnswerFailsOnlyItsOwnCommands() {
        OneThreadCluster cluster = OneThreadCluster.running(13, options -> options.replicas = 1);
        TextClient client = cluster.client(1);
        cluster.askAll(client, commands("set %s 0 0 1\r\n1"));
        cluster.runMillis(2_000);
        cluster.crash(3);
        List<String> commands = commands("incr %s 1").subList(0, 12);
        List<String> answers = new ArrayList<>();
        commands.forEach(command -> client.send(command, answers::add));
        cluster.runUntil(() -> answers.size() == commands.size(), 60_000, "all is answered");
        for (int i = 0; i < commands.size(); i++) {
            boolean isDead = cluster.config()
                    .buildRing()
                    .replicas(cluster.partitionOf("k" + i))
                    .contains(3);
            assertThat(answers.get(i)).as("k%d", i).startsWith(isDead ? "SERVER_ERROR not applied" : "2");
        }
    }
}
