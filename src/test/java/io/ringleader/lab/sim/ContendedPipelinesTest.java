package io.ringleader.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.sim.check.Answers;
import io.ringleader.lab.sim.fault.Scene;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContendedPipelinesTest {
    private static final long SYNC_MILLIS = 50;
    private static final int CLIENTS = 6;

    @Test
    void pipelinesOnTheSameKeysEndWithinTheTimeThatTheSimulatorAllows() {
        SimCluster cluster = new SimCluster(1, new ClusterOptions());
        Answers judge = new Answers(new Scene(cluster), new Answers.Load(false, SYNC_MILLIS, false, 1), node -> {});
        cluster.clientHost().judgeWith(judge::at);
        cluster.start().awaitLeaders().awaitVoters();
        cluster.nodes().forEach(node -> cluster.syncDelay(node, SYNC_MILLIS));
        String pipeline = "incr a 1 noreply\r\nincr b 1 noreply\r\nincr c 1 noreply\r\n".repeat(40) + "mn";
        List<String> answers = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            cluster.client(1).send(pipeline, answers::add);
        }

        cluster.runMillis(cluster.options().commandTimeoutMillis + judge.longestPipelineMillis());

        assertThat(answers).hasSize(CLIENTS).containsOnly("MN");
    }
}
