package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The settings of a cluster change while a client writes at one node, and reads its write at another node. */
@Timeout(240)
@Tag("long")
class SettingsChangeIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final Map<String, Object> settings = new HashMap<>();
    private final AtomicLong checked = new AtomicLong();
    private ProcessCluster cluster;

    private void check(Workers workers, ProcessNode writing, ProcessNode reading) throws IOException {
        try (SocketClient writer = writing.connect();
                SocketClient reader = reading.connect()) {
            while (!workers.isStopping()) {
                String key = "key" + checked.get() % 8;
                String value = Long.toString(checked.get());
                assertThat(writer.set(key, value)).isEqualTo("STORED");
                assertThat(reader.get(key)).contains(value);
                checked.incrementAndGet();
            }
        }
    }

    private void awaitChecks(Workers workers) {
        long goal = checked.get() + 100;
        Await.until("clients are served", PATIENCE, () -> {
            workers.requireNoFailure();
            return checked.get() >= goal;
        });
    }

    private void write(String setting, String value) throws IOException {
        settings.put(setting, value);
        cluster.writeConfig(Path.of(cluster.config()), settings);
    }

    private String run(String... arguments) throws IOException {
        return processes.ringleader(arguments).with(0);
    }

    /** The timeout is longer than the default, because other tests may be using the machine. */
    private String status() throws IOException {
        return run("status", "--timeout", "30000", "--config", cluster.config());
    }

    @Test
    void readsAndPrefixesChangeWhileANodeDies() throws Exception {
        cluster = ProcessCluster.started(processes, settings);
        try (Workers workers = new Workers()) {
            workers.start(() -> check(workers, cluster.node(2), cluster.node(3)));
            write("cluster.reads", "\"local\"");
            write("cache.prefixes", "[\"page:\"]");
            assertThat(run("plan", cluster.config())).contains("cluster.reads changes from \"index\" to \"local\".");
            run("apply", "--wait", cluster.config());
            Await.until(
                    "node 3 reads by its lease",
                    PATIENCE,
                    () -> !cluster.node(3).stats("").get("reads_local").equals("0"));
            assertThat(cluster.node(3).stats("settings")).containsEntry("cache_prefixes", "[\"page:\"]");
            assertThat(run("ring", cluster.config())).contains("reads = \"local\"", "prefixes = [\"page:\"]");

            Path stale = Files.copy(Path.of(cluster.config()), cluster.directory.resolve("stale.toml"));
            cluster.node(1).kill();
            write("cluster.reads", "\"index\"");
            write("cache.prefixes", "[]");
            run("apply", cluster.config());
            awaitChecks(workers);
            cluster.node(1).withConfig(stale).start();
            cluster.awaitReady();
            run("apply", "--wait", cluster.config());

            assertThat(cluster.node(1).stats("settings"))
                    .containsEntry("reads", "index")
                    .containsEntry("cache_prefixes", "[]");
            assertThat(status())
                    .contains("The file of node 1 has cluster.reads = \"local\", but \"index\" is in force.")
                    .contains("ringleader apply " + cluster.config())
                    .doesNotContain("file of node 2");
            awaitChecks(workers);
            workers.join();
        }
    }

    /** The program {@code script} of util-linux provides the terminal. */
    @Test
    void anApplyThatRemovesAProtectionAsksAtATerminalAndWarnsInAScript() throws Exception {
        settings.put("cluster.refuse_flush_all", "true");
        cluster = ProcessCluster.alone(processes, settings);
        cluster.node(1).start();
        cluster.awaitReady();
        Path file = Path.of(cluster.config());
        Files.writeString(file, Files.readString(file).replace("refuse_flush_all = true", "refuse_flush_all = false"));
        String apply = "'" + String.join("' '", Processes.java(128, "apply", cluster.config())) + "'";

        assertThat(processes
                        .run(List.of("sh", "-c", "echo n | script -qec \"$0\" /dev/null", apply))
                        .with(1))
                .contains("[y/N]", "nothing has changed");
        assertThat(cluster.node(1).stats("settings")).containsEntry("flush_enabled", "no");

        assertThat(run("apply", cluster.config())).contains("WARNING: The next flush_all");
        assertThat(cluster.node(1).stats("settings")).containsEntry("flush_enabled", "yes");
    }

    private void restartEachNodeUnderLoad() throws Exception {
        for (ProcessNode node : cluster.nodes) {
            try (Workers workers = new Workers()) {
                workers.start(() -> check(
                        workers,
                        cluster.others(node).get(0),
                        cluster.others(node).get(1)));
                node.stop();
                node.start();
                cluster.awaitReady();
                status();
                awaitChecks(workers);
                workers.join();
            }
        }
    }

    @Test
    void loginsAreTurnedOnWithoutAnOutage() throws Exception {
        cluster = ProcessCluster.started(processes, settings);
        Files.writeString(cluster.directory.resolve("users.txt"), "ann:apple\n");
        write("cluster.allow_unauthenticated_peers", "true");
        write("cluster.auth_file", "\"users.txt\"");
        write("cluster.allow_unauthenticated_clients", "true");
        restartEachNodeUnderLoad();
        assertThat(cluster.node(1).stats("").get("unauthenticated_cmds")).isNotEqualTo("0");

        cluster.nodes.forEach(node -> node.withUser("ann", "apple"));
        write("cluster.allow_unauthenticated_clients", "false");
        restartEachNodeUnderLoad();

        try (SocketClient client = cluster.node(1).connect()) {
            assertThat(client.get("login")).isEmpty();
        }
        assertThat(cluster.node(1).stats("")).containsEntry("unauthenticated_cmds", "0");
    }
}
