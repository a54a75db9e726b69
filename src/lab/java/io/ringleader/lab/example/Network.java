package io.ringleader.lab.example;

import io.ringleader.raft.Message;
import io.ringleader.raft.MessageCodec;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;

/** Carries messages over TCP, each after its length. It may lose messages, because Raft sends them again. */
final class Network {
    private static final int MESSAGE_MAX_BYTES = 16 << 20;

    interface Handler {
        void serve(Socket connection) throws IOException;
    }

    private final Map<Long, BlockingQueue<Message>> outboxes = new HashMap<>();

    Network(Map<Long, InetSocketAddress> replicas) {
        replicas.forEach((id, address) -> {
            BlockingQueue<Message> outbox = new ArrayBlockingQueue<>(1024);
            outboxes.put(id, outbox);
            start(() -> sendForever(outbox, address));
        });
    }

    /** Never waits. Otherwise one dead follower could stop the leader. */
    void send(Message message) {
        if (outboxes.containsKey(message.to())) {
            outboxes.get(message.to()).offer(message);
        }
    }

    private static void sendForever(BlockingQueue<Message> outbox, InetSocketAddress address) {
        while (true) {
            try (Socket socket = new Socket()) {
                socket.setTcpNoDelay(true);
                while (true) {
                    byte[] bytes = MessageCodec.encode(outbox.take());
                    if (!socket.isConnected()) {
                        socket.connect(address, 1_000);
                    }
                    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.length);
                    frame.putInt(bytes.length).put(bytes);
                    socket.getOutputStream().write(frame.array());
                }
            } catch (IOException e) {
                outbox.clear(); // the replica is down; the next message tries a new connection
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    static void receive(Socket connection, Consumer<Message> receiver) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(connection.getInputStream()));
        while (true) {
            int length = in.readInt();
            if (length <= 0 || length > MESSAGE_MAX_BYTES) {
                throw new IllegalArgumentException("A message has 1 to " + MESSAGE_MAX_BYTES + " bytes, not " + length);
            }
            byte[] bytes = new byte[length];
            in.readFully(bytes);
            receiver.accept(MessageCodec.decode(bytes));
        }
    }

    /** Serves each connection on a thread of its own. */
    static void accept(ServerSocket listener, Handler handler) {
        start(() -> {
            try {
                while (true) {
                    Socket connection = listener.accept();
                    start(() -> serve(connection, handler));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void serve(Socket connection, Handler handler) {
        try (connection) {
            handler.serve(connection);
        } catch (IOException e) {
            // the other side has closed the connection, or has died
        }
    }

    /** The threads are daemons, so the process ends if the thread of the replica throws, for example on a full disk. */
    private static void start(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        thread.start();
    }
}
