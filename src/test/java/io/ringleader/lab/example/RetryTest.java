package io.ringleader.lab.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.driver.Replica;
import io.ringleader.driver.RequestException;
import io.ringleader.driver.Settings;
import io.ringleader.it.Ports;
import io.ringleader.raft.Created;
import io.ringleader.raft.RaftConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the loop that the README of the library shows. */
@Timeout(120)
class RetryTest {
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(20);

    @Test
    void withoutAQuorumTheLoopFailsAfterTenTimeouts(@TempDir Path directory) throws IOException {
        InetSocketAddress own = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
        Settings settings = new Settings(RaftConfig.defaults(), REQUEST_TIMEOUT, 4 << 20);
        Created created = Created.voter(101, List.of(101L, 102L));
        try (Replica alone = Replica.start(directory, created, id -> id == 101 ? own : null, new Tickets(), settings)) {
            long beganNanos = System.nanoTime();

            assertThatThrownBy(() -> submitWithRetries(alone, "Ada".getBytes(UTF_8)))
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(RequestException.class);
            assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
                    .isGreaterThanOrEqualTo(REQUEST_TIMEOUT.multipliedBy(10));
        }
    }

    private static byte[] submitWithRetries(Replica replica, byte[] command) {
        for (int attempt = 1; ; attempt++) {
            try {
                return replica.submit(command).join(); // each attempt sends the same bytes
            } catch (CompletionException e) {
                if (attempt == 10 || !(e.getCause() instanceof RequestException)) {
                    throw e;
                }
            }
        }
    }
}
