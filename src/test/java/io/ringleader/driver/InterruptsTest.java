package io.ringleader.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.it.Ports;
import io.ringleader.lab.common.Await;
import io.ringleader.raft.Created;
import io.ringleader.raft.RaftConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** All code of the program sets the interrupt flag, as code does that has caught an {@link InterruptedException}. */
@Timeout(120)
class InterruptsTest {
    private static final Logger ROLES = Logger.getLogger(RaftLoop.class.getName());
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final int firstPort = Ports.freeRow(2, 0);
    private final Set<String> interrupters = ConcurrentHashMap.newKeySet();

    @AfterEach
    void restoreLogger() {
        ROLES.setFilter(null);
    }

    @Tag("check")
    @Test
    void noCallbackStopsAReplicaBySettingTheInterruptFlag() throws IOException {
        ROLES.setFilter(record -> interrupt("logger", true));
        Blobs expected = new Blobs();
        Replica first = start(Created.voter(1, List.of(1L)));
        Replica second = start(Created.learner(2));
        try (first;
                second) {
            for (int number = 0; first.status().snapshotIndex() < 4; number++) {
                byte[] command = Blobs.put(number, 20_000);
                insist(first, () -> first.submit(command));
                expected.apply(command);
            }
            insist(first, () -> first.changeVoters(Set.of(1L, 2L)));
            byte[][] digest = {null};
            insist(second, () -> second.read(new byte[0]).thenAccept(bytes -> digest[0] = bytes));

            assertThat(digest[0]).isEqualTo(expected.query(new byte[0]));
        }
        assertThat(interrupters).contains("logger", "addresses", "future", "apply", "query", "save", "load");
        assertThat(first.stopped()).isCompleted();
        assertThat(second.stopped()).isCompleted();
    }

    private void insist(Replica replica, Supplier<CompletableFuture<?>> request) {
        Await.until("the replica serves", PATIENCE, () -> {
            assertThat(replica.stopped()).isNotDone();
            return request.get()
                    .handle((result, e) -> interrupt("future", e == null))
                    .join();
        });
    }

    private <T> T interrupt(String callback, T result) {
        if (Thread.currentThread().getName().startsWith("replica-")) {
            interrupters.add(callback);
            Thread.currentThread().interrupt();
        }
        return result;
    }

    private Replica start(Created created) throws IOException {
        return Replica.start(
                directory.resolve("r" + created.server()),
                created,
                id -> interrupt(
                        "addresses", new InetSocketAddress(InetAddress.getLoopbackAddress(), firstPort + (int) id - 1)),
                new InterruptingBlobs(),
                new Settings(RaftConfig.defaults(), Duration.ofSeconds(5), 10_000));
    }

    private final class InterruptingBlobs implements StateMachine {
        private final Blobs blobs = new Blobs();

        @Override
        public byte[] apply(byte[] command) {
            assertThat(Thread.currentThread().isInterrupted())
                    .as("the flag of an earlier callback")
                    .isFalse();
            return blobs.apply(interrupt("apply", command));
        }

        @Override
        public byte[] query(byte[] question) {
            return blobs.query(interrupt("query", question));
        }

        @Override
        public void save(OutputStream out) throws IOException {
            blobs.save(interrupt("save", out));
        }

        @Override
        public void load(InputStream in) throws IOException {
            blobs.load(interrupt("load", in));
        }
    }
}
