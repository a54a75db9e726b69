package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(300)
@Tag("long")
class BackupFaultsIT {
    private static final int ITEMS = 32;
    private static final int ITEM_BYTES = 900_000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /**
     * There are few partitions, so that it takes long to read one. The timeouts are long, because the machine may be
     * busy.
     */
    private static final Map<String, Object> SETTINGS = Map.of(
            "cluster.partitions", 2,
            "timeouts.heartbeat_millis", 200,
            "timeouts.election_timeout_min_millis", 2_000,
            "timeouts.election_timeout_max_millis", 4_000);

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    /** These options make a command so slow that it still runs when the test kills the node. */
    private static final List<String> SLOW =
            List.of("-Xint", "-XX:+UnlockDiagnosticVMOptions", "-XX:-UseCRC32CIntrinsics");

    /** Runs a command, and kills the node as soon as the condition holds. */
    private String run(ProcessNode victim, Await.Condition begun, String... arguments) throws IOException {
        Path log = processes.directory().resolve("command.log");
        List<String> slow = Processes.java(128, arguments);
        slow.addAll(1, SLOW);
        Process command = processes.start(slow, log);
        Await.until(arguments[0] + " has begun", PATIENCE, begun);
        victim.kill();
        Await.until(arguments[0] + " ends", PATIENCE, () -> !command.isAlive());
        String said = Files.readString(log);
        assertThat(command.exitValue()).as(said).isZero();
        return said;
    }

    @Test
    void aBackupAndARestoreSurviveTheirNode() throws Exception {
        ProcessCluster cluster = ProcessCluster.started(processes, SETTINGS);
        try (SocketClient client = cluster.node(1).connect()) {
            for (int i = 0; i < ITEMS; i++) {
                assertThat(client.set("key" + i, "x".repeat(ITEM_BYTES))).isEqualTo("STORED");
            }
        }
        String config = cluster.config();
        Path file = cluster.directory.resolve("it.backup");
        Path unfinished = cluster.directory.resolve("it.backup.unfinished");
        ProcessNode leader = cluster.settledLeader(1); // the backup reads this partition last
        String said =
                run(leader, () -> Files.size(unfinished) > 0, "backup", "--config", config, "--out", file.toString());
        assertThat(said)
                .containsPattern("The backup reads from|The backup begins again")
                .contains(" has " + ITEMS + " items");

        leader.start();
        cluster.awaitReady();
        try (SocketClient client = cluster.node(2).connect()) {
            assertThat(client.command("flush_all")).isEqualTo("OK");
        }
        cluster.awaitEqualReplicas();
        said = run(
                cluster.node(1),
                () -> !cluster.node(2).stats("").get("curr_items").equals("0"),
                "restore",
                file.toString(),
                "--old-is-gone",
                "--config",
                config);
        assertThat(said).contains("The restore tries again. ", ITEMS + " items are restored");
        // a follower applies the last items a little after the leader
        Await.until(
                "node 2 has all items",
                PATIENCE,
                () -> cluster.node(2).stats("").get("curr_items").equals(Integer.toString(ITEMS)));
    }
}
