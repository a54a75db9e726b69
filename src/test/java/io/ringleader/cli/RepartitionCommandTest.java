package io.ringleader.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.ReportDraft;
import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.RingRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The operator repeats a finished repartition from one partition to two. */
@Tag("check")
class RepartitionCommandTest extends CommandHarness {
    private static final String QUESTION = "Change the ring?";

    private final InputStream keyboard = System.in;
    private final ReportDraft report = new ReportDraft(1, "");
    private final ScriptedServer node =
            new ScriptedServer(request -> request.startsWith("stats") ? report.answer(request) : "STORED");

    private Path file;
    private RingRecord split;

    RepartitionCommandTest() throws IOException {}

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        file = Files.writeString(directory.resolve("shop.toml"), ScriptedServer.configOf("shop", node));
        split = ConfigFile.load(file).ringRecord().repartitioned(2, false);
        report.with(split).with("stats settings", Map.of("cluster_id", "7", "partitions", "2"));
        for (int partition = 0; partition < 2; partition++) {
            report.with(
                    "stats raft",
                    Map.of(
                            partition + ":role",
                            "leader",
                            partition + ":leader",
                            "1",
                            partition + ":caught_up",
                            "true"));
        }
    }

    @AfterEach
    void stop() throws IOException {
        System.setIn(keyboard);
        node.close();
    }

    private int repeat(String typed, String... options) {
        System.setIn(new ByteArrayInputStream(typed.getBytes(UTF_8)));
        return run(Stream.concat(Stream.of("repartition", "--config=" + file, "--partitions=2"), Stream.of(options))
                .toArray(String[]::new));
    }

    private boolean hasOrderedARing() {
        return node.requests.stream().anyMatch(request -> request.startsWith("append"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n\n", ""})
    void theRingStaysUnlessTheOperatorAgrees(String typed) {
        assertThat(repeat(typed)).isOne();
        assertThat(err.toString()).contains(QUESTION, "nothing has changed");
        assertThat(hasOrderedARing()).isFalse();
    }

    @Test
    void thePlacementIsRepairedIfTheOperatorAgrees() {
        assertThat(repeat("y\n")).as("%s", err).isZero();
        assertThat(out.toString()).contains("version = 3", "first_partitions = 2");
        assertThat(hasOrderedARing()).isTrue();
    }

    @Test
    void theOptionYesReplacesTheQuestion() {
        assertThat(repeat("", "--yes")).as("%s", err).isZero();
        assertThat(hasOrderedARing()).isTrue();
    }

    @Test
    void duringAnUpgradeTheCommandOnlyPrintsTheStep() {
        report.settings().put("cluster_version", "16");
        assertThat(repeat("")).as("%s", err).isZero();
        assertThat(out.toString()).contains("version = 2", "raise ring.first_partitions to 2");
        assertThat(hasOrderedARing()).isFalse();
    }

    @Test
    void aRepairedPlacementNeedsNoQuestion() {
        report.with(split.withFirstPartitions(2).withVersion(3));
        assertThat(repeat("")).as("%s", err).isZero();
        assertThat(hasOrderedARing()).isFalse();
    }
}
