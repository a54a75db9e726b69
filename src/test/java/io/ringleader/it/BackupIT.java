package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster is backed up, loses all its data, and is restored. */
@Timeout(240)
class BackupIT {
    private static final int ITEMS = 2_000;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private String run(int exitCode, String... arguments) throws IOException {
        String said = processes.ringleader(arguments).with(exitCode);
        assertThat(said).as("a progress bar is only for terminals").doesNotContain("\r");
        return said;
    }

    private String itemsOf(Path backup) throws IOException {
        return run(0, "verify", backup.toString()).replaceAll("(?s).*Z, (.*) items of.*", "$1");
    }

    private ProcessCluster alone(String name) throws IOException {
        return ProcessCluster.alone(processes, Map.of("cluster.name", "\"" + name + "\""))
                .start();
    }

    private static long casOf(SocketClient client) throws IOException {
        String head = client.command("gets k");
        client.line();
        client.line();
        return Long.parseLong(head.substring(head.lastIndexOf(' ') + 1));
    }

    private String restore(Path file, ProcessCluster into) throws IOException {
        return run(0, "restore", file.toString(), "--config", into.config());
    }

    @Test
    void aCasIdFromBeforeARestoreFitsNoNewerValue() throws Exception {
        ProcessCluster old = alone("old");
        Path file = processes.directory().resolve("shop.backup");
        long last;
        try (SocketClient client = new SocketClient(old.node(1).clientPort)) {
            client.command("set k 0 0 1\r\n1");
            run(0, "backup", "--config", old.config(), "--out", file.toString());
            client.command("set k 0 0 1\r\n2");
            last = casOf(client);
        }
        ProcessCluster next = alone("next");
        restore(file, next);
        ProcessCluster twin = alone("twin");
        restore(file, twin);
        try (SocketClient client = new SocketClient(next.node(1).clientPort);
                SocketClient ofTwin = new SocketClient(twin.node(1).clientPort)) {
            long restored = casOf(client);
            assertThat(restored).isGreaterThan(last + (1L << 50)).isNotEqualTo(casOf(ofTwin));
            client.command("flush_all");
            restore(file, next);
            assertThat(casOf(client)).isGreaterThan(restored);
        }
    }

    /** Runs a line in a shell, in which {@code ringleader} is the program and {@code $CONFIG} describes the cluster. */
    private String shell(ProcessCluster cluster, int exitCode, String line) throws IOException {
        String program = "'" + String.join("' '", Processes.java(Processes.JAR.toAbsolutePath(), 128)) + "'";
        String script = "set -eo pipefail; umask 022; cd \"$0\"; CONFIG=cluster.toml; ringleader() { " + program
                + " \"$@\"; }; " + line;
        return processes
                .run(List.of("bash", "-c", script, cluster.directory.toString()))
                .with(exitCode);
    }

    @Test
    void backupsAndDumpsGoThroughPipesAndGzip() throws Exception {
        ProcessCluster cluster = alone("shop");
        try (SocketClient client = cluster.node(1).connect()) {
            client.set("a", "1");
            assertThat(shell(cluster, 0, "ringleader backup --config $CONFIG --out - | gzip >shop.gz"))
                    .startsWith("The backup has 1 items");
            client.command("flush_all");

            assertThat(shell(
                            cluster,
                            1,
                            "zcat shop.gz | head -c -1 | ringleader restore - --config $CONFIG --old-is-gone"))
                    .contains("standard input: The file ends after");
            assertThat(client.get("a")).isEmpty();
            shell(cluster, 0, "ringleader restore <(cat shop.gz) --config $CONFIG --old-is-gone");
            shell(cluster, 0, "printf 'add b 0 0 1\\r\\n2\\r\\n' | gzip | ringleader import - --config $CONFIG");
            assertThat(client.getAll("a", "b")).isEqualTo(Map.of("a", "1", "b", "2"));
            assertThat(shell(cluster, 0, "true | ringleader import - --config $CONFIG"))
                    .contains("WARNING: the dump is empty");
        }
    }

    /** Follows "After an accidental flush_all" in docs/disasters.md. */
    @Test
    void aFlushIsUndoneWithoutLosingNewerWrites() throws Exception {
        ProcessCluster cluster = alone("shop");
        try (SocketClient client = cluster.node(1).connect()) {
            client.set("a", "old");
            client.set("b", "old");
            client.set("stale", "old");
            client.command("md stale I");
            client.command("flush_all");
            client.set("b", "new");
        }
        cluster.node(1).stop();
        shell(cluster, 0, "ringleader backup --data data1 --before-flush --out before.backup");
        assertThat(shell(cluster, 0, "find before.backup data1 -perm /077"))
                .as("what others can use")
                .isEmpty();
        cluster.start();

        assertThat(shell(cluster, 0, "ringleader restore before.backup --config $CONFIG --keep-existing"))
                .contains("2 items are restored", "1 keys keep the item");
        try (SocketClient client = cluster.node(1).connect()) {
            assertThat(client.getAll("a", "b", "stale")).isEqualTo(Map.of("a", "old", "b", "new", "stale", "old"));
        }
    }

    @Test
    void aBackupIsRestoredIntoAClusterOfAnotherSize() throws Exception {
        ProcessCluster old = ProcessCluster.started(processes, Map.of("cluster.name", "\"old\""));
        try (SocketClient client = new SocketClient(old.node(1).clientPort)) {
            for (int i = 0; i < ITEMS; i++) {
                client.command(
                        "set key" + i + " " + i + " 0 " + String.valueOf(i).length() + "\r\n" + i);
            }
            client.command("set long 0 5000 1\r\nx");
            client.command("ms YSBi 1 b\r\nx"); // YSBi is "a b" in base64
            client.command("set renewed 0 0 1\r\nx");
            client.command("md renewed I");
        }
        old.node(3).kill();
        old.awaitReady();
        Path file = processes.directory().resolve("shop.backup");
        String oldConfig = old.config();

        assertThat(run(0, "backup", "--config", oldConfig, "--out", file.toString()))
                .contains(" items, ");
        assertThat(run(1, "backup", "--config", oldConfig, "--out", file.toString()))
                .contains("exists already");
        assertThat(run(0, "verify", file.toString())).contains("is whole: cluster old at ");
        assertThat(run(1, "restore", file.toString(), "--config", oldConfig)).contains("are both called old");
        old.killAll();
        Path later = processes.directory().resolve("later.backup");
        String[] stopped = {
            "backup",
            "--out",
            later.toString(),
            "--data",
            old.node(1).data.toString(),
            old.node(2).data.toString()
        };
        assertThat(run(0, stopped)).contains(" items, ");
        assertThat(itemsOf(later)).isEqualTo(itemsOf(file));

        ProcessCluster next = ProcessCluster.alone(
                        processes, Map.of("cluster.name", "\"new\"", "cluster.partitions", 3))
                .start();
        String newConfig = next.config();
        assertThat(run(0, "restore", file.toString(), "--config", newConfig)).contains(" items are restored");
        assertThat(run(1, "restore", file.toString(), "--config", newConfig)).contains("has items already");

        try (SocketClient client = new SocketClient(next.node(1).clientPort)) {
            for (int i = 0; i < ITEMS; i++) {
                String value = String.valueOf(i);
                assertThat(client.command("get key" + i)).isEqualTo("VALUE key" + i + " " + i + " " + value.length());
                assertThat(client.line()).isEqualTo(value);
                assertThat(client.line()).isEqualTo("END");
            }
            assertThat(client.command("mg long t")).matches("HD t4\\d\\d\\d");
            assertThat(client.command("mg YSBi b v")).startsWith("VA 1");
            assertThat(client.line()).isEqualTo("x");
            assertThat(client.command("mg renewed v")).contains(" W");
        }
    }
}
