package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.JavaCommand;
import io.ringleader.it.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MainTest extends CommandHarness {
    private static final String FIVE_NODES = """
            [cluster]
            name = "demo"
            partitions = 12
            replicas = 2
            """;

    @TempDir
    Path directory;

    @Tag("slow")
    @Test
    void simulateWritesWhatHappened() throws Exception {
        Path trace = directory.resolve("run.trace");
        Path page = directory.resolve("run.html");

        assertThat(run("simulate", "--seed", "3", "--trace", trace.toString(), "--html", page.toString()))
                .isZero();

        List<String> lines = Files.readAllLines(trace);
        assertThat(lines.get(1)).contains(" run seed=3 ");
        assertThat(Files.readString(page)).contains(lines.getLast());
    }

    @Test
    void simulateShowsOneRunOnly() {
        assertThat(run("simulate", "--seed", "3", "--count", "2", "--html", "x.html"))
                .isEqualTo(2);
        assertThat(err.toString()).startsWith("--trace and --html show one run");
    }

    private Path fiveNodes(int firstPort) throws IOException {
        StringBuilder text = new StringBuilder(FIVE_NODES);
        for (int id = 1; id <= 5; id++) {
            text.append("[[node]]\nid = %1$d\nclient = \"127.0.0.%1$d:%2$d\"\npeer = \"127.0.0.%1$d:%3$d\"\n"
                    .formatted(id, firstPort + id - 1, firstPort + id + 999));
        }
        return Files.writeString(directory.resolve("demo.toml"), text);
    }

    @Test
    void planWarnsAsCheckDoes() throws IOException {
        Path file = fiveNodes(Ports.freeRow(5, 1_000)); // the command asks the nodes
        run("plan", file.toString());
        assertThat(err.toString()).startsWith("warning: " + file + ":4: cluster.replicas: ");
    }

    @Test
    void checkShowsWhatLiesWhere() throws IOException {
        Path file = fiveNodes(11211);
        assertThat(run("check", file.toString())).isZero();
        assertThat(out.toString()).isEqualTo("""
                %s is good: cluster demo, 5 nodes, 12 partitions with 2 replicas each

                node  client           peer             partitions  leads
                   1  127.0.0.1:11211  127.0.0.1:12211           6      3
                   2  127.0.0.2:11212  127.0.0.2:12212           5      3
                   3  127.0.0.3:11213  127.0.0.3:12213           6      2
                   4  127.0.0.4:11214  127.0.0.4:12214           4      2
                   5  127.0.0.5:11215  127.0.0.5:12215           3      2

                With equal nodes, this ring can use 80 %% of their memory for items. The fullest node sets the limit.
                With load_factor = 1.0 under [ring], the ring could use 96 %%. Later changes of the nodes then move more data.

                The fullest node holds 1.25 times the mean of partitions; no node may hold more than 6.
                The busiest node leads 1.25 times the mean of partitions; no node is preferred for more than 3.
                """.formatted(file));
        assertThat(err.toString()).startsWith("warning: " + file + ":4: cluster.replicas: ");
    }

    @Test
    void checkGivesNoLeadershipsToANodeWithLeadsFalse() throws IOException {
        Path file = fiveNodes(11211);
        Files.writeString(file, Files.readString(file) + "leads = false\n");
        assertThat(run("check", file.toString())).isZero();
        assertThat(out.toString())
                .contains("127.0.0.5:12215           3      0\n")
                .endsWith("These nodes lead only if no other voter can: [5].\n");
    }

    @Test
    void checkFailsForAWrongFile() throws IOException {
        Path file = Files.writeString(directory.resolve("demo.toml"), FIVE_NODES);
        assertThat(run("check", file.toString())).isEqualTo(1);
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString())
                .isEqualTo(file + ":1: node: There are no nodes. Begin each node with a line [[node]].\n");
        assertThat(run("check", directory.resolve("absent").toString())).isEqualTo(1);
        assertThat(err.toString()).endsWith("absent: There is no such file.\n");
    }

    @Test
    void serveReportsAWrongFileAsCheckDoes() throws IOException {
        Path file = Files.writeString(directory.resolve("demo.toml"), FIVE_NODES);

        assertThat(run("serve", "--config", file.toString(), "--node", "1")).isEqualTo(1);

        assertThat(err.toString())
                .startsWith(file + ":1: node: There are no nodes.")
                .hasLineCount(1);
    }

    @Test
    void wrongUsageEndsWithCodeTwo() {
        assertThat(run("check")).isEqualTo(2);
        assertThat(run("chek", "file")).isEqualTo(2);
        assertThat(run("status")).isEqualTo(2);
        assertThat(run("status", "--node", "nonsense")).isEqualTo(2);
        assertThat(run("local", "--nodes", "three")).isEqualTo(2);
        assertThat(err.toString())
                .contains("Missing required parameter: 'FILE'", "Did you mean", "Usage: ringleader check");
    }

    @ParameterizedTest
    @CsvSource({
        "--node 1 serve --config a.toml, serve --node 1 --config a.toml",
        "serve a.toml, serve --config a.toml --node ID",
        "serve --node 2 a.toml, serve --node 2 --config a.toml",
        "--node=2 serve a.toml, serve --node=2 --config a.toml",
        "status --watch a.toml, status --watch --config a.toml",
        "check --config a.toml, check a.toml"
    })
    void aCommonMistakeIsAnsweredWithTheCommandThatWasMeant(String typed, String meant) {
        assertThat(run(typed.split(" "))).isEqualTo(2);
        assertThat(err.toString()).endsWith(" Try:\n\n    ringleader " + meant + "\n");
    }

    @Test
    void aSuggestedCommandQuotesItsPath() {
        assertThat(run("status", "Ann's files/shop.toml")).isEqualTo(2);
        assertThat(err.toString()).endsWith("ringleader status --config 'Ann'\\''s files/shop.toml'\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "serve --peer-secret hunter2",
                "status --password=hunter2",
                "status --node ann:hunter2@localhost:1",
                "keys --node ann:hunter2@localhost:1",
                "status --node localhost:1:ann:hunter2",
                "status --node localhost:1:hunter2:1",
                "status localhost:1:ann:hunter2",
                "status tcp://localhost:1:ann:hunter2",
                "keys --node localhost:1 tcp://[::1]:1:ann:hunter2",
                "keys --node [::1]:1:ann:hunter2",
                "keys --node localhost:1 [::1]:1:ann:hunter2",
                "bench --servers localhost:1:ann:hunter2",
                "serve -l localhost:1:ann:hunter2",
                "serve -l ann:hunter2@localhost",
                "serve --node=localhost:1:ann:hunter2",
                "proxy --servers localhost:1,localhost:2:ann:a,hunter2",
                "proxy --servers ann:hunter2,a@localhost:1",
                "proxy --servers localhost:1 --listen localhost:2:ann:hunter2",
                "proxy --servers localhost:1 --http localhost:2:ann:hunter2",
                "keys --auth-file ann:hunter2",
                "status --auth-file=ann:hunter2",
                "proxy --servers memcached://ann:hunter2@localhost:1",
                "proxy --servers localhost:1 --auth-file ann:hunter2"
            })
    void noMessageRepeatsAPasswordOfTheCommandLine(String typed) {
        assertThat(run(typed.split(" "))).isPositive();
        assertThat(out.toString() + err).isNotEmpty().doesNotContain("hunter2");
    }

    @Test
    void aKeyWithAMailAddressDoesNotHideAnotherMistake() {
        assertThat(run("where", "mail:ann@example.org", "--jsno")).isEqualTo(2);
        assertThat(err.toString()).contains("--jsno");
    }

    @Test
    void anIpv6AddressDoesNotHideAnotherMistake() {
        assertThat(run("--node", "[0:0:0:0:0:0:0:1]:1", "status")).isEqualTo(2);
        assertThat(err.toString()).contains("Options come after the command.");
    }

    @Test
    void aCommandThatFailsSaysWhyOnOneLine() {
        assertThat(run("local", "--nodes", "0", "--data", directory.toString())).isEqualTo(1);
        assertThat(err.toString()).isEqualTo("ringleader: --nodes is 0 but must be 1 to 99.\n");
    }

    @Test
    void aWrongPathIsNamedOnce() {
        Path absent = directory.resolve("absent");
        assertThat(run("verify", absent.toString())).isEqualTo(1);
        assertThat(run("backup", "--data", directory.toString(), "--out", absent + "/x.backup"))
                .isEqualTo(1);
        assertThat(err.toString().lines())
                .containsExactly(
                        "ringleader: there is no file " + absent + ".",
                        "ringleader: there is no directory " + absent + " for the backup. Create it first.");
    }

    @Test
    void aDirectoryOfNoNodeIsRefusedByABackup() {
        assertThat(run("backup", "--data", directory.toString(), "--out", directory.resolve("x") + ""))
                .isEqualTo(1);
        assertThat(err.toString()).endsWith("this is no data directory.\n");
    }

    @Test
    void aNodeThatLeavesIsToldToKeepItsOldFile() throws IOException {
        assertThat(run("serve", "--config", fiveNodes(11211).toString(), "--node", "6"))
                .isEqualTo(1);
        assertThat(err.toString())
                .contains("has no node 6; its nodes are [1, 2, 3, 4, 5].", "start it with its old file");
    }

    @Test
    void theVersionGoesToStandardOutput() {
        assertThat(run("version")).isZero();
        assertThat(run("--version")).isZero();
        assertThat(out.toString()).isEqualTo("ringleader 0.0.0 (unknown)\n".repeat(2));
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void helpGoesToStandardOutput() {
        assertThat(run("--help")).isZero();
        assertThat(out.toString()).contains("local", "check", "version");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void theHelpListsEachVisibleCommandInOneGroup() {
        List<String> visible =
                List.copyOf(Main.commandLine().getHelp().subcommands().keySet());

        run("--help");

        assertThat(out.toString().lines().filter(line -> line.matches("  [a-z].*")))
                .map(line -> line.strip().split(" ")[0])
                .as("the commands in CommandGroups")
                .containsExactlyInAnyOrderElementsOf(visible);
    }

    @Test
    void theHelpGroupsTheCommandsByTask() {
        run("--help");

        assertThat(out.toString()).containsSubsequence("\nRun:\n", "  serve ", "\nLook:\n", "  status ", "\nChange");
    }

    @Test
    void calledWithoutACommandItShowsTheUsage() {
        assertThat(run()).isEqualTo(2);
        assertThat(err.toString()).contains("Usage: ringleader");
    }

    /**
     * The name of a node gets another address, for example when its container is replaced. By default, Java would use
     * the old address for 30 s.
     */
    @Tag("slow")
    @Test
    void aNodeIsFoundSoonAfterItsNameHasAnotherAddress() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 moving.test\n");
        try (ServerSocket node = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            List<String> command = JavaCommand.of(List.of("-Djdk.net.hosts.file=" + hosts), Main.class);
            command.addAll(List.of("status", "--watch", "--node", "moving.test:" + node.getLocalPort()));
            Process status = new ProcessBuilder(command).start();
            try (BufferedReader shown = status.inputReader()) {
                while (!shown.readLine().contains("Connection refused")) {
                    continue;
                }
                Files.writeString(hosts, "127.0.0.1 moving.test\n");
                node.setSoTimeout(15_000);
                assertThat(node.accept().isConnected()).isTrue();
            } finally {
                status.destroyForcibly();
            }
        }
    }
}
