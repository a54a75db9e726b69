package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.cli.client.ScriptedServer;
import io.ringleader.config.ConfigFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusCommandTest extends CommandHarness {
    @TempDir
    Path directory;

    private volatile byte[] ring;

    private UnaryOperator<String> node(int id) {
        return request -> switch (request) {
            case "stats settings" -> "STAT node_id " + id + "\r\nSTAT partitions 1\r\nEND";
            case "stats ring" -> "STAT record " + Base64.getEncoder().encodeToString(ring) + "\r\nEND";
            default -> "END";
        };
    }

    /** Without {@code moves_from}, the file may describe copies, whose ring names the real cluster. */
    @ParameterizedTest
    @CsvSource({"moves_from = 1, 2 of 2 nodes are up", "'', 1 of 2 nodes are up"})
    void onlyDuringAMoveIsANodeAlsoAskedAtItsOldAddress(String move, String expected) throws Exception {
        try (ScriptedServer left = new ScriptedServer(request -> null);
                ScriptedServer moved = new ScriptedServer(node(1));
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
}
