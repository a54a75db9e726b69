package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the commands in the documentation exactly as they are written there. Only ports and directories differ, because
 * several tests may run at once.
 */
@Timeout(180)
@Tag("long")
class DocumentedCommandsIT {
    private static final Path ROOT = Path.of("").toAbsolutePath();

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private Path directory;

    @BeforeEach
    void makeRoom() {
        directory = processes.directory();
    }

    /** The text of a section, with its subsections. */
    private static String section(String page, String heading) throws IOException {
        String text = Files.readString(ROOT.resolve(page));
        int from = text.indexOf("\n" + heading + "\n");
        assertThat(from).as("\"%s\" in %s", heading, page).isNotNegative();
        String notBelow = "(?s)\n#{1," + heading.indexOf(' ') + "} .*";
        return text.substring(from, from + heading.length())
                + text.substring(from + heading.length()).replaceFirst(notBelow, "");
    }

    /** The lines that begin with this word, without their indentation. */
    private static List<String> lines(String section, String word) {
        return section.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(word + " "))
                .toList();
    }

    private List<String> inShell(String line) {
        return List.of("bash", "-c", "cd '" + directory + "' && " + line);
    }

    /** Types the line into a shell, and returns the output. */
    private String type(String line) throws IOException {
        return processes.run(inShell(line)).with(0);
    }

    @Test
    void theDocumentedWayFrom6e06ac9Works() throws IOException {
        String section = section("docs/upgrading.md", "## From 6e06ac9");
        List<String> commands = lines(section, "bin/ringleader");
        String moveAway = lines(section, "mv").get(0);
        assertThat(commands).hasSize(2);
        Files.createSymbolicLink(directory.resolve("bin"), ROOT.resolve("bin"));
        Path kept = processes.directory();
        KeptFiles.unpack(KeptFiles.FIRST.resolve("cluster.zip"), kept);
        ProcessCluster shop = new ProcessCluster(processes, Map.of("cluster.name", "\"earlier\""));
        Files.copy(shop.directory.resolve("cluster.toml"), directory.resolve("shop.toml"));
        for (ProcessNode node : shop.nodes) {
            Files.move(kept.resolve("node" + node.id), node.data);
            Files.createSymbolicLink(directory.resolve("node" + node.id), node.data);
        }

        ProcessNode refused = shop.node(1);
        refused.start();
        assertThat(refused.awaitExit()).isEqualTo(1);
        assertThat(refused.log()).contains("Commit 6e06ac9 of Ringleader wrote " + refused.data);
        assertThat(type("bin/" + lines(refused.log(), "ringleader").get(0))).contains("earlier.backup has 600 items");

        assertThat(type(commands.get(0))).contains("shop.backup has 600 items");
        for (ProcessNode node : shop.nodes) {
            type(moveAway.replace(" data", " " + node.data));
        }
        shop.start();
        assertThat(type(commands.get(1))).contains("600 items are restored");
        try (SocketClient client = shop.node(2).connect()) {
            EarlierItems.read(kept.resolve("items.json")).compare(client);
        }
    }

    @Test
    void theDocumentedWayToAnotherNumberOfPartitionsKeepsItemsAndChangesCasIds() throws IOException {
        String steps = section("docs/rare-procedures.md", "### Fewer partitions")
                + section("docs/disasters.md", "## Restoring into a new cluster");
        List<String> commands = lines(steps, "bin/ringleader");
        assertThat(commands).hasSize(2);
        Files.createSymbolicLink(directory.resolve("bin"), ROOT.resolve("bin"));
        ProcessCluster shop = ProcessCluster.started(processes, Map.of("cluster.name", "\"shop\""));
        List<String> keys = List.copyOf(shop.keyOfEachPartition("key").values());
        String casId;
        try (SocketClient client = shop.node(1).connect()) {
            for (String key : keys) {
                assertThat(client.set(key, key)).isEqualTo("STORED");
            }
            casId = client.command("ms lock 1 ME T600 c\r\nx").substring("HD c".length());
        }
        for (ProcessNode node : shop.nodes) {
            node.stop();
            Path home = Files.createDirectory(directory.resolve("node" + node.id));
            Files.createSymbolicLink(home.resolve("data"), node.data);
        }
        type(commands.get(0));

        ProcessCluster next = ProcessCluster.alone(
                        processes,
                        Map.of(
                                "cluster.name",
                                "\"new\"",
                                "cluster.partitions",
                                64,
                                "limits.snapshot_log_bytes",
                                1 << 20))
                .start();
        Files.copy(next.directory.resolve("cluster.toml"), directory.resolve("new.toml"));
        type(commands.get(1));

        try (SocketClient client = next.node(1).connect()) {
            for (String key : keys) {
                assertThat(client.get(key)).contains(key);
            }
            assertThat(client.command("md lock C" + casId))
                    .as("the release of a held lock")
                    .isEqualTo("EX");
        }
    }

    @Test
    void theDocumentedBackupsAndRestoresWork() throws IOException {
        String backups = section("docs/operations.md", "## Backups")
                + section("docs/disasters.md", "## Backups of directories")
                + section("docs/rare-procedures.md", "### Reading damaged files")
                + section("docs/disasters.md", "## Restoring into a new cluster");
        List<String> commands = lines(backups, "bin/ringleader");
        List<String> trash = lines(section("docs/disasters.md", "## The trash"), "bin/ringleader");
        assertThat(commands).hasSize(7);
        Files.createSymbolicLink(directory.resolve("bin"), ROOT.resolve("bin"));
        ProcessCluster shop = ProcessCluster.started(processes, Map.of("cluster.name", "\"shop\""));
        Files.copy(shop.directory.resolve("cluster.toml"), directory.resolve("shop.toml"));
        for (ProcessNode node : shop.nodes) {
            Path home = Files.createDirectory(directory.resolve("node" + node.id));
            Files.createSymbolicLink(home.resolve("data"), node.data);
        }
        try (SocketClient client = shop.node(1).connect()) {
            assertThat(client.set("hello", "world")).isEqualTo("STORED");
        }
        assertThat(type(commands.get(0))).contains("shop.backup has 1 items");
        assertThat(type(commands.get(1))).contains("is whole: cluster shop at ");
        assertThat(type(commands.get(2))).contains("The backup has 1 items");
        assertThat(type(commands.get(3))).contains("shop.backup.gz is whole");

        try (SocketClient client = shop.node(1).connect()) {
            assertThat(client.command("flush_all")).isEqualTo("OK");
        }
        shop.awaitEqualReplicas();
        shop.node(3).stop();
        assertThat(type(trash.get(0))).contains("before.backup has 1 items");
        assertThat(type(trash.get(1))).contains("1 items are restored");

        shop.killAll();
        assertThat(type(commands.get(4))).contains("rest.backup has 1 items");
        Files.createSymbolicLink(directory.resolve("rest"), shop.node(2).data);
        assertThat(type(commands.get(5))).contains("damaged.backup has 1 items");

        ProcessCluster next = ProcessCluster.alone(processes, Map.of("cluster.name", "\"new\""))
                .start();
        Files.copy(next.directory.resolve("cluster.toml"), directory.resolve("new.toml"));
        assertThat(type(commands.get(6))).contains("1 items are restored");
        try (SocketClient client = next.node(1).connect()) {
            assertThat(client.get("hello")).contains("world");
        }
    }
}
