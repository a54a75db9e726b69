package io.ringleader.lab.bench;

import static io.ringleader.Failures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.ringleader.lab.bench.BenchOptions.Protocol;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class LoadGeneratorTest {
    private static final long STALL_NANOS = 400_000_000L;

    /** A server that answers every line with a miss. It can pause once, or close a connection once. */
    private static final class MissingEverything implements AutoCloseable {
        final InetSocketAddress address;
        private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        private final int stallAfter;
        private final int closeAfter;

        MissingEverything(int stallAfter, int closeAfter) throws IOException {
            this.stallAfter = stallAfter;
            this.closeAfter = closeAfter;
            address = new InetSocketAddress(InetAddress.getLoopbackAddress(), socket.getLocalPort());
            Thread.ofPlatform().name("server of a test").daemon().start(this::serve);
        }

        private void serve() {
            int answered = 0;
            while (!socket.isClosed()) {
                try (Socket client = socket.accept()) {
                    client.setTcpNoDelay(true);
                    OutputStream out = client.getOutputStream();
                    byte[] in = new byte[1 << 16];
                    for (int read = client.getInputStream().read(in);
                            read >= 0 && answered != closeAfter;
                            read = client.getInputStream().read(in)) {
                        for (int i = 0; i < read; i++) {
                            if (in[i] == '\n') {
                                if (++answered == stallAfter) {
                                    LockSupport.parkNanos(STALL_NANOS);
                                }
                                out.write("END\r\n".getBytes(StandardCharsets.US_ASCII));
                                if (answered == closeAfter) {
                                    break;
                                }
                            }
                        }
                    }
                    if (answered == closeAfter) {
                        answered++;
                    }
                } catch (IOException e) {
                    // the client has closed the connection
                }
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static BenchOptions gets(InetSocketAddress server, int pipeline, double rate) {
        return gets(server, pipeline).ratePerSecond(rate).build();
    }

    private static BenchOptions.Builder gets(InetSocketAddress server, int pipeline) {
        return new BenchOptions.Builder(Protocol.MEMCACHED, List.of(server))
                .connections(1, pipeline)
                .keys(100)
                .valueBytes(10, 10)
                .getRatio(1);
    }

    private static BenchResult run(BenchOptions options) throws Exception {
        return new LoadGenerator(options, new LoadGenerator.Observer() {}).run();
    }

    /** A busy machine can only make the latencies longer. Requests that stay unsent have a latency, too. */
    @ParameterizedTest
    @ValueSource(ints = {1, 1024})
    void atAFixedRateAServerThatStallsShowsInThePercentiles(int pipeline) throws Exception {
        try (MissingEverything server = new MissingEverything(1, -1)) {
            BenchResult result = run(gets(server.address, pipeline, 1000));
            // 1000 requests were due in this second. The server paused while 400 of them were due, so these waited
            // 200 ms on average
            assertThat(result.gets().count()).isBetween(995L, 1000L);
            assertThat(result.gets().p90Nanos()).isGreaterThan(STALL_NANOS / 2);
            assertThat(result.gets().maxNanos()).isGreaterThan(STALL_NANOS * 9 / 10);
        }
    }

    @Test
    void aRateThatTheServerCannotTakeLeavesRequestsUnsent() throws Exception {
        try (MissingEverything server = new MissingEverything(-1, -1)) {
            BenchResult result = run(gets(server.address, 1, 5_000_000));

            assertThat(result.kinds().get(AnswerKind.UNSENT)).isGreaterThan(1_000_000);
            assertThat(result.gets().p50Nanos()).isGreaterThan(100_000_000L);
        }
    }

    /** A run takes a second. On a busy machine, this may be too short for a new connection, so the test repeats it. */
    @Test
    @Timeout(60)
    void aLostConnectionIsReplaced() throws Exception {
        BenchResult result;
        do {
            try (MissingEverything server = new MissingEverything(-1, 20)) {
                result = run(gets(server.address, 4, 0));
            }
        } while (result.kinds().get(AnswerKind.MISS) <= 20);
        assertThat(result.kinds().get(AnswerKind.CONNECTION_LOST)).isBetween(1L, 4L);
        assertThat(result.texts()).isNotEmpty();
        assertThat(result.gets().perSecond()).isCloseTo(result.kinds().get(AnswerKind.MISS), within(4.5));
    }

    @Test
    void anUnreachableServerIsNamed() throws Exception {
        // The socket is bound but does not listen, so connections are certainly refused. A server that was just closed
        // would still accept one.
        try (Socket held = new Socket()) {
            held.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            var nobody = new InetSocketAddress(InetAddress.getLoopbackAddress(), held.getLocalPort());

            assertFails(() -> run(gets(nobody, 1, 0)), BenchException.class, ":" + nobody.getPort(), "--servers");
        }
    }

    @Test
    void keysThatCouldNotBeStoredBeforehandAreAnError() throws Exception {
        try (MissingEverything server = new MissingEverything(-1, -1)) {
            BenchOptions preloading = gets(server.address, 1).preload(true).build();
            assertThatThrownBy(() -> run(preloading))
                    .isInstanceOf(BenchException.class)
                    .hasMessageContaining("of 100 keys could be stored beforehand: [WRONG_ANSWER: END");
        }
    }
}
