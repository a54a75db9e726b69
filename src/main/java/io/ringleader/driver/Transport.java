package io.ringleader.driver;

import static java.lang.System.Logger.Level.WARNING;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongFunction;

/**
 * Carries frames over TCP, each after its length, with a connection and a thread for each direction. It drops frames
 * while a receiver is slow or down, because Raft sends them again. An empty frame only keeps its connection open.
 */
final class Transport implements Closeable {
    private static final System.Logger LOG = System.getLogger(Transport.class.getName());
    private static final int FRAME_MAX_BYTES = 16 << 20;
    private static final int INCOMING_CONNECTIONS_MAX = 64;
    private static final int KEEP_ALIVE_MILLIS = 1_000;
    private static final int SILENCE_MAX_MILLIS = 10_000;

    /** The threads of the transport call these methods. */
    interface Receiver {
        void onFrame(Frame frame, int bytes);

        /** Frames to this replica may have been lost. */
        void onConnected(long replica);
    }

    private final long self;
    private final LongFunction<InetSocketAddress> addresses;
    private final ServerSocket listener = new ServerSocket();
    private final Map<Long, Mailbox<byte[]>> outboxes = new HashMap<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private Receiver receiver;
    private Thread acceptor;

    Transport(long self, LongFunction<InetSocketAddress> addresses) throws IOException {
        this.self = self;
        this.addresses = addresses;
        InetSocketAddress own = addresses.apply(self);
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
        acceptor = startThread("accept", this::acceptUntilClosed);
    }

    /** Never waits, otherwise one dead follower could stop the leader. Only the thread of Raft calls this method. */
    void send(Frame frame) {
        Mailbox<byte[]> outbox = outboxes.computeIfAbsent(frame.to(), to -> {
            Mailbox<byte[]> created = new Mailbox<>(FRAME_MAX_BYTES);
            startThread("to-" + to, () -> sendUntilClosed(to, created));
            return created;
        });
        byte[] bytes = frame.encode();
        outbox.offer(bytes, bytes.length);
    }

    private void sendUntilClosed(long to, Mailbox<byte[]> outbox) {
        try {
            while (!listener.isClosed()) {
                List<byte[]> first = outbox.takeAll(KEEP_ALIVE_MILLIS);
                InetSocketAddress address = first.isEmpty() ? null : addresses.apply(to);
                if (address != null) {
                    sendOnOneConnection(to, address, first, outbox);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sendOnOneConnection(long to, InetSocketAddress address, List<byte[]> first, Mailbox<byte[]> outbox)
            throws InterruptedException {
        Socket socket = new Socket();
        sockets.add(socket);
        try (socket) {
            socket.setTcpNoDelay(true);
            socket.connect(address, KEEP_ALIVE_MILLIS);
            receiver.onConnected(to);
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            for (List<byte[]> frames = first; !listener.isClosed(); frames = outbox.takeAll(KEEP_ALIVE_MILLIS)) {
                for (byte[] frame : frames.isEmpty() ? List.of(new byte[0]) : frames) {
                    out.writeInt(frame.length);
                    out.write(frame);
                }
                out.flush();
            }
        } catch (IOException e) {
            // The replica is down. The next frame tries a new connection.
        } finally {
            sockets.remove(socket);
        }
    }

    private void acceptUntilClosed() {
        Semaphore places = new Semaphore(INCOMING_CONNECTIONS_MAX);
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                if (places.tryAcquire()) {
                    sockets.add(socket);
                    startThread("receive", () -> {
                        receive(socket);
                        sockets.remove(socket);
                        places.release();
                    });
                } else {
                    socket.close();
                }
            } catch (IOException e) {
                // The listener was closed, or the process has no file descriptor at the moment.
            }
        }
    }

    private void receive(Socket socket) {
        try (socket) {
            socket.setSoTimeout(SILENCE_MAX_MILLIS);
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (!listener.isClosed()) {
                int length = in.readInt();
                if (length < 0 || length > FRAME_MAX_BYTES) {
                    throw new IllegalArgumentException(
                            "A frame has at most " + FRAME_MAX_BYTES + " bytes, not " + length + ".");
                }
                if (length > 0) {
                    byte[] bytes = new byte[length];
                    in.readFully(bytes);
                    pass(Frame.decode(bytes), length);
                }
            }
        } catch (IllegalArgumentException e) {
            String from = String.valueOf(socket.getRemoteSocketAddress());
            LOG.log(WARNING, "Replica " + self + " closes the connection from " + from + ". " + e.getMessage());
        } catch (IOException e) {
            // The other side has closed the connection, or has died.
        }
    }

    private void pass(Frame frame, int bytes) {
        if (frame.to() != self) {
            throw new IllegalArgumentException("A frame is for replica " + frame.to() + ". Check the addresses.");
        }
        receiver.onFrame(frame, bytes);
    }

    private Thread startThread(String job, Runnable work) {
        Thread thread = new Thread(work, "replica-" + self + "-" + job);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Returns when the port is free again. */
    @Override
    public void close() throws IOException {
        listener.close();
        try {
            if (acceptor != null) {
                acceptor.join(); // Java releases the port only when accept has returned
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
