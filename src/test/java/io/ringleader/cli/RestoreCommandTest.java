package io.ringleader.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.backup.BackupWriter;
import io.ringleader.cli.client.ReportDraft;
import io.ringleader.cli.client.ScriptedServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which clusters {@code restore} refuses. The configuration file describes the cluster {@code new}. */
class RestoreCommandTest extends CommandHarness {
    @TempDir
    Path directory;

    /** Restores an empty backup. The only node has items already. Returns what the command has sent to the node. */
    private List<String> restore(String clusterOfNode) throws IOException {
        Path backup = directory.resolve("shop.backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            BackupWriter writer = new BackupWriter(out);
            writer.begin("shop", 0);
            writer.end();
        }
        try (ScriptedServer node = new ScriptedServer(ReportDraft.completing(request -> switch (request) {
            case "stats settings" -> "STAT cluster_name " + clusterOfNode + "\r\nSTAT node_id 1\r\nEND";
            case "stats" -> "STAT curr_items 7\r\nEND";
            default -> "END";
        }))) {
            Path file = Files.writeString(directory.resolve("new.toml"), ScriptedServer.configOf("new", node));
            assertThat(run("restore", backup.toString(), "--config", file.toString()))
                    .isEqualTo(1);
            return List.copyOf(node.requests);
        }
    }

    /** The file is a copy with a new name, but still has the addresses of the old cluster. */
    @Test
    void nodesOfAnotherClusterAreRefused() throws IOException {
        assertThat(restore("shop")).allMatch(request -> request.startsWith("stats"));
        assertThat(err.toString())
                .contains("belongs to the cluster shop, but ", "new.toml describes the cluster new.")
                .doesNotContain("flush_all");
    }

    @Test
    void escapeSequencesFromOutsideDoNotReachTheTerminal() throws IOException {
        restore("\u001b[2Jshop");
        assertThat(err.toString()).contains("belongs to the cluster ?[2Jshop");
    }

    @Test
    void theAdviceForAClusterWithItemsSaysWhatItDeletes() throws IOException {
        assertThat(restore("new")).allMatch(request -> request.startsWith("stats"));
        assertThat(err.toString())
                .contains("node 1 has items already", "If another restore is running, wait for its end.")
                .endsWith("flush_all, sent to one of its nodes, deletes all data of the cluster new.\n");
    }
}
