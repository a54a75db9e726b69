package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that starts without a configuration file. */
@Timeout(240)
@Tag("long")
class SingleNodeIT {
    private static final int KEYS = 100;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private final Path directory = processes.directory();
    private final Path file = directory.resolve("main.toml");
    private final List<ProcessNode> nodes = new ArrayList<>();

    private List<String> withoutAFile(int port, String... more) {
        List<String> command = Processes.java(256, "serve", "-p", "" + port, "-m", "32", "--exit-with-parent");
        command.addAll(List.of("--data", directory.resolve("data1").toString()));
        command.addAll(List.of(more));
        return command;
    }

    private static void awaitAllKeys(ProcessNode node) {
        Await.untilPasses(node + " has all keys", Duration.ofSeconds(60), () -> {
            try (SocketClient client = node.connect()) {
                for (int i = 0; i < KEYS; i++) {
                    assertThat(client.get("kept:" + i)).contains("value " + i);
                }
            }
        });
    }

    private void fill(int port) throws IOException {
        Await.untilPasses("the node listens", Duration.ofSeconds(60), () -> new SocketClient(port).close());
        try (SocketClient client = new SocketClient(port)) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.set("kept:" + i, "value " + i)).isEqualTo("STORED");
                assertThat(client.set("old:" + i, "x")).isEqualTo("STORED");
            }
        }
    }

    /** Changes the printed file as docs/rare-procedures.md says. */
    private void writeFileOfThreeNodes(String printed) throws IOException {
        StringBuilder text = new StringBuilder(printed.replace("replicas = 1", "replicas = 3")
                .replace("version = 1", "version = 2")
                .replace("127.0.0.1:12211", "127.0.0.1:" + nodes.get(0).peerPort));
        for (ProcessNode node : nodes.subList(1, 3)) {
            text.append("[[node]]\nid = %d\nclient = \"127.0.0.1:%d\"\npeer = \"127.0.0.1:%d\"\ndata = \"%s\"\n"
                    .formatted(node.id, node.clientPort, node.peerPort, node.data));
        }
        Files.writeString(file, text);
    }

    @Test
    void itRunsInTheBackgroundAndIsRestoredWithoutAFile() throws IOException {
        ProcessNode node = new ProcessNode(1, directory, file, processes);
        String address = "127.0.0.1:" + node.clientPort;
        String backup = directory.resolve("backup").toString();
        Path pidFile = directory.resolve("pid");
        List<String> command = withoutAFile(node.clientPort, "-d", "-P", pidFile.toString());
        command.remove("--exit-with-parent");
        assertThat(processes.run(command).with(0)).contains("evicts nothing", "--cache-prefix");
        ProcessHandle daemon = ProcessHandle.of(
                        Long.parseLong(Files.readString(pidFile).strip()))
                .orElseThrow();
        try (SocketClient client = new SocketClient(node.clientPort)) {
            fill(node.clientPort);
            processes.ringleader("backup", "--node", address, "--out", backup).with(0);
            assertThat(client.command("flush_all")).isEqualTo("OK");

            processes.ringleader("restore", backup, "--node", address).with(0);

            awaitAllKeys(node);
        } finally {
            daemon.destroyForcibly();
        }
    }

    @Test
    void itDoesNotServeWithoutALoginIfAVariableAsksForAPassword() throws IOException {
        List<String> command = withoutAFile(Ports.free());
        command.addAll(0, List.of("env", "MEMCACHED_PASSWORD=apple"));
        assertThat(processes.run(command).with(2)).contains("MEMCACHED_PASSWORD", "-Y FILE");
    }

    @Test
    void theRequestsOfAnEmptyCacheMayBorrowItsHeap() throws IOException {
        ProcessNode node = new ProcessNode(1, directory, file, processes);
        List<String> command = withoutAFile(node.clientPort, "--cache-prefix=");
        command.removeAll(List.of("-m", "32"));
        processes.start(command, directory.resolve("cache.log"));

        Await.untilPasses("the limit for requests has risen", Duration.ofSeconds(60), () -> {
            long limitBytes = Long.parseLong(node.stats("memory").get("requests_limit_bytes"));
            assertThat(limitBytes).isGreaterThan(16 << 20);
        });
    }

    @Test
    void ifItsDirectoryIsUnusableItNamesTheOption() throws IOException {
        Files.createFile(directory.resolve("data1"));
        assertThat(processes.run(withoutAFile(Ports.free())).with(1)).contains("cannot be created", "--data DIR");
    }

    @Test
    void itGrowsIntoAClusterWithItsData() throws IOException {
        for (int id = 1; id <= 3; id++) {
            nodes.add(new ProcessNode(id, directory, file, processes));
        }
        ProcessNode first = nodes.get(0);
        Process alone = processes.start(withoutAFile(first.clientPort), directory.resolve("alone.log"));
        fill(first.clientPort);
        assertThat(processes
                        .ringleader("delete", "--node", "127.0.0.1:" + first.clientPort, "--prefix", "old:", "--yes")
                        .with(0))
                .endsWith("Deleted 100 keys.\n");
        writeFileOfThreeNodes(
                processes.run(withoutAFile(first.clientPort, "--print-config")).with(0));
        Children.kill(alone);

        for (ProcessNode node : nodes) {
            node.start();
        }
        awaitAllKeys(first);
        nodes.forEach(node -> node.awaitLog("serves memcached clients"));
        processes.ringleader("apply", "--wait", file.toString()).with(0);
        first.kill();

        awaitAllKeys(nodes.get(2));
        assertThat(processes.ringleader("keys", "--config", file.toString()).with(0))
                .containsPattern("kept: +100 +[\\d,]+ +100\n")
                .doesNotContain("old:");
        assertThat(processes.run(withoutAFile(first.clientPort)).with(1))
                .contains("belongs to a cluster of the nodes [1, 2, 3]");
    }
}
