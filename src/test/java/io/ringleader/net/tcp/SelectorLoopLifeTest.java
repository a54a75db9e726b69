package io.ringleader.net.tcp;

import static io.ringleader.Failures.assertFails;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.lab.common.Await;
import io.ringleader.loop.LoopFailure;
import io.ringleader.net.CapturedLog;
import io.ringleader.net.Connection;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how connections and loops end, and other promises that are not about the transfer of bytes. */
class SelectorLoopLifeTest extends SelectorLoopHarness {
    private static final NetLimits ONE_CONNECTION = NetLimits.of(1, MIB, MIB, INPUT, PATIENCE_NANOS, MIB, MIB);

    /** This name is too long for DNS, so the system refuses it without asking a server. */
    private static final String IMPOSSIBLE_NAME = "x".repeat(64);

    @Test
    void closeAfterOutputSendsEverythingAlthoughTheOtherEndStillTalks() throws Exception {
        byte[] answer = random(new Random(4), 2 * MIB);
        TestHandler handler = onInput(connection -> {
            connection.write(answer, 0, answer.length);
            connection.closeAfterOutput();
            connection.write(answer, 0, answer.length); // ignored
        });
        SelectorLoop loop = serve(LIMITS, () -> handler);
        Socket socket = client();
        socket.getOutputStream().write(new byte[200_000]);
        assertThat(socket.getInputStream().readAllBytes()).isEqualTo(answer);
        socket.close();
        handler.closed.get(20, SECONDS);
        assertThat(handler.closedCalls).hasValue(1);
    }

    /** The loop waits only a quarter of a second for its readers. On a busy machine, some attempts may be too slow. */
    @Test
    void closingTheLoopSendsAllOutput() {
        byte[] answer = random(new Random(5), 3 * MIB);
        Await.untilPasses("a client receives everything", Duration.ofSeconds(30), () -> {
            CompletableFuture<Void> written = new CompletableFuture<>();
            TestHandler handler = onInput(connection -> {
                connection.write(answer, 0, answer.length);
                written.complete(null);
            });
            SelectorLoop loop = serve(LIMITS, () -> handler);
            Socket socket = client();
            socket.getOutputStream().write('x');
            assertThat(written).succeedsWithin(20, SECONDS);
            inBackground(loop::close);
            assertThat(socket.getInputStream().readAllBytes()).isEqualTo(answer);
            assertThat(handler.closed).succeedsWithin(20, SECONDS).isEqualTo("the node stops");
        });
        assertThat(failure).isNotDone();
    }

    @Test
    void aHandlerMayCloseItsConnectionInsideOnBytes() throws Exception {
        AtomicInteger closedInside = new AtomicInteger(-1);
        TestHandler handler = new TestHandler() {
            @Override
            public int onBytes(ByteBuffer in) {
                if (in.remaining() < 20_000) {
                    return 20_000; // the bytes must be in a buffer of this connection
                }
                connection.close("enough");
                connection.close("twice");
                connection.write(new byte[10], 0, 10);
                connection.setReading(false);
                connection.setReading(true);
                connection.closeAfterOutput();
                closedInside.set(closedCalls.get());
                return 20_001;
            }
        };
        SelectorLoop loop = serve(LIMITS, () -> handler);
        client().getOutputStream().write(new byte[30_000]);
        assertThat(handler.closed.get(20, SECONDS)).isEqualTo("enough");
        assertThat(closedInside).hasValue(0);
        eventually(loop, () -> network.stats().connectionsCurrent() == 0);
        assertThat(handler.closedCalls).hasValue(1);
        assertThat(network.stats().buffersInUseBytes()).isZero();
    }

    @Test
    void onlyALoopFailureInAHandlerEndsTheLoop() throws Exception {
        RuntimeException broken = new IllegalStateException("an invariant is broken");
        TestHandler handler = new TestHandler() {
            @Override
            public int onBytes(ByteBuffer in) {
                if (in.get() == 'x') {
                    throw broken;
                }
                LoopFailure.unlessDone(() -> {
                    throw broken;
                });
                return 0;
            }
        };
        serve(LIMITS, () -> handler);
        Socket thrower = client();
        thrower.getOutputStream().write('x');
        assertThat(thrower.getInputStream().read()).isEqualTo(-1);
        assertThat(handler.closed.get(20, SECONDS)).contains("an invariant is broken");
        assertThat(failure).isNotDone();
        client().getOutputStream().write('y');
        assertThat(failure.get(20, SECONDS)).isInstanceOf(LoopFailure.class).hasCause(broken);
    }

    @Test
    void turningReadingOnPresentsBufferedBytesAgainInALaterTask() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        TestHandler handler = new TestHandler() {
            @Override
            public int onBytes(ByteBuffer in) {
                byte[] one = {in.get()}; // reads one byte at a time, and then pauses
                seen.add(new String(one, US_ASCII));
                connection.setReading(false);
                return 0;
            }
        };
        SelectorLoop loop = serve(LIMITS, () -> handler);
        Socket socket = client();
        socket.getOutputStream().write("abc".getBytes(US_ASCII));
        socket.shutdownOutput();
        assertThat(seen.take()).isEqualTo("a");
        for (String expected : List.of("b", "c")) {
            on(loop, () -> {
                handler.connection.setReading(true);
                assertThat(seen).isEmpty();
                return null;
            });
            assertThat(seen.poll(20, SECONDS)).isEqualTo(expected);
        }
        assertThat(handler.closed).isNotDone();
        on(loop, () -> {
            handler.connection.setReading(true);
            return null;
        });
        assertThat(handler.closed.get(20, SECONDS)).isEqualTo("the other end closed the connection");
        assertThat(network.stats().buffersInUseBytes()).isZero();
    }

    @Test
    void aHalfClosedClientStillReceivesItsAnswer() throws Exception {
        CompletableFuture<TestHandler> ended = new CompletableFuture<>();
        SelectorLoop loop = serve(LIMITS, () -> new TestHandler() {
            @Override
            public int onBytes(ByteBuffer in) {
                in.position(in.limit());
                return 0;
            }

            @Override
            public boolean onInputEnded() {
                ended.complete(this);
                return true;
            }
        });
        Socket socket = client();
        socket.getOutputStream().write('q');
        socket.shutdownOutput();
        TestHandler handler = ended.get(20, SECONDS);
        loop.execute(() -> {
            handler.connection.write(new byte[] {'a'}, 0, 1);
            handler.connection.closeAfterOutput();
        });
        assertThat(socket.getInputStream().readAllBytes()).containsExactly('a');
    }

    /** Some clients open a connection for each request, so there may be thousands of closed connections per second. */
    @Test
    void aClosedConnectionDoesNotKeepItsHandlerInMemory() throws Exception {
        BlockingQueue<WeakReference<TestHandler>> handlers = new LinkedBlockingQueue<>();
        SelectorLoop loop = serve(LIMITS, () -> {
            TestHandler handler = new TestHandler() {
                @Override
                public boolean onInputEnded() {
                    connection.write(new byte[] {'a'}, 0, 1);
                    connection.closeAfterOutput();
                    return true;
                }
            };
            handlers.add(new WeakReference<>(handler));
            return handler;
        });
        client().shutdownOutput();
        WeakReference<TestHandler> handler = handlers.take();
        // The limit is a count, because one collection can take many seconds on a busy machine.
        for (int collections = 0; !on(loop, () -> handler.refersTo(null)); collections++) {
            assertThat(collections).isLessThan(500);
            System.gc();
        }
    }

    @Test
    void aConnectionThatCannotBeMadeEndsWithAReason() throws Exception {
        SelectorLoop loop = loop(LIMITS).start();
        // the socket is bound but does not listen, so connections are refused, and no other program can take the port
        try (Socket held = new Socket()) {
            held.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            for (InetSocketAddress address : List.of(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), held.getLocalPort()),
                    InetSocketAddress.createUnresolved(IMPOSSIBLE_NAME, 1))) {
                TestHandler handler = new TestHandler();
                loop.execute(() -> network.connect(address, handler));
                assertThat(handler.closed.get(20, SECONDS)).startsWith("cannot connect to ");
                assertThat(handler.connection).isNull();
            }
        }
    }

    /** Early elections depend on this, and Java tells a refusal from other failures only by a text. */
    @Test
    void aPortWithoutAListenerRefusesTheConnection() throws Exception {
        SelectorLoop loop = serve(LIMITS, TestHandler::new);
        CompletableFuture<Boolean> refused = new CompletableFuture<>();
        try (Socket held = new Socket()) {
            held.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), held.getLocalPort());
            loop.execute(() -> network.connect(address, new TestHandler() {
                @Override
                public void onRefused() {
                    refused.complete(true);
                }
            }));
            assertThat(refused.get(20, SECONDS)).isTrue();
        }
    }

    @Test
    void aHostNameIsResolvedAsTheConnectionIsMade() throws Exception {
        SelectorLoop loop = serve(LIMITS, TestHandler::new);
        CompletableFuture<Connection> opened = new CompletableFuture<>();
        int port = network.boundAddresses().get(0).getPort();
        loop.execute(() -> network.connect(InetSocketAddress.createUnresolved("127.0.0.1", port), new TestHandler() {
            @Override
            public void onOpen(Connection connection) {
                opened.complete(connection);
            }
        }));
        assertThat(opened.get(20, SECONDS).remoteAddress()).isEqualTo("127.0.0.1:" + port);
    }

    @Test
    void anAddressInUseIsNamed() throws Exception {
        serve(LIMITS, TestHandler::new);
        InetSocketAddress taken = network.boundAddresses().get(0);
        loop(LIMITS);
        assertThatThrownBy(() -> network.listen(taken, TestHandler::new))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("Cannot listen at 127.0.0.1:" + taken.getPort());
    }

    /** Debian gives the machine's own name the address 127.0.1.1. */
    @Test
    void aWarningSaysThatAHostNameMeansOnlyThisMachine() throws Exception {
        try (CapturedLog log = new CapturedLog(TcpNetwork.class)) {
            loop(LIMITS);
            network.listen(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), TestHandler::new);
            network.listen(new InetSocketAddress("localhost", 0), TestHandler::new);
            assertThat(log.warnings()).isEmpty();
            InetAddress db1 = InetAddress.getByAddress("db1", new byte[] {127, 0, 0, 1});
            network.listen(new InetSocketAddress(db1, 0), TestHandler::new);
            assertThat(log.warnings()).singleElement().asString().startsWith("The host name db1 means 127.0.0.1 on");
        }
    }

    @Test
    void twoNetworksOfOneLoopDoNotTakeEachOthersRoom() throws Exception {
        SelectorLoop loop = serve(ONE_CONNECTION, TestHandler::new);
        TcpNetwork full = network;
        network = new TcpNetwork(loop, ONE_CONNECTION, REFUSAL);
        TcpNetwork other = network;
        on(loop, () -> {
            other.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), TestHandler::new);
            return null;
        });
        connected(full.boundAddresses().get(0));
        Socket second = connected(full.boundAddresses().get(0));
        assertThat(second.getInputStream().readAllBytes()).isEqualTo(REFUSAL);
        Socket elsewhere = connected(other.boundAddresses().get(0));
        requireEcho(elsewhere, 'x');
        loop.execute(full::stopListening);
        elsewhere.close();
        eventually(loop, () -> other.stats().connectionsCurrent() == 0);
        Socket again = connected(other.boundAddresses().get(0));
        requireEcho(again, 'y');
        assertThat(full.stats().connectionsTotal()).isEqualTo(1);
        assertThat(other.stats().connectionsTotal()).isEqualTo(2);
    }

    @Test
    void noWakeUpIsLost() throws Exception {
        SelectorLoop loop = loop(LIMITS).start();
        for (int round = 0; round < 10_000; round++) {
            int number = round;
            assertThat(on(loop, () -> number)).isEqualTo(number);
            for (int spin = 0; spin < round % 200 * 10; spin++) {
                Thread.onSpinWait(); // waits for a different time in each round
            }
        }
        CompletableFuture<Long> ranAt = new CompletableFuture<>();
        long startNanos = System.nanoTime();
        loop.schedule(15_000_000, () -> ranAt.complete(System.nanoTime()));
        assertThat(ranAt.get(20, SECONDS) - startNanos).isGreaterThanOrEqualTo(15_000_000);
    }

    @Test
    void smallWritesOfOneBurstLeaveTogether() throws Exception {
        TestHandler handler = new TestHandler();
        SelectorLoop loop = serve(LIMITS, () -> handler);
        loop.atEndOfBurst(() -> {
            if (handler.connection != null && handler.connection.pendingOutputBytes() == 1_000) {
                handler.connection.write(new byte[] {'.'}, 0, 1);
            }
        });
        Socket socket = client();
        eventually(loop, () -> handler.connection != null);
        loop.execute(() -> {
            for (int i = 0; i < 1_000; i++) {
                handler.connection.write(new byte[] {'w'}, 0, 1);
            }
        });
        assertThat(socket.getInputStream().readNBytes(1_001)).endsWith('w', '.');
    }

    /** The work of the garbage collector must not depend on the number of requests. */
    @Tag("check")
    @Test
    void aRequestAllocatesNothingOnTheLoop() throws Exception {
        SelectorLoop loop = serve(LIMITS, RequestEcho::new);
        Socket socket = client();
        byte[] request = new byte[104];
        request[3] = 100;
        long allocatedBytes = 0;
        int rounds = 5_000;
        for (int pass = 0; pass < 3; pass++) { // the first rounds give Java time to compile the code
            long before = on(loop, SelectorLoopLifeTest::allocatedBytes);
            for (int i = 0; i < rounds; i++) {
                socket.getOutputStream().write(request, 0, 50); // in two parts, so that the loop has to keep input
                socket.getOutputStream().write(request, 50, 54);
                assertThat(socket.getInputStream().readNBytes(104)).hasSize(104);
            }
            allocatedBytes = on(loop, SelectorLoopLifeTest::allocatedBytes) - before;
        }
        assertThat(allocatedBytes / rounds).isLessThan(8);
    }

    private static long allocatedBytes() {
        return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    @Test
    void callsFromAnotherThreadAreRefused() throws Exception {
        TestHandler handler = new TestHandler();
        SelectorLoop loop = serve(LIMITS, () -> handler);
        client();
        eventually(loop, () -> handler.connection != null);
        assertFails(() -> handler.connection.write(new byte[1], 0, 1), IllegalStateException.class, "test-net");
    }
}
