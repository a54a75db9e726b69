package io.ringleader.node.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.ClusterOptions;
import io.ringleader.lab.sim.SimCluster;
import io.ringleader.lab.sim.TextClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OnePartitionRunsTest {
    private static final int COMMANDS = 1_000;

    /** The results of 33 gets exceed the limit of a run. Only the first runs cannot know that. */
    @Tag("check")
    @Test
    void runsAreShortEnoughForTheirResults() {
        ClusterOptions options = new ClusterOptions();
        options.partitions = 1;
        options.useDefaults(1L << 30);
        SimCluster cluster = new SimCluster(1, options).start().awaitLeaders();
        TextClient client = cluster.client(1);
        client.ask(TextClient.set("large", 0, "v".repeat(2_000)));

        List<String> answers = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            client.send(i % 4 == 0 ? TextClient.set("small", 0, "v") : "get large", answers::add);
        }
        cluster.runUntil(() -> answers.size() == COMMANDS, 10_000, "all answers");

        assertThat(answers).noneMatch(answer -> answer.contains("ERROR"));
        assertThat(client.ask("stats transactions")).containsPattern("STAT runs_cut [0-2]\r\n");
    }
}
