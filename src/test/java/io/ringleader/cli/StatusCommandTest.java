package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.ReportDraft;
import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.config.ConfigFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusCommandTest extends CommandHarness {
    private static final int ALL_ROUNDS = Integer.MAX_VALUE;

    @TempDir
    Path directory;

    private volatile byte[] ring;

    private UnaryOperator<String> node(int id) {
        return ReportDraft.completing(request -> switch (request) {
            case "stats settings" -> "STAT node_id " + id + "\r\nSTAT partitions 1\r\nEND";
            case "stats ring" -> "STAT record " + Base64.getEncoder().encodeToString(ring) + "\r\nEND";
            default -> "END";
        });
    }

    /** The node reports that it leads the only partition once it has been asked {@code leaderlessRounds} times. */
    private UnaryOperator<String> replica(int id, String standing, int leaderlessRounds) {
        AtomicInteger rounds = new AtomicInteger();
        return ReportDraft.completing(request -> request.equals("stats raft")
                ? "STAT 0:role " + (rounds.getAndIncrement() < leaderlessRounds ? "follower" : "leader")
                        + "\r\nSTAT 0:standing " + standing + "\r\nEND"
                : node(id).apply(request));
    }

    private int status(int timeoutMillis, UnaryOperator<String> first, UnaryOperator<String> second) throws Exception {
        try (ScriptedServer one = new ScriptedServer(first);
                ScriptedServer two = new ScriptedServer(second)) {
            String config = ScriptedServer.configOf("shop", one, two).replace("replicas = 1", "replicas = 2");
            Path file = Files.writeString(directory.resolve("shop.toml"), config);
            ring = ConfigFile.load(file).ringRecord().encode();
            return run("status", "--config", file.toString(), "--timeout", Integer.toString(timeoutMillis));
        }
    }

    @Test
    void aLeadershipTransferIsNotReportedAsAnOutage() throws Exception {
        assertThat(status(30_000, replica(1, "voter", 2), replica(2, "voter", ALL_ROUNDS)))
                .isZero();
        assertThat(out.toString()).contains("1 of 1 partitions have a leader").doesNotContain("recover");
    }

    @Test
    void anElectionThatOutlastsTheTimeoutIsReported() throws Exception {
        assertThat(status(300, replica(1, "voter", ALL_ROUNDS), replica(2, "voter", ALL_ROUNDS)))
                .isOne();
        assertThat(out.toString()).contains("partitions have a leader; not 0");
    }

    @Test
    void aDeadNodeIsReportedWithoutAskingAgain() throws Exception {
        assertThat(status(30_000, replica(1, "voter", 1), request -> null)).isOne();
        assertThat(out.toString()).contains("1 of 2 nodes are up", "0 of 1 partitions have a leader");
    }

    @Test
    void aLostQuorumIsReportedWithoutAskingAgain() throws Exception {
        assertThat(status(30_000, replica(1, "voter", 1), replica(2, "learner", ALL_ROUNDS)))
                .isOne();
        assertThat(out.toString()).contains("0 of 1 partitions have a leader", "ringleader recover");
    }

    /** Without {@code moves_from}, the file may describe copies, whose ring names the real cluster. */
    @ParameterizedTest
    @CsvSource({"moves_from = 1, 2 of 2 nodes are up", "'', 1 of 2 nodes are up"})
    void onlyDuringAMoveIsANodeAlsoAskedAtItsOldAddress(String move, String expected) throws Exception {
        try (ScriptedServer left = new ScriptedServer(request -> null);
                ScriptedServer moved = new ScriptedServer(replica(1, "voter", 0));
                ScriptedServer unmoved = new ScriptedServer(node(2));
                ScriptedServer future = new ScriptedServer(request -> null)) {
            Path file = directory.resolve("new.toml");
            ring = ConfigFile.parse(ScriptedServer.configOf("shop", left, unmoved), file)
                    .ringRecord()
                    .encode();
            Files.writeString(file, ScriptedServer.configOf("shop", moved, future) + "[ring]\nversion = 2\n" + move);

            run("status", "--config", file.toString(), "--timeout", "30000");

            assertThat(out.toString()).contains(expected);
        }
    }

    @Test
    void aNodeThatRefusesTheCommandForLackOfRoomIsReportedAsFull() throws Exception {
        assertThat(status(30_000, replica(1, "voter", 0), request -> "SERVER_ERROR too many open connections"))
                .isOne();
        assertThat(out.toString())
                .contains("1 of 2 nodes are up, and 1 more may be up, but had no room", "full: it has too many")
                .doesNotContain("down");
    }

    @ParameterizedTest
    @CsvSource({"10, false", "11, true"})
    void aNodeIsReportedAsFullIfTheCommandIsBeyondItsLimit(int connections, boolean isFull) throws Exception {
        UnaryOperator<String> crowded = ReportDraft.completing(request -> switch (request) {
            case "stats settings" -> "STAT node_id 2\r\nSTAT partitions 1\r\nSTAT maxconns 10\r\nEND";
            case "stats" -> "STAT curr_connections " + connections + "\r\nEND";
            default -> node(2).apply(request);
        });
        status(30_000, replica(1, "voter", 0), crowded);
        assertThat(out.toString().contains("up, but full")).isEqualTo(isFull);
    }
}
