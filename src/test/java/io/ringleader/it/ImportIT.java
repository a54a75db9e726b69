package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The items of a real memcached are copied into a cluster. */
@Timeout(120)
@Tag("long")
class ImportIT {
    private static final int ITEMS = 1_000;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private String run(int exitCode, String from, ProcessCluster into) throws IOException {
        return processes.ringleader("import", from, "--config", into.config()).with(exitCode);
    }

    private static void fill(SocketClient memcached) throws IOException {
        for (int i = 0; i < ITEMS; i++) {
            memcached.command("set key" + i + " " + i + " " + i % 2 * 5_000 + " 3\r\n\r\n" + i % 10);
        }
        memcached.command("ms YSBiAA== 1 b F3\r\nx"); // "a b" and a zero
        memcached.command("set large 0 0 2000000\r\n" + "x".repeat(2_000_000));
        memcached.command("set stale 0 0 1\r\nx");
        memcached.command("md stale I");
        memcached.command("mg placeholder N1000");
    }

    @Test
    void everyItemIsCopiedCompletely() throws Exception {
        Optional<Path> program = ReferenceMemcached.find();
        Assumptions.assumeTrue(program.isPresent(), ReferenceMemcached.MISSING);
        ReferenceMemcached memcached = ReferenceMemcached.start(processes, program.get(), "-I", "4m");
        ProcessCluster cluster = ProcessCluster.startedAlone(processes);
        String from = "127.0.0.1:" + memcached.port;
        try (SocketClient old = new SocketClient(memcached.port);
                SocketClient client = new SocketClient(cluster.node(1).clientPort)) {
            fill(old);
            client.command("set key1 0 0 5\r\nnewer");

            assertThat(run(1, from, cluster))
                    .contains("Items copied: 1,000. Not copied: ")
                    .contains("1 marked as stale (such as stale)")
                    .contains("stores the value (such as placeholder)")
                    .contains("1 in the cluster with another value, flags or time to live (such as key1)")
                    .contains("1 refused with \"SERVER_ERROR object too large for cache\" (such as large)");

            assertThat(client.command("get key1")).isEqualTo("VALUE key1 0 5");
            client.line();
            client.line();
            assertThat(client.command("mg key77 f t v")).matches("VA 3 f77 t(49\\d\\d|50\\d\\d)");
            client.line();
            assertThat(client.line()).isEqualTo("7");
            assertThat(client.command("mg YSBiAA== b f t v")).isEqualTo("VA 1 f3 t-1");
            client.line();
            for (String key : List.of("large", "stale", "placeholder")) {
                old.command("delete " + key);
            }
            assertThat(run(0, from, cluster)).contains("Items copied: 0. ").contains("1,000 already in the cluster");
        }
    }
}
