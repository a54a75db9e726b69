package io.ringleader.driver;

import static java.lang.System.Logger.Level.WARNING;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongFunction;

/**
 * Carries {@link Frame}s over TCP, with a connection for each direction. It drops frames while a receiver is slow or
 * down, because Raft sends its messages again. It never delivers a frame twice.
 */
final class Transport implements Closeable {
    private static final System.Logger LOG = System.getLogger(Transport.class.getName());
    private static final int INCOMING_CONNECTIONS_MAX = 64;

    /** The threads of the transport call these methods. */
    interface Receiver {
        void onFrame(Frame frame, int bytes);

        /** Frames to this replica may have been lost. */
        void onConnected(long replica);
    }

    private final long self;
    private final LongFunction<InetSocketAddress> addresses;
    private final Threads threads;
    private final int silenceMillis;
    private final ServerSocket listener;
    private final Map<Long, Sender> senders = new HashMap<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private Receiver receiver;
    private Thread acceptor;

    /** @param silenceMillis each side closes a connection on which nothing has arrived for this time */
    Transport(long self, LongFunction<InetSocketAddress> addresses, Threads threads, int silenceMillis)
            throws IOException {
        this.self = self;
        this.addresses = addresses;
        this.threads = threads;
        this.silenceMillis = silenceMillis;
        InetSocketAddress own = addresses.apply(self);
        listener = new ServerSocket();
        try {
            if (own == null) {
                throw new IOException("it has no address");
            }
            listener.bind(own);
        } catch (IOException e) {
            listener.close();
            throw new IOException("Replica " + self + " cannot listen at " + own + ": " + e.getMessage(), e);
        }
    }

    void start(Receiver receiver) {
        this.receiver = receiver;
        acceptor = threads.startDaemon("accept", this::acceptUntilClosed);
    }

    /** Never waits for the network, otherwise one dead follower could stop the leader. */
    synchronized void send(Frame frame) {
        if (!listener.isClosed()) {
            senders.computeIfAbsent(frame.to(), this::startSender).send(frame.encode());
        }
    }

    /** Returns whether there is a connection to the replica, and the replica understands {@link Frame.Forward}. */
    synchronized boolean canForwardTo(long replica) {
        return senders.containsKey(replica) && senders.get(replica).isAnswered();
    }

    private Sender startSender(long to) {
        Sender sender =
                new Sender(to, () -> addresses.apply(to), () -> receiver.onConnected(to), threads, silenceMillis);
        threads.startDaemon("to-" + to, sender::sendUntilClosed);
        return sender;
    }

    private void acceptUntilClosed() {
        Semaphore places = new Semaphore(INCOMING_CONNECTIONS_MAX);
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                if (places.tryAcquire()) {
                    sockets.add(socket);
                    threads.startDaemon("receive", () -> {
                        receive(socket);
                        sockets.remove(socket);
                        places.release();
                    });
                } else {
                    socket.close();
                }
            } catch (IOException _) {
                Threads.pause(); // the listener was closed, or the process has no file descriptor at the moment
            }
        }
    }

    private void receive(Socket socket) {
        try (socket) {
            socket.setSoTimeout(silenceMillis);
            SignsOfLife signs = new SignsOfLife(socket.getInputStream(), socket.getOutputStream(), silenceMillis);
            DataInputStream in = new DataInputStream(new BufferedInputStream(signs));
            for (boolean isFirst = true; !listener.isClosed(); isFirst = false) {
                int length = in.readInt();
                if ((length < 0 && length != Frame.PING) || length > Frame.MAX_BYTES) {
                    throw new IllegalArgumentException(
                            "A frame has at most " + Frame.MAX_BYTES + " bytes, not " + length + ".");
                }
                if (length > 0) {
                    byte[] bytes = new byte[length];
                    in.readFully(bytes);
                    pass(Frame.decode(bytes), length);
                }
                if (isFirst || length == Frame.PING) {
                    signs.answer();
                }
            }
        } catch (RuntimeException e) {
            String from = String.valueOf(socket.getRemoteSocketAddress());
            LOG.log(WARNING, "Replica " + self + " closes the connection from " + from + ". " + e.getMessage());
        } catch (IOException _) {
            // The other side has closed the connection, or has died.
        }
    }

    private void pass(Frame frame, int bytes) {
        if (frame.to() != self) {
            throw new IllegalArgumentException("A frame is for replica " + frame.to() + ". Check the addresses.");
        }
        receiver.onFrame(frame, bytes);
    }

    /** Returns when the port is free again. */
    @Override
    public void close() throws IOException {
        listener.close();
        if (acceptor != null) {
            Threads.join(acceptor); // Java releases the port only when accept has returned
        }
        for (Socket socket : sockets) {
            socket.close();
        }
        synchronized (this) {
            for (Sender sender : senders.values()) {
                sender.close();
            }
        }
    }
}
