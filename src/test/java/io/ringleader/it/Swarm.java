package io.ringleader.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Many clients in one thread. All send their requests at the same moment, and repeat them for a while. */
final class Swarm implements AutoCloseable {
    enum Manners {
        POLITE,
        DOES_NOT_READ,
        DOES_NOT_FINISH
    }

    enum Outcome {
        ANSWERED,
        /** Answered, but a reply was an error such as "busy". */
        REFUSED,
        /** Disconnected after an error that says that a write may still be applied. */
        UNKNOWN,
        DISCONNECTED
    }

    private static final int TAIL_BYTES = 400;
    /** If the swarm has stood still for so long, a node may rightly think that its clients do not read. */
    private static final long PAUSE_NANOS = 1_000_000_000L;

    private final Selector selector = Selector.open();
    private final ByteBuffer input = ByteBuffer.allocate(256 << 10);
    private final List<Client> clients = new ArrayList<>();
    private final Map<Outcome, Integer> outcomes = new TreeMap<>();
    private int underWay;
    private long repeatUntilNanos;
    private boolean hasPaused;

    Swarm() throws IOException {}

    void add(InetSocketAddress node, Manners manners, Supplier<ByteBuffer[]> requests, byte[] lastReply)
            throws IOException {
        SocketChannel channel = SocketChannel.open();
        clients.add(new Client(channel, manners, requests, new String(lastReply, ISO_8859_1)));
        if (manners == Manners.DOES_NOT_READ) {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, 4 << 10);
        }
        channel.connect(node);
        channel.configureBlocking(false);
    }

    /**
     * Runs until all polite clients have their last replies, and returns how often each outcome occurred.
     *
     * @throws AssertionError if a client is still waiting at the end of the patience
     */
    Map<Outcome, Integer> run(Duration repeating, Duration patience) throws IOException {
        for (Client client : clients) {
            client.begin();
        }
        repeatUntilNanos = System.nanoTime() + repeating.toNanos();
        for (long beforeNanos = System.nanoTime(); underWay > 0; ) {
            selector.select(key -> ((Client) key.attachment()).onReady(key), 100);
            long nowNanos = System.nanoTime();
            hasPaused |= nowNanos - beforeNanos > PAUSE_NANOS;
            beforeNanos = nowNanos;
            if (nowNanos - repeatUntilNanos > patience.toNanos()) {
                throw new AssertionError(underWay + " clients got no reply; the others: " + outcomes);
            }
        }
        return outcomes;
    }

    /** Whether the machine was so busy that the polite clients did not read or send for a while. */
    boolean hasPaused() {
        return hasPaused;
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (Client client : clients) {
            client.channel.close();
        }
    }

    private final class Client {
        final SocketChannel channel;
        final Manners manners;
        final Supplier<ByteBuffer[]> requests;
        final String lastReply;
        ByteBuffer[] unsent;
        String tail;
        boolean hasError;

        Client(SocketChannel channel, Manners manners, Supplier<ByteBuffer[]> requests, String lastReply) {
            this.channel = channel;
            this.manners = manners;
            this.requests = requests;
            this.lastReply = lastReply;
        }

        void begin() throws IOException {
            unsent = requests.get();
            if (manners == Manners.DOES_NOT_FINISH) {
                unsent = Arrays.copyOf(unsent, Math.min(2, unsent.length - 1));
                unsent[unsent.length - 1].limit(unsent[unsent.length - 1].limit() * 3 / 4);
            }
            tail = "";
            hasError = false;
            underWay += manners == Manners.POLITE ? 1 : 0;
            channel.register(
                    selector, SelectionKey.OP_WRITE | (manners == Manners.POLITE ? SelectionKey.OP_READ : 0), this);
        }

        void onReady(SelectionKey key) {
            try {
                if (key.isReadable() && !read()) {
                    onClosed(key);
                } else if (key.isValid() && key.isWritable()) {
                    channel.write(unsent);
                    if (!unsent[unsent.length - 1].hasRemaining()) {
                        key.interestOpsAnd(~SelectionKey.OP_WRITE);
                    }
                }
            } catch (IOException e) {
                onClosed(key);
            }
        }

        /** Returns false at the end of the input. */
        private boolean read() throws IOException {
            int count = channel.read(input.clear());
            if (count < 0) {
                return false;
            }
            int kept = Math.min(count, TAIL_BYTES);
            tail = tail.substring(Math.max(0, tail.length() + kept - TAIL_BYTES))
                    + new String(input.array(), count - kept, kept, ISO_8859_1);
            hasError |= tail.contains("_ERROR");
            if (tail.endsWith(lastReply)) {
                end(hasError ? Outcome.REFUSED : Outcome.ANSWERED);
                if (System.nanoTime() - repeatUntilNanos < 0) {
                    begin();
                }
            }
            return true;
        }

        private void onClosed(SelectionKey key) {
            key.cancel();
            if (manners == Manners.POLITE && !tail.endsWith(lastReply)) {
                end(tail.contains("outcome unknown") ? Outcome.UNKNOWN : Outcome.DISCONNECTED);
            }
        }

        private void end(Outcome outcome) {
            underWay--;
            outcomes.merge(outcome, 1, Integer::sum);
        }
    }
}
