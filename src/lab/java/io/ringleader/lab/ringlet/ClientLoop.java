package io.ringleader.lab.ringlet;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Serves all clients of a node on one thread. The thread waits only in {@code select}, never for a client, a disk or
 * another node. No other thread touches a {@link Connection}, so connections need no locks.
 */
final class ClientLoop implements Executor {
    /** Each connection has bounded memory, so this limit bounds the memory for all clients. */
    static final int CLIENTS_MAX = 256;

    private final Selector selector = Selector.open();
    private final ServerSocketChannel listener = ServerSocketChannel.open();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Router router;

    ClientLoop(InetSocketAddress address, Router router) throws IOException {
        this.router = router;
        try {
            listener.bind(address, CLIENTS_MAX);
        } catch (IOException e) {
            throw new IOException("Clients cannot connect to " + address + ": " + e.getMessage(), e);
        }
        listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    }

    /** Serves clients until the thread is interrupted. */
    void run() throws IOException {
        try (selector;
                listener) {
            while (!Thread.currentThread().isInterrupted()) {
                selector.select(this::onReady);
                while (!tasks.isEmpty()) {
                    tasks.remove().run();
                }
            }
        }
    }

    /** Lets another thread hand a task to the loop. A connection has at most one task here: its next reply. */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    private void onReady(SelectionKey key) {
        if (key.attachment() instanceof Connection connection) {
            connection.proceed();
            return;
        }
        try {
            SocketChannel channel = listener.accept();
            if (channel != null) {
                admit(channel);
            }
        } catch (IOException e) {
            Ringlet.log("A client could not connect: " + e.getMessage());
        }
    }

    private void admit(SocketChannel channel) throws IOException {
        channel.configureBlocking(false);
        int clients = selector.keys().size() - 1; // one key belongs to the listener
        if (clients >= CLIENTS_MAX) {
            try (channel) {
                channel.write(ISO_8859_1.encode("SERVER_ERROR a node has at most " + CLIENTS_MAX + " clients\r\n"));
            }
            return;
        }
        SelectionKey key = channel.register(selector, SelectionKey.OP_READ);
        key.attach(new Connection(key, router, this));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true); // otherwise TCP delays the END after a value
    }
}
