package io.ringleader.net.tcp;

import io.ringleader.invariant.Invariant;
import io.ringleader.loop.Reason;
import io.ringleader.net.ConnectionHandler;
import io.ringleader.net.LogLimiter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections at one listening socket of a {@link TcpNetwork}. Only the loop of this network uses this class.
 */
final class Acceptor implements SelectorLoop.Pollable {
    private static final Logger log = LoggerFactory.getLogger(Acceptor.class);

    /**
     * The most connections that the loop accepts in one turn, so that many new connections at once do not delay other
     * work.
     */
    private static final int ACCEPTS_PER_TURN_MAX = 64;

    /**
     * After a failure to accept a connection, the loop waits this long before it tries again. Suppose the process has
     * no free file descriptors. Then the connection stays in the kernel's queue, and the socket stays ready. Without a
     * pause, the loop would try again all the time.
     */
    private static final long PAUSE_NANOS = 100_000_000L;

    private static final long LOG_INTERVAL_NANOS = 10_000_000_000L;

    private final TcpNetwork network;
    private final ServerSocketChannel channel;
    private final SelectionKey key;
    private final Supplier<ConnectionHandler> handlers;
    private final Closeable atEnd;
    private final LogLimiter logLimiter = new LogLimiter(LOG_INTERVAL_NANOS);

    /**
     * @param atEnd closed together with this object, right before {@code channel}. For a unix socket, this deletes the
     *     file of the socket
     */
    Acceptor(
            TcpNetwork network,
            ServerSocketChannel channel,
            SelectionKey key,
            Supplier<ConnectionHandler> handlers,
            Closeable atEnd) {
        this.network = network;
        this.channel = channel;
        this.key = key;
        this.handlers = handlers;
        this.atEnd = atEnd;
    }

    @Override
    public void onReady(SelectionKey readyKey) {
        accept(ACCEPTS_PER_TURN_MAX);
    }

    /** Accepts the connections that wait in the kernel, but at most this many. */
    void accept(int maxConnections) {
        for (int count = 0; count < maxConnections && channel.isOpen(); count++) {
            SocketChannel accepted;
            try {
                accepted = channel.accept();
            } catch (IOException e) {
                pause(e);
                return;
            }
            if (accepted == null) {
                return;
            }
            try {
                network.accepted(accepted, handlers);
            } catch (IOException e) {
                SelectorLoop.closeQuietly(accepted); // the client has gone already
                log.debug("A new connection failed.", e);
            } catch (RuntimeException e) {
                SelectorLoop.closeQuietly(accepted);
                Invariant.rethrowViolation(e);
                log.error("A new connection is closed: no handler could be made for it.", e);
            }
        }
    }

    private void pause(IOException e) {
        if (logLimiter.tryAcquire("accept", System.nanoTime())) {
            log.warn("Cannot accept connections at the moment, trying again: {}.", Reason.of(e));
        }
        network.countAcceptPause();
        key.interestOps(0);
        network.loop().schedule(PAUSE_NANOS, () -> {
            if (key.isValid()) {
                key.interestOps(SelectionKey.OP_ACCEPT);
            }
        });
    }

    boolean isOf(TcpNetwork other) {
        return network == other;
    }

    void close() {
        if (channel.isOpen()) {
            SelectorLoop.closeQuietly(atEnd);
        }
        SelectorLoop.closeQuietly(channel);
    }
}
