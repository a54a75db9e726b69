package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.ReportDraft;
import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.config.ConfigFile;
import io.ringleader.config.RingRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 has no leader and does not reach node 2, which leads. The nodes are scripted, because no real node sends an illegal report. */
class RecoverCommandTest extends CommandHarness {
    private final ReportDraft first = node(1, "leaderless");
    private final ReportDraft second = node(2, "led");

    @TempDir
    Path directory;

    private static ReportDraft node(int id, String state) {
        return new ReportDraft(id, "").with("stats recovery", Map.of("cluster_id", "7", "0:state", state));
    }

    /** Returns whether node 1 has got an order. */
    private boolean recovers(UnaryOperator<String> ofSecond) throws Exception {
        try (ScriptedServer one =
                        new ScriptedServer(request -> request.startsWith("stats") ? first.answer(request) : null);
                ScriptedServer two = new ScriptedServer(ofSecond)) {
            String config = ScriptedServer.configOf("shop", one, two).replace("replicas = 1", "replicas = 2");
            Path file = Files.writeString(directory.resolve("shop.toml"), config);
            RingRecord ring = ConfigFile.load(file).ringRecord();
            first.with(ring);
            second.with(ring);
            assertThat(run("recover", "--config", file.toString(), "--yes")).isOne();
            return one.requests.stream().anyMatch(request -> !request.startsWith("stats"));
        }
    }

    @Test
    void aNodeThatClosesItsConnectionsCountsAsDown() throws Exception {
        assertThat(recovers(request -> null)).isTrue();
    }

    /** The command asks each node three times before its first order. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aNodeWhoseReportCannotBeParsedNeverCountsAsDown(int goodReports) throws Exception {
        AtomicInteger reports = new AtomicInteger();
        assertThat(recovers(request -> request.equals("stats recovery") && reports.getAndIncrement() == goodReports
                        ? second.answer(request).replace("STAT 0:server", "0:server")
                        : second.answer(request)))
                .isFalse();
        assertThat(err.toString()).contains("cannot read its report");
    }

    @Tag("slow")
    @Test
    void aNodeThatAnswersOnlyEverySecondRequestNeverCountsAsDown() throws Exception {
        AtomicInteger reports = new AtomicInteger();
        assertThat(recovers(request ->
                        request.equals("stats recovery") && reports.getAndIncrement() > 0 && reports.get() % 2 == 1
                                ? "garbled\r\n"
                                : second.answer(request)))
                .isFalse();
        assertThat(err.toString()).contains("node 2 runs, but does not report its replicas");
    }

    @Tag("slow")
    @Test
    void aReplicaInAnUnknownStateIsNotGivenUp() throws Exception {
        second.with("stats recovery", Map.of("0:state", "resting"));
        assertThat(recovers(second::answer)).isFalse();
        assertThat(err.toString()).contains("node 2 has a replica in a state that this program does not know");
    }
}
