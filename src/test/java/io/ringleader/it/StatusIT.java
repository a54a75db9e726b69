package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code ringleader status} against real nodes. */
@Timeout(180)
class StatusIT {
    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private static final Duration SOON = Duration.ofSeconds(60);

    /** The timeout is longer than the default of the command, because other tests may be using the machine. */
    private String status(int exitCode, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("status", "--timeout", "5000"));
        arguments.addAll(List.of(more));
        return processes.ringleader(arguments.toArray(String[]::new)).with(exitCode);
    }

    /** A busy machine may cause an election at any moment, so the test asks until it gets the expected report. */
    @Test
    void theStatusCommandReportsADeadNode() throws Exception {
        ProcessCluster cluster = ProcessCluster.started(processes, Map.of());
        String nodeThree =
                "(?m)^ +3  127\\.0\\.0\\.1:" + cluster.node(3).clientPort + " +up +8 +[0-8]  \\d+\\.\\S+ \\(\\S+\\)$";
        String partitionSeven =
                "(?m)^ +7 +[123] +[1-9]\\d* +\\d+ +\\d+ +\\d+  \\d:\\d+ \\d:\\d+  \\d{4}-\\d\\d-\\d\\dT\\S+Z  \\S.*$";
        Await.untilPasses(
                "all is well",
                SOON,
                () -> assertThat(status(0, "--config", cluster.config()))
                        .startsWith("Cluster it:\n3 of 3 nodes are up\n8 of 8 partitions have a leader\n")
                        .contains("8 of 8 partitions have all replicas in step\n")
                        .containsPattern(nodeThree)
                        .containsPattern(partitionSeven));

        ProcessNode victim = cluster.busiestLeader();
        victim.kill();
        Await.untilPasses(
                "the others lead",
                SOON,
                () -> assertThat(status(1, "--config", cluster.config(), "--partition", "5"))
                        .contains("2 of 3 nodes are up\n", "8 of 8 partitions have a leader\n")
                        .contains("0 of 8 partitions have all replicas in step; not 0, 1, 2")
                        .containsPattern("(?m)^ +" + victim.id + "  127.0.0.1:" + victim.clientPort + " +down: ")
                        .containsPattern("(?m)^ +5 .* " + victim.id + ":\\d+\\(down\\) ")
                        .doesNotContainPattern("(?m)^ +4 +[123] +[1-9]"));

        ProcessNode running = cluster.others(victim).get(0);
        ProcessNode paused = cluster.others(victim).get(1);
        paused.pause();
        assertThat(status(1, "--node", "127.0.0.1:" + running.clientPort, "--node", "127.0.0.1:" + paused.clientPort))
                .contains("1 of 2 nodes are up\n")
                .containsPattern("down: .*time")
                .containsPattern("(?m)^ +" + running.id + "  127");
    }

    @Test
    void aProgramThatWatchesGetsALineAgainAndAgain() throws Exception {
        ProcessCluster cluster = ProcessCluster.startedAlone(processes);
        Path log = cluster.directory.resolve("watched.log");
        processes.start(Processes.java(64, "status", "--config", cluster.config(), "--watch", "--json"), log);
        Await.untilPasses(
                "three lines say that all is well",
                SOON,
                () -> assertThat(Files.readAllLines(log))
                        .allMatch(line -> line.startsWith("{\"well\":"))
                        .filteredOn(line -> line.startsWith("{\"well\":true,\"nodes\":[{\"id\":1,"))
                        .hasSizeGreaterThanOrEqualTo(3));
    }

    @Test
    void theStatusCommandLogsIn() throws Exception {
        ProcessCluster cluster = ProcessCluster.startedWithUsers(processes, "ann:apple\n");
        Await.untilPasses("all is well", SOON, () -> status(0, "--config", cluster.config()));
        assertThat(status(1, "--node", "127.0.0.1:" + cluster.node(1).clientPort))
                .contains("down: clients must log in; give --config, whose auth_file says how");
    }
}
