package io.ringleader.http;

import io.ringleader.loop.Clock;
import io.ringleader.loop.Reason;
import io.ringleader.net.ListenAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections for a server that cannot close a silent connection to make room for another, like the HTTP server
 * of the JDK. A connection waits here until its first bytes arrive. Then this class connects to the server, and copies
 * the bytes in both directions. If there are too many connections, a new connection displaces the oldest silent one.
 *
 * <p>One thread calls {@link #run}. Any thread may call {@link #close}.
 */
final class Lobby implements Runnable, Closeable {
    /** A connection that talks needs one descriptor for the client, and one for each end of the way to the server. */
    static final int DESCRIPTORS_PER_CONNECTION = 3;

    private static final Logger log = LoggerFactory.getLogger(Lobby.class);
    private static final int BUFFER_BYTES = 8 << 10;
    private static final long CHECK_MILLIS = 500;

    /**
     * @param silentNanos a connection is closed if it sends nothing for this long after it was opened
     * @param stuckNanos a connection is closed if it reads nothing of a reply for this long
     */
    record Bounds(int connections, long silentNanos, long stuckNanos) {}

    private final InetSocketAddress server;
    private final Bounds limits;
    private final Clock clock;
    private final ServerSocketChannel listener;
    private final Selector selector;
    /** Oldest first. */
    private final Set<Guest> silent = new LinkedHashSet<>();

    private final Set<Guest> talking = new LinkedHashSet<>();
    private volatile boolean isClosed;

    Lobby(InetSocketAddress address, InetSocketAddress server, Bounds limits, Clock clock) throws IOException {
        this.server = server;
        this.limits = limits;
        this.clock = clock;
        listener = ServerSocketChannel.open();
        try {
            listener.bind(ListenAddress.exactly(address), limits.connections()).configureBlocking(false);
            selector = Selector.open();
            listener.register(selector, SelectionKey.OP_ACCEPT);
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    /** Serves the connections until {@link #close}. Holds this object's lock, for which {@link #close} waits. */
    @Override
    public synchronized void run() {
        try (selector;
                listener) {
            long checkedNanos = clock.monotonicNanos();
            while (!isClosed) {
                selector.select(CHECK_MILLIS);
                serveSelected();
                if (clock.monotonicNanos() - checkedNanos >= CHECK_MILLIS * Clock.NANOS_PER_MILLI) {
                    checkedNanos = clock.monotonicNanos();
                    closeOverdue(checkedNanos);
                    listener.keyFor(selector).interestOps(SelectionKey.OP_ACCEPT);
                }
            }
        } catch (IOException | RuntimeException e) {
            if (!isClosed) {
                log.error("The port that leads to {} has failed, and is closed.", server, e);
            }
        } finally {
            List.copyOf(silent).forEach(Guest::close);
            List.copyOf(talking).forEach(Guest::close);
        }
    }

    /** Accepts only one connection in a turn, so that a flood displaces no connection whose bytes have arrived. */
    private void serveSelected() {
        boolean accepts = false;
        for (SelectionKey key : selector.selectedKeys()) {
            if (!(key.attachment() instanceof Guest guest)) {
                accepts = true;
            } else if (key.isValid()) {
                guest.serve();
            }
        }
        selector.selectedKeys().clear();
        if (accepts) {
            accept();
        }
    }

    private void accept() {
        SocketChannel client = null;
        try {
            client = listener.accept();
            if (client != null && makeRoom()) {
                silent.add(new Guest(client));
                client = null;
            }
        } catch (IOException e) {
            // Suppose no descriptor is left: without a pause until the next check, this thread would spin.
            log.debug("A connection cannot be accepted: {}", Reason.of(e));
            listener.keyFor(selector).interestOps(0);
        } finally {
            closeQuietly(client);
        }
    }

    private boolean makeRoom() {
        if (silent.size() + talking.size() == limits.connections() && !silent.isEmpty()) {
            silent.iterator().next().close();
        }
        return silent.size() + talking.size() < limits.connections();
    }

    private void closeOverdue(long nowNanos) {
        silent.stream()
                .filter(guest -> nowNanos - guest.movedNanos > limits.silentNanos())
                .toList()
                .forEach(Guest::close);
        talking.stream()
                .filter(guest -> guest.reply.position() > 0 && nowNanos - guest.movedNanos > limits.stuckNanos())
                .toList()
                .forEach(Guest::close);
    }

    private static void closeQuietly(SocketChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            // the connection is not used any more, so this failure does no harm
        }
    }

    /**
     * Waits until {@link #run} has ended, unless its own thread calls. The port is free when this method returns.
     */
    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
        synchronized (this) {
            try (listener) { // run() may not have begun
                selector.close();
            } catch (IOException e) {
                log.warn("The port that leads to {} cannot be closed: {}", server, Reason.of(e));
            }
        }
    }

    /** The connection of one client. */
    private final class Guest {
        private final SelectionKey clientKey;
        private final SocketChannel client;
        /** This field and the next three are null while the client is silent. */
        private SocketChannel toServer;

        private SelectionKey serverKey;
        private ByteBuffer request;
        private ByteBuffer reply;

        private boolean isRequestOver;
        private boolean isReplyOver;
        /** When the connection was opened, or when a reply last began or moved. */
        private long movedNanos = clock.monotonicNanos();

        Guest(SocketChannel client) throws IOException {
            this.client = client;
            clientKey = register(client);
        }

        private SelectionKey register(SocketChannel channel) throws IOException {
            return channel.setOption(StandardSocketOptions.TCP_NODELAY, true)
                    .configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ, this);
        }

        void serve() {
            try {
                if (toServer == null) {
                    connect();
                }
                if (toServer.finishConnect()) {
                    copyRequest();
                    copyReply();
                    awaitNext();
                }
            } catch (IOException e) {
                close(); // the client has left
            }
        }

        private void connect() throws IOException {
            request = ByteBuffer.allocate(BUFFER_BYTES);
            reply = ByteBuffer.allocate(BUFFER_BYTES);
            if (client.read(request) < 0) {
                throw new IOException("The client has sent nothing.");
            }
            silent.remove(this);
            talking.add(this);
            toServer = SocketChannel.open();
            serverKey = register(toServer).interestOps(SelectionKey.OP_CONNECT);
            clientKey.interestOps(0);
            toServer.connect(server);
        }

        private void copyRequest() throws IOException {
            isRequestOver = isRequestOver || client.read(request) < 0;
            try {
                if (request.position() > 0) {
                    toServer.write(request.flip());
                    request.compact();
                }
                if (isRequestOver && request.position() == 0) {
                    toServer.shutdownOutput();
                }
            } catch (IOException e) {
                // The server may have refused the request before its end. The client must still get this reply.
                request.clear();
                isRequestOver = true;
            }
        }

        private void copyReply() throws IOException {
            boolean wasEmpty = reply.position() == 0;
            try {
                isReplyOver = isReplyOver || toServer.read(reply) < 0;
            } catch (IOException e) {
                isReplyOver = true;
            }
            int written = client.write(reply.flip());
            reply.compact();
            if (wasEmpty || written > 0) {
                movedNanos = clock.monotonicNanos();
            }
        }

        private void awaitNext() {
            if (isReplyOver && reply.position() == 0) {
                close();
            } else {
                clientKey.interestOps(interests(!isRequestOver && request.hasRemaining(), reply.position() > 0));
                serverKey.interestOps(interests(!isReplyOver && reply.hasRemaining(), request.position() > 0));
            }
        }

        private static int interests(boolean reads, boolean writes) {
            return (reads ? SelectionKey.OP_READ : 0) | (writes ? SelectionKey.OP_WRITE : 0);
        }

        void close() {
            silent.remove(this);
            talking.remove(this);
            closeQuietly(client);
            closeQuietly(toServer);
        }
    }
}
