package io.ringleader.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringleader.budget.Budget;
import io.ringleader.budget.Ledger;
import io.ringleader.net.Connection;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the hand-over between socket loops and the loop of the handlers. One thread runs the turns of all loops, in an
 * order that the test chooses. The sockets are unix sockets, whose bytes arrive at once, so each run is the same.
 */
class HandOverTest {
    private static final int KIB = 1 << 10;
    private static final int REQUEST_MAX_BYTES = 60 * KIB;
    private static final int STEPS_MAX = 200_000;

    @TempDir
    Path directory;

    private final List<SelectorLoop> loops = new ArrayList<>();
    private final List<Echo> handlers = new ArrayList<>();
    private final List<SocketChannel> channels = new ArrayList<>();
    private TcpNetwork network;

    /** Answers each request {@code u32 length | bytes} with the same bytes, and pauses while much output is pending. */
    private static final class Echo extends SelectorLoopHarness.TestHandler {
        @Override
        public int onBytes(ByteBuffer in) {
            assertThat(closedCalls).hasValue(0);
            while (in.remaining() >= 4) {
                int bytes = 4 + in.getInt(in.position());
                if (connection.pendingOutputBytes() > 20 * KIB) {
                    connection.setReading(false);
                    return 0;
                } else if (in.remaining() < bytes) {
                    return bytes;
                }
                connection.write(in.array(), in.arrayOffset() + in.position(), bytes);
                in.position(in.position() + bytes);
            }
            return 0;
        }

        @Override
        public void onOutputDrained() {
            connection.setReading(true);
        }
    }

    /** Sends its requests in pieces, closes its sending side, and reads until the node closes the connection. */
    private final class Client {
        final SocketChannel channel = connect();
        final ByteBuffer requests = ByteBuffer.allocate(6 * REQUEST_MAX_BYTES);
        final ByteBuffer replies = ByteBuffer.allocate(requests.capacity());
        /** Whether the client or the node has cut the connection. */
        boolean isCut;

        /** One in this many requests is long, and about as many of the pieces that the client sends. */
        final int longEach;

        Client(Random random) throws IOException {
            longEach = random.nextBoolean() ? 3 : 100;
            for (int count = 1 + random.nextInt(14 * longEach);
                    count > 0 && requests.remaining() > REQUEST_MAX_BYTES;
                    count--) {
                int length = random.nextInt(random.nextInt(longEach) == 0 ? REQUEST_MAX_BYTES - 4 : 100);
                requests.putInt(length).put(SelectorLoopHarness.random(random, length));
            }
            requests.flip();
        }

        void send(int maxBytes) throws IOException {
            ByteBuffer piece = requests.slice(requests.position(), Math.min(maxBytes, requests.remaining()));
            if (piece.hasRemaining()) {
                requests.position(requests.position() + channel.write(piece));
            } else {
                channel.shutdownOutput();
            }
        }

        void act(Random random, boolean reads) throws IOException {
            try {
                if (random.nextBoolean()) {
                    send(1 + random.nextInt(random.nextInt(longEach - 1) > 0 ? 200 : 40 * KIB));
                } else if (reads && channel.read(replies) < 0) {
                    channel.close();
                }
            } catch (IOException e) {
                assertThat(isCut).as("only a cut connection fails, but: %s", e).isTrue();
                channel.close();
            }
        }
    }

    private void serve(int socketLoops, Budget.Size input, long outputBytes, long pooledBytes) throws IOException {
        for (int i = 0; i <= socketLoops; i++) {
            loops.add(new SelectorLoop("loop-" + i, (name, cause) -> {}));
        }
        long maxWaitNanos = Long.MAX_VALUE / 4;
        NetLimits limits = new NetLimits(
                100, 128 * KIB, 256 * KIB, input, maxWaitNanos, outputBytes, 8 * KIB, KIB, pooledBytes, 1);
        network = new TcpNetwork(loops.get(0), limits, new byte[0], loops.subList(1, loops.size()));
        network.listen(directory.resolve("s"), PosixFilePermissions.fromString("rw-------"), () -> {
            handlers.add(new Echo());
            return handlers.getLast();
        });
    }

    /** Starts one socket loop with plenty of memory, and returns a client that is connected. */
    private SocketChannel oneClient() throws IOException {
        serve(1, SelectorLoopHarness.INPUT, 1024 * KIB, 64 * KIB);
        SocketChannel client = connect();
        turns(1);
        return client;
    }

    private SocketChannel connect() throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        channels.add(channel);
        channel.connect(UnixDomainSocketAddress.of(directory.resolve("s")));
        channel.configureBlocking(false);
        turns(0);
        return channel;
    }

    /** Runs one turn of each of these loops. Loop 0 has the handlers. */
    private void turns(int... numbers) throws IOException {
        for (int number : numbers) {
            loops.get(number).step();
        }
    }

    @AfterEach
    void closeAll() throws IOException {
        for (SocketChannel channel : channels) {
            channel.close();
        }
        loops.forEach(SelectorLoop::closeAllQuietly);
    }

    private static ByteBuffer request() {
        return ByteBuffer.allocate(5).putInt(1).put((byte) 'x').flip();
    }

    @Test
    void onlyTheSocketLoopReadsAndWritesARequest() throws IOException {
        SocketChannel client = oneClient();
        client.write(request());
        turns(0, 0);
        assertThat(network.stats().bytesIn()).isZero();
        turns(1, 0, 0);
        assertThat(network.stats().bytesIn()).isEqualTo(5);
        assertThat(client.read(ByteBuffer.allocate(9))).isZero();
        turns(1);
        assertThat(client.read(ByteBuffer.allocate(9))).isEqualTo(5);
    }

    private static ByteBuffer longRequest() {
        return ByteBuffer.allocate(ShortOutput.BYTES + 1).putInt(0, ShortOutput.BYTES - 3);
    }

    @Test
    void shortOutputCountsAsSentOnceItIsHandedOver() throws IOException {
        oneClient().write(request());
        turns(1, 0);
        assertThat(handlers.get(0).connection.pendingOutputBytes()).isZero();
    }

    /** Sends requests without reading, until the kernel refuses a short reply. Returns the size of all replies. */
    private int fillKernel(SocketChannel client) throws IOException {
        int bytes = 0;
        while (!network.connections().get(0).hasUnsentOutput()) {
            bytes += client.write(request());
            turns(1, 0, 1);
        }
        return bytes;
    }

    private ByteBuffer readToEnd(SocketChannel client) throws IOException {
        ByteBuffer replies = ByteBuffer.allocate(1024 * KIB);
        for (int step = 0; client.read(replies) >= 0; step++) {
            assertThat(step).isLessThan(STEPS_MAX);
            turns(0, 1);
        }
        return replies.flip();
    }

    @Test
    void aConnectionEndsOnlyAfterTheKernelHasTakenItsShortOutput() throws IOException {
        SocketChannel client = oneClient();
        int bytes = fillKernel(client);

        client.shutdownOutput();
        turns(1, 0, 1, 0);

        assertThat(readToEnd(client).remaining()).isEqualTo(bytes);
    }

    /** With 4 KiB for output, the connection cannot lend a buffer, and writes to the socket itself. */
    @ParameterizedTest
    @ValueSource(ints = {4, 1024})
    void laterOutputDoesNotOvertakeShortOutput(int outputKib) throws IOException {
        serve(1, SelectorLoopHarness.INPUT, (long) outputKib * KIB, 64 * KIB);
        SocketChannel client = connect();
        turns(1);
        fillKernel(client);
        client.write(longRequest());
        turns(1);

        client.read(ByteBuffer.allocate(1024 * KIB));
        client.shutdownOutput();

        assertThat(readToEnd(client))
                .isEqualTo(ByteBuffer.allocate(KIB)
                        .put(request())
                        .put(longRequest())
                        .flip());
    }

    @Test
    void aFailedWriteOfShortOutputClosesTheConnection() throws IOException {
        SocketChannel client = oneClient();
        client.write(request());
        turns(1, 0);

        client.shutdownInput();
        turns(1, 0);

        assertThat(handlers.get(0).closedCalls).hasValue(1);
    }

    @Test
    void longOutputIsPendingUntilTheSocketLoopHasReportedItsWrite() throws IOException {
        oneClient().write(longRequest());

        turns(1, 0, 1);
        assertThat(handlers.get(0).connection.pendingOutputBytes()).isEqualTo(ShortOutput.BYTES + 1);
        turns(0);
        assertThat(handlers.get(0).connection.pendingOutputBytes()).isZero();
    }

    /** Otherwise another connection could get the buffer, and its reply would go to the wrong client. */
    @Test
    void aClosedConnectionKeepsALentBufferUntilTheSocketLoopHasFinished() throws IOException {
        oneClient().write(longRequest());
        turns(1, 0);
        handlers.get(0).connection.close("enough");
        turns(0);
        assertThat(network.stats().buffersInUseBytes()).isEqualTo(KIB);
        assertThat(network.stats().connectionsCurrent()).isOne();
        turns(1, 0);
        assertThat(network.stats().buffersInUseBytes()).isZero();
        assertThat(network.stats().connectionsCurrent()).isZero();
    }

    @Test
    void inputThatArrivesWhileReadingIsOffWaitsForTheHandler() throws IOException {
        SocketChannel client = oneClient();
        client.write(request());
        turns(1);
        handlers.get(0).connection.setReading(false);
        turns(0, 1, 0);
        assertThat(network.stats().bytesIn()).isZero();
        handlers.get(0).connection.setReading(true);
        turns(0, 1);
        assertThat(client.read(ByteBuffer.allocate(9))).isEqualTo(5);
    }

    /** The turns move the input from the kernel to the ring, and then to the connection, which does not read. */
    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "1, 0", "1, 1", "1, 2"})
    void unreadInputIsNoticedWhereverItWaitsAndArrivesLater(int socketLoops, int turnsBefore) throws IOException {
        serve(socketLoops, SelectorLoopHarness.INPUT, 1024 * KIB, 64 * KIB);
        SocketChannel client = connect();
        Connection connection = handlers.get(0).connection;
        client.write(request().limit(4));
        turns(socketLoops, 0, socketLoops, 0);
        assertThat(connection.hasUnreadInput()).isFalse();

        turns(0, socketLoops);
        client.write(request().position(4));
        connection.setReading(false);
        turns(Arrays.copyOf(new int[] {socketLoops, 0}, turnsBefore));
        assertThat(connection.hasUnreadInput()).isTrue();

        connection.setReading(true);
        turns(0, socketLoops, 0);
        assertThat(client.read(ByteBuffer.allocate(9))).isEqualTo(5);
        assertThat(connection.hasUnreadInput()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theQuestionForUnreadInputDoesNotShortenTheNextRead(int socketLoops) throws IOException {
        serve(socketLoops, SelectorLoopHarness.INPUT, 1024 * KIB, 64 * KIB);
        connect().write(request());
        TcpConnection connection = network.connections().get(0);
        assertThat(connection.hasUnreadInput()).isTrue();
        connection.read();
        assertThat(network.stats().bytesIn()).isEqualTo(5);
    }

    @Test
    void connectionsThatWaitInTheKernelAreServedAfterTheListeningHasStopped() throws IOException {
        serve(0, SelectorLoopHarness.INPUT, 1024 * KIB, 64 * KIB);
        turns(0);
        while (channels.size() < 80) {
            channels.add(SocketChannel.open(UnixDomainSocketAddress.of(directory.resolve("s"))));
            channels.getLast().write(request());
        }
        network.stopListening();
        turns(0, 0);
        assertThat(network.stats().bytesOut()).isEqualTo(80 * 5);
        assertThat(directory.resolve("s")).doesNotExist();
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("seeds", 24));
    }

    /** Draws the sizes of all memory, which clients read slowly, which connections are cut, and who acts next. */
    @ParameterizedTest
    @MethodSource("seeds")
    void inAnyOrderOfTurnsAllRepliesArriveAndAllMemoryReturns(int seed) throws IOException {
        Random random = new Random(new Random(seed).nextLong());
        int pooledBytes = List.of(0, 4 * KIB, 20 * KIB, 512 * KIB).get(random.nextInt(4));
        Budget.Size input = new Budget.Size("input", random.nextBoolean() ? 8 * KIB : 1024 * KIB, 128 * KIB);
        serve(1 + random.nextInt(3), input, 1024 * KIB, pooledBytes);
        List<Client> clients = new ArrayList<>();
        for (int count = 1 + random.nextInt(8); count > 0; count--) {
            clients.add(new Client(random));
        }
        int slowLoop = random.nextInt(loops.size() + 1);
        int readsFrom = random.nextInt(2_000);
        Budget budget = network.inputBudget().orElseThrow();
        for (int step = 0; network.stats().connectionsCurrent() > 0 || isOpen(clients); step++) {
            assertThat(step).as("steps until all connections end").isLessThan(STEPS_MAX);
            int loop = random.nextInt(loops.size());
            if (loop != slowLoop || random.nextInt(20) == 0) {
                turns(loop);
            }
            int number = random.nextInt(clients.size());
            if (seed % 2 == 1 && step % 7 == 0) {
                handlers.get(number).connection.hasUnreadInput(); // must not change the order of the input
            }
            if (clients.get(number).channel.isOpen()) {
                act(random, clients.get(number), handlers.get(number), step >= readsFrom);
            }
            assertThat(network.socketLoops().stream()
                            .mapToInt(each -> each.readAhead.keptBytes())
                            .sum())
                    .isLessThanOrEqualTo(pooledBytes / 2);
        }
        turns(0);
        for (Client client : clients) {
            int length = client.isCut ? client.replies.position() : client.requests.limit();
            assertThat(client.replies.flip()).isEqualTo(client.requests.slice(0, length));
        }
        Ledger ledger = new Ledger(List.of(budget));
        assertThat(ledger.exceeded() + ledger.held()).isEmpty();
        assertThat(network.stats().buffersInUseBytes()).isZero();
        assertThat(handlers).allMatch(handler -> handler.closedCalls.get() == 1);
    }

    private static boolean isOpen(List<Client> clients) {
        return clients.stream().anyMatch(client -> client.channel.isOpen());
    }

    private static void act(Random random, Client client, Echo handler, boolean reads) throws IOException {
        int choice = random.nextInt(1_500);
        client.isCut |= choice < 2;
        if (choice == 0) {
            client.channel.close();
        } else if (choice == 1) {
            handler.connection.close("cut");
        } else {
            client.act(random, reads);
        }
    }
}
