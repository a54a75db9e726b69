package io.ringleader.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.JavaCommand;
import io.ringleader.cli.client.ReportDraft;
import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.RingRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WhereCommandTest extends CommandHarness {
    @TempDir
    Path directory;

    private final AtomicInteger leaderlessRounds = new AtomicInteger();
    private ScriptedServer node;
    private Path file;
    private volatile RingRecord ring;

    @BeforeEach
    void start() throws Exception {
        node = new ScriptedServer(ReportDraft.completing(this::answer));
        file = Files.createDirectory(directory.resolve("data")).resolve("cluster.toml");
        Files.writeString(file, ScriptedServer.configOf("shop", node));
        ring = ConfigFile.load(file).ringRecord();
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    /** Closes the connection if there is no ring. */
    private String answer(String request) {
        if (ring == null) {
            return null;
        }
        return switch (request) {
            case "stats settings" -> "STAT node_id 1\r\nEND";
            case "stats ring" -> "STAT record " + Base64.getEncoder().encodeToString(ring.encode()) + "\r\nEND";
            case "stats raft" ->
                leaderlessRounds.getAndDecrement() > 0
                        ? "STAT 0:role candidate\r\nSTAT 0:term 2\r\nEND"
                        : "STAT 0:role leader\r\nSTAT 0:leader 1\r\nSTAT 0:term 2\r\nEND";
            default -> "END";
        };
    }

    private int where(String key) {
        return run("where", key, "--config", file.toString(), "--timeout", "30000");
    }

    @Test
    void theJsonIsOneLine() {
        String address = node.target().name();

        assertThat(run("where", "a\\x20b", "--json", "--node", address, "--timeout", "30000"))
                .isZero();
        assertThat(out.toString())
                .isEqualTo("{\"key\":\"a\\\\x20b\",\"partitionKey\":null,\"partition\":0,\"partitions\":1,\"leader\":1,"
                        + "\"term\":2,\"replicas\":[{\"node\":1,\"client\":\"" + address + "\",\"zone\":null,"
                        + "\"role\":\"leader\",\"leaving\":false,\"problem\":null}],\"notes\":[]}\n");
    }

    @Test
    void theCommandWaitsForAnElection() {
        leaderlessRounds.set(2);

        assertThat(where("hello")).isZero();
    }

    @Tag("check")
    @Test
    void withoutALeaderTheExitCodeIsOne() {
        leaderlessRounds.set(Integer.MAX_VALUE);

        assertThat(run("where", "hello", "--config", file.toString(), "--timeout", "3000"))
                .isOne();
        assertThat(out.toString()).contains("NO LEADER");
    }

    @Test
    void theRingOfTheNodesWinsOverAnOutdatedFile() {
        ring = ring.repartitioned(1, true);

        where("cart:{17}");

        assertThat(out.toString()).contains("by its partition key 17");
    }

    @Test
    void noPartitionIsGuessedIfNoNodeAnswers() {
        ring = null;

        assertThat(where("hello")).isOne();
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("node 1 at " + node.target().name());
    }

    @ParameterizedTest
    @CsvSource({
        "k, 0, KEY has 0 bytes but must have 1 to 250.",
        "k, 251, KEY has 251 bytes but must have 1 to 250.",
        "ä, 126, KEY has 252 bytes",
        "a b, 1, KEY has a space"
    })
    void anInvalidKeyIsRefused(String text, int times, String message) {
        assertThat(where(text.repeat(times))).isEqualTo(2);
        assertThat(err.toString()).startsWith(message);
    }

    @Test
    void theLongestKeyIsAccepted() {
        assertThat(where("k".repeat(250))).isZero();
    }

    @Tag("slow")
    @Test
    void withoutOptionsTheLocalClusterIsAsked() throws Exception {
        String classes = Stream.of(System.getProperty("java.class.path").split(":"))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(":"));
        List<String> command =
                JavaCommand.of(List.of("-cp", classes), Main.class, "where", "hello", "--timeout", "30000");
        Process where = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(where.getInputStream().readAllBytes(), UTF_8)).contains("Node 1 leads");
    }
}
