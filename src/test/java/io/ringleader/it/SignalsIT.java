package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
@Tag("long")
class SignalsIT {

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    private static void hangUp(ProcessNode node, String logged) throws IOException {
        Children.signal(node.handle(), "HUP");
        node.awaitLog(logged);
    }

    /** Whether processes that this process starts would ignore the signal, as after {@code nohup}. */
    private static boolean isHangUpIgnored() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("SigIgn:"))
                .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 1) != 0);
    }

    @Test
    void aHangUpSignalReadsTheUsersAgain() throws IOException {
        assumeFalse(isHangUpIgnored(), "The tests run with nohup, so nodes ignore SIGHUP.");
        ProcessCluster cluster = ProcessCluster.alone(processes, Map.of());
        Path users = Files.writeString(cluster.directory.resolve("users.txt"), "ann:apple\n");
        cluster.writeConfig(
                cluster.directory.resolve("cluster.toml"),
                Map.of("cluster.replicas", 1, "cluster.auth_file", "\"users.txt\""));
        ProcessNode node = cluster.node(1).withUser("ann", "apple");
        node.start();
        cluster.awaitReady();
        try (SocketClient before = node.connect()) {
            Files.writeString(users, "ann:cherry\nbob:pear\n");
            hangUp(node, "The 2 users of " + users + " may log in now.");
            node.withUser("bob", "pear").connect().close();
            Files.writeString(users, "nobody\n");
            hangUp(node, "the users stay as they were. " + users);
            node.connect().close();
            assertThat(before.set("a", "1")).isEqualTo("STORED");
        }

        Children.signal(node.handle(), "TERM");
        assertThat(node.awaitExit()).isEqualTo(143);
        assertThat(node.log().lines().toList()).last().asString().endsWith("Stopped by SIGTERM.");
    }
}
