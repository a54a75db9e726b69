package io.ringleader.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.lab.common.Children;
import io.ringleader.lab.common.SocketClient;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
@Tag("long")
class UnreadLogIT {
    private static final int ENDED_BY_SIGTERM = 128 + 15;

    @RegisterExtension
    final Processes processes = Processes.untilEndOfTest();

    @Test
    void aNodeServesEvenIfNobodyReadsItsLog() throws IOException {
        ProcessCluster cluster = ProcessCluster.alone(processes, Map.of());
        ProcessNode node = cluster.node(1).withUnreadLog();
        node.start();
        cluster.awaitReady();
        try (SocketClient client = node.connect()) {
            assertThat(client.set("a", "1")).isEqualTo("STORED");
        }

        // stop() would also close the pipe
        Children.signal(node.handle(), "TERM");
        assertThat(node.awaitExit()).isEqualTo(ENDED_BY_SIGTERM);
    }
}
