package io.ringleader.net.tcp;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link TcpConnection#handOver}, without and with socket loops. */
@Timeout(60)
class NewHandlerTest extends SelectorLoopHarness {
    private final Waiting first = new Waiting();
    private final TestHandler echo = new TestHandler();
    private int socketLoops;
    private SelectorLoop loop;

    /** Consumes no input, and stops reading if there is much. */
    private static final class Waiting extends TestHandler {
        static final int READ_MAX_BYTES = 20_000;

        final CompletableFuture<Void> ended = new CompletableFuture<>();
        int seenBytes;

        @Override
        public int onBytes(ByteBuffer in) {
            seenBytes = in.remaining();
            connection.setReading(seenBytes < READ_MAX_BYTES);
            return 0;
        }

        @Override
        public boolean onInputEnded() {
            ended.complete(null);
            return true;
        }
    }

    @Override
    int socketLoops() {
        return socketLoops;
    }

    private Socket clientThatHasSent(int loopsForSockets, byte[] bytes) throws Exception {
        socketLoops = loopsForSockets;
        loop = serve(LIMITS, () -> first);
        Socket socket = client();
        socket.getOutputStream().write(bytes);
        eventually(loop, () -> first.seenBytes >= Math.min(bytes.length, Waiting.READ_MAX_BYTES));
        return socket;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void theNewHandlerGetsTheWaitingInputWithoutFurtherBytes(int count) throws Exception {
        Socket socket = clientThatHasSent(count, new byte[] {1, 2});
        loop.execute(() -> first.connection.handOver(echo));
        assertThat(socket.getInputStream().readNBytes(2)).containsExactly(1, 2);
        requireEcho(socket, 'x');
        assertThat(first.closedCalls).hasValue(1);
        assertThat(echo.closed).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void readingGoesOnEvenIfTheOldHandlerHasStoppedIt(int count) throws Exception {
        byte[] sent = random(new Random(1), 3 * Waiting.READ_MAX_BYTES);
        Socket socket = clientThatHasSent(count, sent);
        loop.execute(() -> first.connection.handOver(echo));
        assertThat(socket.getInputStream().readNBytes(sent.length)).isEqualTo(sent);
        eventually(loop, () -> network.stats().buffersInUseBytes() == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void theNewHandlerLearnsThatTheInputHasEnded(int count) throws Exception {
        Socket socket = clientThatHasSent(count, new byte[] {1, 2});
        socket.shutdownOutput();
        first.ended.get(20, SECONDS);
        loop.execute(() -> first.connection.handOver(echo));
        assertThat(socket.getInputStream().readAllBytes()).containsExactly(1, 2);
        echo.closed.get(20, SECONDS);
        assertThat(first.closedCalls).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aClosedConnectionKeepsItsHandler(int count) throws Exception {
        clientThatHasSent(count, new byte[] {1});
        loop.execute(() -> {
            first.connection.close("the end");
            first.connection.handOver(echo);
        });
        assertThat(first.closed.get(20, SECONDS)).isEqualTo("the end");
        assertThat(on(loop, () -> echo.connection)).isNull();
    }
}
