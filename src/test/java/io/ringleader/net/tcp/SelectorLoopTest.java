package io.ringleader.net.tcp;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Ledger;
import io.ringleader.invariant.Invariant;
import io.ringleader.net.Connection;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SelectorLoopTest extends SelectorLoopHarness {
    @Test
    void bytesArriveUnchangedHoweverTheyAreCut() throws Exception {
        Random random = new Random(1);
        SelectorLoop loop = serve(LIMITS, RequestEcho::new);
        for (int round = 0; round < 20; round++) {
            Socket socket = client();
            ByteBuffer requests = ByteBuffer.allocate(3 * MIB);
            while (requests.remaining() > 400_000) {
                byte[] body = random(random, random.nextInt(10) == 0 ? random.nextInt(300_000) : random.nextInt(50));
                requests.putInt(body.length).put(body);
            }
            byte[] sent = Arrays.copyOf(requests.array(), requests.position());
            CompletableFuture<Void> writing = inBackground(() -> sendInPieces(socket, sent, new Random(7)));
            byte[] received = new byte[sent.length];
            new DataInputStream(socket.getInputStream()).readFully(received);
            writing.get(20, SECONDS);
            assertThat(received).isEqualTo(sent);
            socket.close();
        }
        eventually(loop, () -> network.stats().connectionsCurrent() == 0);
        assertThat(network.stats().buffersInUseBytes()).isZero();
        assertThat(network.stats().connectionsTotal()).isEqualTo(20);
        assertThat(network.stats().bytesOut())
                .isEqualTo(network.stats().bytesIn())
                .isPositive();
        assertThat(failure).isNotDone();
    }

    private static void sendInPieces(Socket socket, byte[] bytes, Random random) {
        try {
            OutputStream out = socket.getOutputStream();
            for (int at = 0; at < bytes.length; ) {
                int count = Math.min(bytes.length - at, 1 + random.nextInt(random.nextInt(4) == 0 ? 100_000 : 3_000));
                out.write(bytes, at, count);
                at += count;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aLongReplyBeginsToLeaveBeforeTheEndOfTheBurst() throws Exception {
        byte[] reply = random(new Random(1), 3 * MIB + 7);
        CompletableFuture<Long> pendingBytes = new CompletableFuture<>();
        serve(
                LIMITS,
                () -> onInput(connection -> {
                    connection.write(reply, 0, reply.length);
                    pendingBytes.complete(connection.pendingOutputBytes());
                }));
        Socket socket = client();
        socket.getOutputStream().write(1);

        assertThat(socket.getInputStream().readNBytes(reply.length)).isEqualTo(reply);
        if (socketLoops() == 0) { // a socket loop gets its output only after the burst
            assertThat(pendingBytes.get(20, SECONDS)).isLessThan(reply.length);
        }
    }

    @Test
    void idleConnectionsHoldNoBuffers() throws Exception {
        SelectorLoop loop = serve(LIMITS, RequestEcho::new);
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            Socket socket = client();
            clients.add(socket);
            byte[] request = {0, 0, 0, 1, 'x'};
            socket.getOutputStream().write(request);
            assertThat(socket.getInputStream().readNBytes(5)).isEqualTo(request);
        }
        eventually(loop, () -> network.stats().buffersInUseBytes() == 0);
        // A client that announces a megabyte costs nothing before it sends the megabyte.
        clients.get(0).getOutputStream().write(new byte[] {0, 0x10, 0, 0, 1, 2, 3});
        eventually(loop, () -> network.stats().buffersInUseBytes() == 512);
        clients.get(0).getOutputStream().write(new byte[MIB - 3]);
        assertThat(clients.get(0).getInputStream().readNBytes(4 + MIB)).hasSize(4 + MIB);
        eventually(loop, () -> network.stats().buffersInUseBytes() == 0);
    }

    /** Other work on the loop, such as heartbeats, must not wait until a flood has been read. */
    @Test
    void manyBusyConnectionsAreReadInShares() throws Exception {
        int connections = 60;
        int perConnectionBytes = 4 * LIMITS.readChunkBytes();
        AtomicLong received = new AtomicLong();
        AtomicLong inTurn = new AtomicLong();
        AtomicLong mostInTurn = new AtomicLong();
        AtomicLong readsInTurn = new AtomicLong();
        AtomicLong mostReads = new AtomicLong();
        SelectorLoop loop = serve(LIMITS, () -> new TestHandler() {
            @Override
            public int onBytes(ByteBuffer in) {
                received.addAndGet(in.remaining());
                inTurn.addAndGet(in.remaining());
                readsInTurn.incrementAndGet();
                in.position(in.limit());
                return 0;
            }
        });
        loop.atEndOfBurst(() -> {
            mostInTurn.accumulateAndGet(inTurn.getAndSet(0), Math::max);
            mostReads.accumulateAndGet(readsInTurn.getAndSet(0), Math::max);
        });
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            clients.add(client());
        }
        eventually(loop, () -> network.stats().connectionsCurrent() == connections);
        CountDownLatch sent = new CountDownLatch(1);
        loop.execute(() -> awaitInTask(sent));
        for (Socket socket : clients) {
            socket.getOutputStream().write(new byte[perConnectionBytes]);
        }
        sent.countDown();
        eventually(loop, () -> received.get() == (long) connections * perConnectionBytes);
        if (socketLoops() > 0) {
            return; // their input arrives in tasks, and a burst of tasks has a limit of its own
        }
        assertThat(mostInTurn.get())
                .isGreaterThan(8L * LIMITS.readChunkBytes())
                .isLessThanOrEqualTo(17L * LIMITS.readChunkBytes() + connections * 512L);
        assertThat(mostReads).as("no connection is left out of a turn").hasValue(connections);
    }

    @Test
    void aSlowReaderHoldsLimitedMemory() throws Exception {
        AtomicLong largestPending = new AtomicLong();
        CountDownLatch heldBack = new CountDownLatch(1);
        int holdAtBytes = 64 << 10;
        SelectorLoop loop = serve(LIMITS, () -> new TestHandler() {
            @Override
            public int onBytes(ByteBuffer in) {
                super.onBytes(in);
                largestPending.accumulateAndGet(connection.pendingOutputBytes(), Math::max);
                if (connection.pendingOutputBytes() > holdAtBytes) {
                    connection.setReading(false);
                    heldBack.countDown();
                }
                return 0;
            }

            @Override
            public void onOutputDrained() {
                connection.setReading(true);
            }
        });
        Socket socket = client();
        byte[] sent = random(new Random(2), 32 * MIB);
        CompletableFuture<Void> writing = inBackground(() -> sendInPieces(socket, sent, new Random(3)));
        assertThat(heldBack.await(20, SECONDS)).isTrue();
        byte[] received = new byte[sent.length];
        new DataInputStream(socket.getInputStream()).readFully(received);
        writing.get(20, SECONDS);
        assertThat(received).isEqualTo(sent);
        assertThat(largestPending.get()).isLessThanOrEqualTo(holdAtBytes + LIMITS.readChunkBytes());
        eventually(loop, () -> network.stats().buffersInUseBytes() == 0);
    }

    /** The client reads much less than a third of the send buffer, so the kernel does not report the room. */
    @Test
    void aRetryShowsThatTheOtherEndHasRead() throws Exception {
        TestHandler handler = onInput(connection -> connection.write(new byte[8 * MIB], 0, 8 * MIB));
        SelectorLoop loop = serve(LIMITS, () -> handler);
        Socket socket = client();
        socket.getOutputStream().write('a');
        assertThat(socket.getInputStream().read()).isZero();
        long pendingBytes = on(loop, () -> handler.connection.pendingOutputBytes());
        socket.getInputStream().skipNBytes(300_000);
        eventually(loop, () -> {
            handler.connection.retryOutput();
            return handler.connection.pendingOutputBytes() < pendingBytes;
        });
    }

    @Test
    void moreOutputThanTheHardLimitClosesTheConnection() throws Exception {
        TestHandler handler = onInput(connection -> {
            for (int i = 0; i < 20; i++) {
                connection.write(new byte[MIB], 0, MIB);
            }
        });
        SelectorLoop loop = serve(LIMITS, () -> handler);
        client().getOutputStream().write('x');
        assertThat(handler.closed.get(20, SECONDS)).contains("more than " + 8 * MIB + " bytes were pending");
        assertThat(on(loop, () -> handler.connection.pendingOutputBytes())).isZero();
        assertThat(network.stats().buffersInUseBytes()).isZero();
    }

    /** Limits with room for two requests of a MB at a time. */
    private static NetLimits tight(long maxWaitNanos) {
        return NetLimits.of(
                100, 4 * MIB, 8 * MIB, new Budget.Size("input", 3 * MIB / 2, MIB), maxWaitNanos, 99 * MIB, MIB);
    }

    private static byte[] request(int bytes) {
        return ByteBuffer.allocate(4 + bytes).putInt(bytes).array();
    }

    @Test
    void manyLargeRequestsAtOnceWaitForEachOther() throws Exception {
        SelectorLoop loop = serve(tight(100 * PATIENCE_NANOS), RequestEcho::new);
        byte[] request = request(1_000_000);
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            Socket socket = client();
            clients.add(socket);
            inBackground(() -> sendUntilClosed(socket, request));
        }
        for (Socket socket : clients) {
            assertThat(socket.getInputStream().readNBytes(request.length)).hasSize(request.length);
        }
        Ledger ledger = new Ledger(List.of(network.inputBudget().orElseThrow()));
        assertThat(on(loop, () -> ledger.exceeded() + ledger.held())).isEmpty();
    }

    /** The budget has room for only two of the announced requests. */
    @Tag("check")
    @Test
    void aPausedRequestKeepsOnlyTheRoomForWhatHasArrived() throws Exception {
        serve(tight(2 * PATIENCE_NANOS), RequestEcho::new);
        byte[] request = request(1_000_000);
        List<Socket> paused = List.of(client(), client(), client());
        for (Socket socket : paused) {
            socket.getOutputStream().write(request, 0, 100_000);
        }
        Socket other = client();
        other.getOutputStream().write(request);
        assertThat(other.getInputStream().readNBytes(request.length)).isEqualTo(request);
        for (Socket socket : paused) {
            socket.getOutputStream().write(request, 100_000, request.length - 100_000);
            assertThat(socket.getInputStream().readNBytes(request.length)).isEqualTo(request);
        }
    }

    @Test
    void onlyAConnectionWithoutRoomWaitsForMemory() throws Exception {
        List<RequestEcho> handlers = new ArrayList<>();
        SelectorLoop loop = serve(tight(2 * PATIENCE_NANOS), () -> {
            handlers.add(new RequestEcho());
            return handlers.getLast();
        });
        Socket small = client();
        small.getOutputStream().write(request(10));
        assertThat(small.getInputStream().readNBytes(request(10).length)).isEqualTo(request(10));
        for (int i = 0; i < 6; i++) {
            client().getOutputStream().write(request(1_000_000), 0, 600_000);
        }
        eventually(loop, () -> handlers.stream().anyMatch(each -> each.connection.isWaitingForMemory()));
        eventually(loop, () -> !handlers.get(0).connection.isWaitingForMemory());
    }

    @Test
    void connectionsThatDoNotFinishTheirRequestsAreClosedWhileOthersWait() throws Exception {
        SelectorLoop loop = serve(tight(200_000_000), RequestEcho::new);
        byte[] unfinished = Arrays.copyOf(request(1_000_000), 600_000);
        for (int i = 0; i < 6; i++) {
            client().getOutputStream().write(unfinished);
        }
        eventually(
                loop,
                () -> network.stats().connectionsTotal() == 6 && network.stats().connectionsCurrent() <= 2);
        assertThat(network.inputBudget().orElseThrow().peakBytes()).isLessThanOrEqualTo(5 * MIB / 2);
    }

    @Test
    void manyUntakenAnswersTogetherCostNoMoreThanTheLimit() throws Exception {
        Consumer<Connection> answer = connection -> {
            for (int i = 0; i < 7; i++) { // more than the kernel takes
                connection.write(new byte[MIB], 0, MIB);
            }
        };
        SelectorLoop loop = serve(LIMITS, () -> onInput(answer));
        for (int i = 0; i < 40; i++) {
            client().getOutputStream().write('x');
        }
        eventually(
                loop,
                () -> network.stats().connectionsTotal() == 40
                        && network.stats().connectionsCurrent() < 30);
        assertThat(network.stats().buffersInUseBytes()).isLessThanOrEqualTo(33L * MIB);
    }

    /** Each answer needs a whole buffer until it is sent, and there is room for only ten buffers. */
    @Test
    void manySmallAnswersInOneTurnCloseNoConnection() throws Exception {
        NetLimits tenBuffers =
                new NetLimits(100, MIB, MIB, INPUT, PATIENCE_NANOS, 40 << 10, 8 << 10, 4 << 10, MIB, 3_000);
        List<TestHandler> handlers = new ArrayList<>();
        SelectorLoop loop = serve(tenBuffers, () -> {
            handlers.add(new TestHandler());
            return handlers.getLast();
        });
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            clients.add(client());
        }
        eventually(loop, () -> handlers.size() == clients.size());
        loop.execute(() -> handlers.forEach(handler -> handler.connection.write(new byte[] {'a'}, 0, 1)));
        for (Socket socket : clients) {
            assertThat(socket.getInputStream().read()).isEqualTo('a');
        }
    }

    /**
     * The first client gets an answer of 14 MiB. At the same time, 39 other clients get small answers, which take a
     * buffer of 1 MiB each.
     */
    @Test
    void smallAnswersOfOtherClientsDoNotCloseAClientWithALargeAnswer() throws Exception {
        int largeBytes = 14 * MIB;
        NetLimits limits =
                new NetLimits(100, MIB, 20 * MIB, INPUT, PATIENCE_NANOS, 44 * MIB, 8 << 10, MIB, 4 * MIB, 3_000);
        List<TestHandler> handlers = new ArrayList<>();
        SelectorLoop loop = serve(limits, () -> {
            boolean isFirst = handlers.isEmpty();
            handlers.add(new TestHandler() {
                private boolean hasWritten = !isFirst;

                @Override
                public void onOutputDrained() {
                    if (!hasWritten) {
                        hasWritten = true;
                        connection.write(new byte[largeBytes], 0, largeBytes);
                    }
                }
            });
            return handlers.getLast();
        });
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            clients.add(client());
            int connected = i + 1;
            eventually(loop, () -> handlers.size() == connected);
        }
        loop.execute(() -> handlers.forEach(handler -> handler.connection.write(new byte[] {'a'}, 0, 1)));
        assertThat(clients.get(0).getInputStream().readNBytes(1 + largeBytes)).hasSize(1 + largeBytes);
    }

    private static void sendUntilClosed(Socket socket, byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException closed) {
            // the test has ended
        }
    }

    @Test
    void aRequestBeyondTheInputLimitClosesTheConnection() throws Exception {
        RequestEcho handler = new RequestEcho();
        serve(LIMITS, () -> handler);
        client().getOutputStream().write(new byte[] {0x7f, 0, 0, 0});
        assertThat(handler.closed.get(20, SECONDS)).contains("the limit is " + 4 * MIB);
    }

    @Test
    void bytesThatNobodyConsumesCloseTheConnectionAtTheLimit() throws Exception {
        TestHandler handler = new TestHandler() {
            @Override
            public int onBytes(ByteBuffer in) {
                return 0;
            }
        };
        SelectorLoop loop = serve(LIMITS, () -> handler);
        Socket socket = client();
        inBackground(() -> sendInPieces(socket, new byte[16 * MIB], new Random(3)));
        assertThat(handler.closed.get(20, SECONDS)).contains("without a complete request");
        assertThat(network.stats().buffersInUseBytes()).isZero();
    }

    @Test
    void aClientBeyondTheLimitLearnsWhyItIsRefused() throws Exception {
        SelectorLoop loop = serve(NetLimits.of(2, MIB, MIB, INPUT, PATIENCE_NANOS, MIB, MIB), TestHandler::new);
        Socket first = client();
        Socket second = client();
        Socket third = client();
        third.getOutputStream()
                .write(new byte[10_000]); // the node does not read its request, but the answer must arrive
        assertThat(third.getInputStream().readAllBytes()).isEqualTo(REFUSAL);
        requireEcho(second, 'b');
        assertThat(network.stats().connectionsRejected()).isEqualTo(1);
        first.close();
        eventually(loop, () -> network.stats().connectionsCurrent() == 1);
        Socket fourth = client();
        requireEcho(fourth, 'd');
    }

    @Test
    void aConnectionCanEndWithAReset() throws Exception {
        serve(
                LIMITS,
                () -> onInput(connection -> {
                    connection.resetOnClose();
                    connection.close("silent");
                }));
        Socket socket = client();
        socket.getOutputStream().write('a');
        assertThatThrownBy(() -> socket.getInputStream().read()).hasMessageContaining("reset");
    }

    @Test
    void aTaskThatThrowsClosesAllSockets() throws Exception {
        SelectorLoop loop = serve(LIMITS, TestHandler::new);
        Socket socket = client();
        loop.execute(() -> {
            throw new IllegalStateException("broken");
        });
        assertThat(failure.get(20, SECONDS)).hasMessage("broken");
        assertThat(endOf(socket)).isTrue();
    }

    @Test
    void aHandlerThatBreaksARuleStopsTheLoop() throws Exception {
        serve(LIMITS, () -> onInput(connection -> Invariant.require(false, "a rule")));
        client().getOutputStream().write('a');
        assertThat(failure.get(20, SECONDS)).isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void aRuleThatBreaksWhenAConnectionOpensStopsTheLoop() throws Exception {
        serve(LIMITS, () -> new TestHandler() {
            @Override
            public void onOpen(Connection opened) {
                Invariant.require(false, "a rule");
            }
        });
        client();
        assertThat(failure.get(20, SECONDS)).isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void aRuleThatBreaksWhenAConnectionEndsStopsTheLoop() throws Exception {
        serve(LIMITS, () -> new TestHandler() {
            @Override
            public void onClosed(String reason) {
                Invariant.require(false, "a rule");
            }
        });
        client().close();
        assertThat(failure.get(20, SECONDS)).isInstanceOf(Invariant.Violation.class);
    }

    private static boolean endOf(Socket socket) {
        try {
            return socket.getInputStream().read() == -1;
        } catch (IOException e) {
            return true; // a reset is also an end
        }
    }
}
