package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Await;
import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs {@code ringleader local} as a new user does, and checks its output and its effects. */
@Timeout(120)
@Tag("long")
class LocalIT {
    private static final int NODES = 3;
    private static final int PEER_PORT_OFFSET = 1_000;
    private static final int PROXY_PORT_OFFSET = 3_000;
    private static final Duration READY = Duration.ofSeconds(60);

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private Path data;
    private int basePort;

    @BeforeEach
    void choosePorts() {
        data = processes.directory().resolve("data");
        basePort = Ports.freeRow(NODES + 1, PEER_PORT_OFFSET);
    }

    /** One run of the command. */
    private final class Run {
        final Path log;
        final Process process;

        Run(String name, String... flags) throws IOException {
            log = data.resolveSibling(name + ".log");
            List<String> arguments = new ArrayList<>(List.of("local", "--data", data.toString()));
            arguments.addAll(List.of(flags));
            process = processes.start(Processes.java(128, arguments.toArray(String[]::new)), log);
        }

        String output() throws IOException {
            return Files.readString(log);
        }

        void awaitLine(String regex) {
            Pattern pattern = Pattern.compile(regex);
            Await.until(
                    "\"" + regex + "\" is printed",
                    READY,
                    () -> pattern.matcher(output()).find());
        }

        void awaitBanner() {
            awaitLine("(?s)The cluster is ready\\..*bash -c '.*'\n");
        }

        /** The process id that the banner names. */
        long pid(int node) throws IOException {
            Matcher matcher = Pattern.compile(
                            "  node " + node + " +127\\.0\\.0\\.1:" + clientPort(node) + " +pid (\\d+)")
                    .matcher(output());
            assertThat(matcher.find()).as("node %d in the banner", node).isTrue();
            return Long.parseLong(matcher.group(1));
        }

        /** Sends SIGTERM, and returns the exit code. */
        int stop() throws IOException {
            process.toHandle().destroy();
            return Children.awaitExit(process);
        }
    }

    private int clientPort(int node) {
        return basePort + node - 1;
    }

    private Run firstRun() throws IOException {
        return new Run("first", "--nodes", "3", "--base-port", Integer.toString(basePort), "--partitions", "8");
    }

    private static void kill(long pid) {
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    }

    private String set(int node, String key, String value) throws IOException {
        try (SocketClient client = new SocketClient(clientPort(node))) {
            return client.set(key, value);
        }
    }

    private String get(int node, String key) throws IOException {
        try (SocketClient client = new SocketClient(clientPort(node))) {
            return client.get(key).orElse("(none)");
        }
    }

    @Test
    void aSecondRunHasTheDataOfTheFirst() throws IOException {
        Run first = firstRun();
        first.awaitBanner();
        assertThat(first.output()).contains("data in " + data);
        for (int node = 1; node <= NODES; node++) {
            try (SocketClient client = new SocketClient(clientPort(node))) {
                assertThat(client.command("version"))
                        .as("the node serves already")
                        .startsWith("VERSION");
            }
        }
        assertThat(set(1, "hello", "world")).isEqualTo("STORED");
        assertThat(get(3, "hello")).isEqualTo("world");

        long killed = first.pid(2);
        kill(killed);
        first.awaitLine("\\*\\* \\| node 2 \\(pid " + killed
                + "\\) died after \\d+\\.\\d s with code 137 \\(signal 9\\)\\. The other nodes go on\\.");
        assertThat(set(1, "without", "two")).isEqualTo("STORED");
        assertThat(get(3, "without")).isEqualTo("two");
        List<Long> rest = List.of(first.pid(1), first.pid(3));
        assertThat(first.stop()).isZero();
        assertThat(rest).noneMatch(Processes::isRunning);
        assertThat(first.output().lines().filter(line -> line.contains("Stopping.")))
                .hasSize(2);
        assertThat(first.output()).doesNotContain("is killed", "ERROR", "px |");
        assertThat(data.resolve("logs")).doesNotExist();

        String file = Files.readString(data.resolve("cluster.toml"));
        Run second = new Run("second", "--restart", "--proxy");
        second.awaitBanner();
        for (int node = 1; node <= NODES; node++) {
            assertThat(get(node, "hello")).isEqualTo("world");
            assertThat(get(node, "without")).isEqualTo("two");
        }
        long killedAgain = second.pid(3);
        kill(killedAgain);
        second.awaitLine("\\*\\* \\| node 3 \\(pid " + killedAgain + "\\) died .*Starting it again in \\d+ ms\\.");
        second.awaitLine(
                "\\*\\* \\| node 3 \\(pid \\d+\\) is back and accepts clients at 127\\.0\\.0\\.1:" + clientPort(3));
        assertThat(get(3, "without")).isEqualTo("two");
        requireRestartOfProxy(second);
        List<ProcessHandle> all = second.process.children().toList();
        assertThat(second.stop()).isZero();
        assertThat(all).hasSize(NODES + 1).noneMatch(each -> Processes.isRunning(each.pid()));
        assertThat(data.resolve("cluster.toml")).hasContent(file);
    }

    private void requireRestartOfProxy(Run run) throws IOException {
        int port = basePort + PROXY_PORT_OFFSET;
        kill(Long.parseLong(run.output().replaceFirst("(?s).*  proxy +127.0.0.1:" + port + " +pid (\\d+).*", "$1")));
        run.awaitLine("(?s)The proxy \\(pid \\d+\\) ended with code 137.*This proxy has the id");
        try (SocketClient client = new SocketClient(port)) {
            assertThat(client.get("hello")).contains("world");
        }
    }

    @Test
    void aQuietRunPrintsTheBannerAndOneLineForEachStopAndReturn() throws IOException {
        Run run = new Run("quiet", "--quiet", "--proxy", "--restart", "--partitions=2", "--base-port=" + basePort);
        run.awaitBanner();
        kill(run.pid(1));
        run.awaitLine("node 1 .* is back");
        kill(Long.parseLong(run.output().replaceFirst("(?s).*  proxy +\\S+ +pid (\\d+).*", "$1")));
        run.awaitLine("The proxy .* is back");
        assertThat(run.stop()).isZero();
        assertThat(run.output().replaceFirst("(?s).*The cluster is not ready after [^\n]*\n", ""))
                .as("only the report of a slow start may precede the banner")
                .startsWith("\nThe cluster is ready.")
                .doesNotContain(" INFO ");
        assertThat(run.output().replaceFirst("(?s).*cat <&3'\n\n", "").lines()).hasSize(4);
        assertThat(data.resolve("logs/node2.log")).content().contains("Stopping.");
    }

    @Test
    void theNodesServeIfThePortOfTheProxyIsInUse() throws IOException {
        try (ServerSocket other = new ServerSocket(basePort + PROXY_PORT_OFFSET, 1, InetAddress.getLoopbackAddress())) {
            Run run = new Run("first", "--proxy", "--nodes=1", "--partitions=2", "--base-port=" + basePort);
            run.awaitBanner();
            assertThat(run.output())
                    .contains("The proxy cannot start at port " + other.getLocalPort())
                    .containsPattern("  proxy +\\S+ +not running");
            assertThat(set(1, "key", "value")).isEqualTo("STORED");
        }
    }

    /** In the default order, this pipeline would be a run. */
    @Test
    void theNodesAndTheProxyGetTheOrder() throws IOException {
        Run run = new Run("first", "--order", "key", "--proxy", "--nodes=1", "--base-port=" + basePort);
        run.awaitBanner();
        try (SocketClient client = new SocketClient(clientPort(1))) {
            client.send("delete a noreply\r\ndelete b noreply\r\ndelete c noreply\r\n".repeat(5));
            assertThat(client.stats("transactions")).containsEntry("runs", "0");
        }
        assertThat(run.process
                        .children()
                        .map(child -> child.info().commandLine().orElse("")))
                .anyMatch(line -> line.matches(".* proxy .*--order=key.*"));
    }

    @Test
    void theClusterKeepsItsDataWhenItGrowsOrShrinks() throws IOException {
        Run three = firstRun();
        three.awaitBanner();
        assertThat(set(1, "key", "value")).isEqualTo("STORED");
        assertThat(three.stop()).isZero();

        Run four = new Run("four", "--nodes", "4");
        four.awaitLine("\\*\\* \\| Done\\. The nodes are \\[1, 2, 3, 4]");
        assertThat(get(4, "key")).isEqualTo("value");
        assertThat(four.stop()).isZero();

        Run two = new Run("two", "--nodes", "2");
        two.awaitLine("\\*\\* \\| Done\\. The nodes are \\[1, 2]");
        assertThat(get(2, "key")).isEqualTo("value");
        assertThat(data.resolve("node3")).doesNotExist();
        assertThat(two.stop()).isZero();
    }

    @Test
    void whenTheCommandItselfIsKilledItsNodesGoToo() throws IOException {
        Run run = firstRun();
        run.awaitBanner();
        List<Long> nodes = List.of(run.pid(1), run.pid(2), run.pid(3));
        assertThat(nodes).allMatch(Processes::isRunning);
        Children.kill(run.process);
        Await.until("the nodes are gone", READY, () -> nodes.stream().noneMatch(Processes::isRunning));
    }

    @Test
    void aDirectoryThatIsNotANodesIsLeftAlone() throws IOException {
        Run first = firstRun();
        first.awaitBanner();
        assertThat(set(1, "key", "before")).isEqualTo("STORED");
        assertThat(first.stop()).isZero();
        Path photo = data.resolve("node2").resolve("holiday.jpg");
        Files.move(photo.getParent(), data.resolve("elsewhere"));
        Files.createDirectories(photo.getParent());
        Files.writeString(photo, "not ours");
        Run run = new Run("second");
        run.awaitLine(
                "n2 \\| .*Node 2 cannot start\\. The directory .*node2 holds 'holiday.jpg' but no file 'identity'");
        run.awaitLine("\\*\\* \\| node 2 \\(pid \\d+\\) died after .* with code 1\\. The other nodes go on\\.");
        run.awaitBanner();
        assertThat(run.output()).containsPattern("  node 2 +\\S+ +not running");
        assertThat(set(1, "key", "value")).isEqualTo("STORED");
        assertThat(run.stop()).isZero();
        try (var files = Files.list(photo.getParent())) {
            assertThat(files).containsExactly(photo);
        }
    }
}
